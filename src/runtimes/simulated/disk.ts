/**
 * The simulated disk of one node, which survives its crashes. A flush takes time. A crash during an append keeps a
 * random prefix of the records, the last one possibly torn; a crash during a replacement leaves either the complete old
 * log or the complete new one. Faults can make the disk slow or full, and can make the next write fail.
 */
import type { Random } from '../../core/random.ts';
import { microseconds } from '../../core/time.ts';
import type { Cancel, Duration } from '../../core/time.ts';
import type { DiskWrite, NodeDisk } from '../../protocol/node-runtime.ts';
import { frameRecord, readRecords } from '../../protocol/record-log.ts';

const fastest = microseconds(100);
const slowest = microseconds(900);

/** `fail`: the next write ends with the error. `interrupt`: `struck` is called in the middle of the next append. */
type Trap =
  | { readonly kind: 'fail'; readonly error: Error; readonly struck: () => void }
  | { readonly kind: 'interrupt'; readonly struck: () => void };

/** While a filling exists, every write fails for lack of space. */
interface Filling {
  readonly error: Error;
  readonly struck: () => void;
}

export class SimulatedDisk implements NodeDisk {
  readonly #random: Random;
  readonly #after: (delay: Duration, fire: () => void) => void;
  /** Framed only on demand: checksums take time, and a complete record always passes. */
  #records: string[] = [];
  /** What a crash has left of the record after them. */
  #torn = '';
  #underWay: DiskWrite | null = null;
  readonly #delays = new Set<{ readonly sync: Duration }>();
  readonly #traps: Trap[] = [];
  readonly #fillings = new Set<Filling>();

  /**
   * `after` must only fire in the life in which it was called: a flush that was interrupted by a crash is not answered.
   */
  constructor(random: Random, after: (delay: Duration, fire: () => void) => void) {
    this.#random = random;
    this.#after = after;
  }

  flush(write: DiskWrite, done: (error: Error | null) => void): void {
    const [filling] = this.#fillings;
    if (filling !== undefined) return this.#refuse(filling, done);
    this.#underWay = write;
    const takes = this.#syncTime();
    const trap = this.#trapFor(write);
    if (trap?.kind === 'interrupt') this.#after(Math.floor(takes / 2) as Duration, () => this.#spring(trap));
    this.#after(takes, () => {
      if (trap?.kind === 'fail' && this.#traps.includes(trap)) {
        // The error is fatal to the node. Its crash decides how much of the write is on disk.
        done(trap.error);
        return this.#spring(trap);
      }
      this.#underWay = null;
      this.#apply(write);
      done(null);
    });
  }

  /**
   * Performs an empty write and sync, which take as long as any other. `done` is called afterwards, unless the node
   * dies first.
   */
  probe(done: (error: Error | null) => void): void {
    const [filling] = this.#fillings;
    this.#after(this.#syncTime(), () => done(filling?.error ?? null));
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
   * Makes every write fail without writing anything, until it is cancelled. `struck` is called after each failed write.
   */
  fillUp(error: Error, struck: () => void): Cancel {
    const filling = { error, struck };
    this.#fillings.add(filling);
    return () => void this.#fillings.delete(filling);
  }

  get isFull(): boolean {
    return this.#fillings.size > 0;
  }

  /** Makes the next write fail. `struck` is called afterwards. */
  failNext(error: Error, struck: () => void): Cancel {
    return this.#set({ kind: 'fail', error, struck });
  }

  /** Calls `struck` in the middle of the next append, when a crash would tear it. */
  interruptNext(struck: () => void): Cancel {
    return this.#set({ kind: 'interrupt', struck });
  }

  /**
   * Crashes now, which decides how much of a flush in progress is on disk. `tearing`: an append always leaves a torn
   * record.
   */
  crash(tearing = false): void {
    const write = this.#underWay;
    this.#underWay = null;
    if (write === null) return;
    if (write.kind === 'replace') {
      if (this.#random.chance(0.5)) this.#apply(write);
      return;
    }
    const kept = this.#random.below(write.records.length + (tearing ? 0 : 1));
    this.#apply({ kind: 'append', records: write.records.slice(0, kept) });
    const next = write.records[kept];
    if (next === undefined || (!tearing && !this.#random.chance(0.5))) return;
    const line = frameRecord(next);
    this.#torn = line.slice(0, tearing ? 1 + this.#random.below(line.length - 1) : this.#random.below(line.length));
  }

  /** The contents of the disk, as a starting node finds them. */
  contents(): string {
    return this.#records.map(frameRecord).join('') + this.#torn;
  }

  /** Reads the log like a starting node, and removes a torn tail permanently. `cut`: the number of its bytes. */
  read(): { readonly records: readonly string[]; readonly cut: number } {
    if (this.#torn === '') return { records: [...this.#records], cut: 0 };
    const contents = this.contents();
    const { records, validLength } = readRecords(contents);
    this.#records = [...records];
    this.#torn = '';
    return { records, cut: Buffer.byteLength(contents.slice(validLength)) };
  }

  /** Writes nothing, not even partially if the node crashes. The error is returned before any sync. */
  #refuse({ error, struck }: Filling, done: (error: Error) => void): void {
    this.#after(fastest, () => {
      done(error);
      struck();
    });
  }

  #syncTime(): Duration {
    let takes = fastest + this.#random.below(slowest - fastest);
    for (const { sync } of this.#delays) takes = Math.max(takes, sync);
    return takes as Duration;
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
    const place = this.#traps.indexOf(trap);
    if (place >= 0) this.#traps.splice(place, 1);
  }

  #spring(trap: Trap): void {
    if (!this.#traps.includes(trap)) return;
    this.#remove(trap);
    trap.struck();
  }

  #apply(write: DiskWrite): void {
    if (write.kind === 'replace') this.#records = [];
    for (const record of write.records) this.#records.push(record);
  }
}
