/**
 * Skews the wall clock of a process with libfaketime, which reads an offset from a file.
 *
 * All clock faults of a node are combined into that one offset. Bumps and the current steps of strobes add up, and the
 * offset of a drift remains after it is healed. The rate in the file is always 1: libfaketime applies any other rate
 * from the start of the process, so the clock would jump immediately and again at every restart. Drift is therefore
 * made of many small steps.
 */
import { execFile } from 'node:child_process';
import { renameSync, writeFileSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ClockSkew, FaultId } from '../faults.ts';

/** Milliseconds between two steps of a drift. The steps are too small to be noticed as jumps. */
const driftEvery = 10;

interface Active {
  readonly skew: ClockSkew;
  /** When the skew started, in milliseconds on the machine's monotonic clock. */
  readonly since: number;
}

export class ClockFile {
  readonly #path: string;
  readonly #now: () => number;
  readonly #active = new Map<FaultId, Active>();
  /** The total offset that healed drifts have left on the clock, in milliseconds. */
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

/** Returns the path of libfaketime on this machine, or null if it is not installed. */
export function findFaketime(): string | null {
  const folders = ['/usr/lib', '/usr/lib64', '/usr/local/lib'];
  const triplets = existsSync('/usr/lib') ? readdirSync('/usr/lib').map((name) => join('/usr/lib', name)) : [];
  const libraries = [...folders, ...triplets].map((folder) => join(folder, 'faketime', 'libfaketimeMT.so.1'));
  return libraries.find((path) => existsSync(path)) ?? null;
}

/**
 * Returns the environment variables that load libfaketime into a program. With NO_CACHE, the clock file is read on
 * every clock access, so a step takes effect immediately. The monotonic clock is not faked, because a step would then
 * make timers jump too.
 */
export const clockVariables = (library: string, file: string): { readonly [name: string]: string } => ({
  LD_PRELOAD: library,
  FAKETIME_TIMESTAMP_FILE: file,
  FAKETIME_NO_CACHE: '1',
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  NO_FAKE_STAT: '1',
});

/**
 * Returns how many milliseconds a node's clock is ahead of this process's clock. It runs a helper process with the
 * node's clock file, so it works even while the node is paused or down.
 */
export function measureClockOffset(library: string, path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...clockVariables(library, path) };
    // Subtract the time that passes until the child reads its wall clock. That time is measured on the machine's
    // monotonic clock, which both processes share.
    const script =
      'const [wall, monotonic] = process.argv.slice(1).map(Number);' +
      'process.stdout.write(String(Date.now() - wall - (Number(process.hrtime.bigint()) / 1e6 - monotonic)))';
    const wall = Date.now();
    const monotonic = Number(process.hrtime.bigint()) / 1e6;
    execFile(process.execPath, ['-e', script, String(wall), String(monotonic)], { env }, (error, stdout) =>
      error === null ? resolve(Number(stdout)) : reject(error),
    );
  });
}
