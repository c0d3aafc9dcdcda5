/**
 * The simulated disk of one node, which survives the node's crashes. A flush takes time. A crash during an append keeps
 * a random prefix of the records, and the last record may be torn. A crash while the log is being replaced leaves
 * either the complete old log or the complete new one. Faults can make the disk slow or full, and can make the next
 * write fail.
 */
import { assertSimulation } from '../../../core/errors.ts';
import type { Random } from '../../../core/random.ts';
import { microseconds, type Cancel, type Duration } from '../../../core/time.ts';
import type { Encoded } from '../../../protocol/encoding.ts';
import type { DiskWrite, NodeDisk } from '../../../protocol/node-runtime.ts';
import { frameRecord } from '../../../protocol/record-log.ts';

const minSyncTime = microseconds(100);
const maxSyncTime = microseconds(900);

/**
 * A one-shot fault. `fail` makes the next write fail with `error`. `interrupt` calls `onTriggered` in the middle of the
 * next append.
 */
type Trap =
  | { readonly kind: 'fail'; readonly error: Error; readonly onTriggered: () => void }
  | { readonly kind: 'interrupt'; readonly onTriggered: () => void };

/** A disk-full fault. While it is active, every write fails with `error`. */
interface DiskFull {
  readonly error: Error;
  readonly onTriggered: () => void;
}

export class SimulatedDisk implements NodeDisk {
  readonly #random: Random;
  readonly #after: (delay: Duration, fire: () => void) => void;
  /**
   * The complete records. They are encoded in the log's format only on demand, because checksums are costly and always
   * match for a complete record.
   */
  #records: Encoded[] = [];
  /** The torn record that a crash left after `#records`. */
  #torn = '';
  #inProgress: DiskWrite | null = null;
  readonly #delays = new Set<{ readonly sync: Duration }>();
  readonly #traps: Trap[] = [];
  readonly #fullFaults = new Set<DiskFull>();

  /**
   * The timers of `after` must fire only in the incarnation that set them, so that a flush that a crash has interrupted
   * never completes.
   */
  constructor(random: Random, after: (delay: Duration, fire: () => void) => void) {
    this.#random = random;
    this.#after = after;
  }

  flush(write: DiskWrite, done: (error: Error | null) => void): void {
    assertSimulation(
      this.#inProgress === null,
      () => `a flush started during a flush of ${this.#inProgress?.records.length} records`,
    );
    assertSimulation(
      this.#torn === '',
      () => `a flush started before a torn record of ${this.#torn.length} characters was removed`,
    );
    const full = this.#fullFaults.values().next().value;
    if (full !== undefined) return this.#refuse(full, done);
    this.#inProgress = write;
    const duration = this.#syncTime();
    const trap = this.#trapFor(write);
    if (trap?.kind === 'interrupt') this.#after(Math.floor(duration / 2) as Duration, () => this.#trigger(trap));
    this.#after(duration, () => {
      if (trap?.kind === 'fail' && this.#traps.includes(trap)) {
        // The error is fatal to the node. The crash that follows determines how much of the write reaches the disk.
        done(trap.error);
        return this.#trigger(trap);
      }
      this.#inProgress = null;
      this.#apply(write);
      done(null);
    });
  }

  /**
   * Performs an empty write and sync, which take as long as a normal write and sync. `done` is called afterwards,
   * unless the node dies first.
   */
  probe(done: (error: Error | null) => void): void {
    const [full] = this.#fullFaults;
    this.#after(this.#syncTime(), () => done(full?.error ?? null));
  }

  /** Makes every sync take at least this long, until it is cancelled. */
  slow(sync: Duration): Cancel {
    const delay = { sync };
    this.#delays.add(delay);
    return () => void this.#delays.delete(delay);
  }

  /** The current minimum duration of a sync in nanoseconds. 0 without faults. */
  get slowness(): number {
    return Math.max(0, ...[...this.#delays].map(({ sync }) => sync));
  }

  /**
   * Makes every write fail without writing anything, until canceled. `onTriggered` is called after each failed write.
   */
  fillUp(error: Error, onTriggered: () => void): Cancel {
    const full = { error, onTriggered };
    this.#fullFaults.add(full);
    return () => void this.#fullFaults.delete(full);
  }

  get isFull(): boolean {
    return this.#fullFaults.size > 0;
  }

  /** Makes the next write fail, then calls `onTriggered`. */
  failNext(error: Error, onTriggered: () => void): Cancel {
    return this.#set({ kind: 'fail', error, onTriggered });
  }

  /** Calls `onTriggered` in the middle of the next append, when a crash would tear it. */
  interruptNext(onTriggered: () => void): Cancel {
    return this.#set({ kind: 'interrupt', onTriggered });
  }

  /**
   * Simulates a crash, choosing at random how much of the flush in progress reaches the disk. With `tearing`, an append
   * always leaves a torn record.
   */
  crash(tearing = false): void {
    const write = this.#inProgress;
    this.#inProgress = null;
    if (write === null) return;
    if (write.kind === 'replace') {
      if (this.#random.chance(0.5)) this.#apply(write);
      return;
    }
    const kept = this.#random.below(write.records.length + (tearing ? 0 : 1));
    this.#apply({ kind: 'append', records: write.records.slice(0, kept) });
    const next = write.records[kept];
    if (next === undefined || (!tearing && !this.#random.chance(0.5))) return;
    const line = frameRecord(next.toString());
    this.#torn = line.slice(0, tearing ? 1 + this.#random.below(line.length - 1) : this.#random.below(line.length));
  }

  /** Returns the contents of the log file. */
  contents(): string {
    return this.#records.map((record) => frameRecord(record.toString())).join('') + this.#torn;
  }

  /** Reads the log as a starting node does, and removes any torn tail. `cut` is the number of bytes removed. */
  read(): { readonly records: readonly Encoded[]; readonly cut: number } {
    const cut = Buffer.byteLength(this.#torn);
    this.#torn = '';
    return { records: [...this.#records], cut };
  }

  /**
   * Fails a write because the disk is full. The error is reported without waiting for a sync. Nothing is written, even
   * if the node crashes.
   */
  #refuse({ error, onTriggered }: DiskFull, done: (error: Error) => void): void {
    this.#after(minSyncTime, () => {
      done(error);
      onTriggered();
    });
  }

  #syncTime(): Duration {
    let duration = minSyncTime + this.#random.below(maxSyncTime - minSyncTime);
    for (const { sync } of this.#delays) duration = Math.max(duration, sync);
    return duration as Duration;
  }

  #trapFor(write: DiskWrite): Trap | undefined {
    if (this.#traps.length === 0) return undefined;
    const tearable = write.kind === 'append' && write.records.length > 0;
    return this.#traps.find(({ kind }) => kind === 'fail' || tearable);
  }

  #set(trap: Trap): Cancel {
    this.#traps.push(trap);
    return () => this.#remove(trap);
  }

  #remove(trap: Trap): void {
    const index = this.#traps.indexOf(trap);
    if (index >= 0) this.#traps.splice(index, 1);
  }

  #trigger(trap: Trap): void {
    if (!this.#traps.includes(trap)) return;
    this.#remove(trap);
    trap.onTriggered();
  }

  #apply(write: DiskWrite): void {
    if (write.kind === 'replace') this.#records = [];
    for (const record of write.records) this.#records.push(record);
  }
}
