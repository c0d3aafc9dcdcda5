/**
 * Skews the wall clock of a process with libfaketime, which reads an offset from a file.
 *
 * All clock faults of a node are combined into that one offset. Bumps and the current steps of strobes add up, and the
 * offset of a drift remains after it is healed. The rate in the file is always 1: libfaketime applies any other rate
 * from the start of the process, so the clock would jump immediately and again at every restart. Drift is therefore
 * made of many small steps.
 */
import { renameSync, writeFileSync } from 'node:fs';
import type { ClockSkew, FaultId } from '../faults.ts';

/** Milliseconds between two steps of a drift. The steps are too small to be noticed as jumps. */
const driftEvery = 10;

interface Active {
  readonly skew: ClockSkew;
  /** Milliseconds on the machine's monotonic clock. */
  readonly since: number;
}

export class ClockFile {
  readonly #path: string;
  readonly #now: () => number;
  readonly #active = new Map<FaultId, Active>();
  /** The accumulated offset of drifts that have ended, in milliseconds. */
  #gained = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `now` is a monotonic clock in milliseconds. */
  constructor(path: string, now: () => number = () => performance.now()) {
    this.#path = path;
    this.#now = now;
    this.#write();
  }

  /** Applies the fault's skew. A null skew removes it. */
  set(fault: FaultId, skew: ClockSkew | null): void {
    const ended = this.#active.get(fault);
    if (skew !== null) this.#active.set(fault, { skew, since: this.#now() });
    else if (ended !== undefined) {
      if (ended.skew.type === 'drift') this.#gained += this.#offset(ended);
      this.#active.delete(fault);
    }
    clearTimeout(this.#timer);
    this.#write();
    this.#wait();
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #offset({ skew, since }: Active): number {
    const passed = this.#now() - since;
    if (skew.type === 'bump') return skew.by / 1e6;
    if (skew.type === 'drift') return skew.rate * passed;
    const steps = Math.floor(passed / (skew.period / 1e6)) + 1;
    if (skew.type === 'rewind') return (-steps * skew.by) / 1e6;
    return steps % 2 === 1 ? skew.by / 1e6 : 0;
  }

  /** Schedules the next step of any active fault. */
  #wait(): void {
    const waits = [...this.#active.values()].map(({ skew, since }) => {
      if (skew.type === 'bump') return Number.POSITIVE_INFINITY;
      const every = skew.type === 'drift' ? driftEvery : skew.period / 1e6;
      return every - ((this.#now() - since) % every);
    });
    const next = Math.min(...waits);
    if (!Number.isFinite(next)) return;
    this.#timer = setTimeout(() => {
      this.#write();
      this.#wait();
    }, Math.ceil(next));
  }

  /** Replaces the file by renaming, so that it is never read half-written. */
  #write(): void {
    let offset = this.#gained;
    for (const active of this.#active.values()) offset += this.#offset(active);
    const seconds = (offset / 1000).toFixed(6);
    writeFileSync(`${this.#path}.next`, `${seconds.startsWith('-') ? '' : '+'}${seconds}s x1.0\n`);
    renameSync(`${this.#path}.next`, this.#path);
  }
}
