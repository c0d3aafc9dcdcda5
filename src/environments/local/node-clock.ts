/** The wall clock of a node that runs on this machine. libfaketime reads its offset from a file, and changes nobody else's. */
import type { ClockSkew, FaultId } from '../faults.ts';
import type { SkewedClock } from '../real/clock-faults.ts';
import { measureClockOffset, ClockFile, clockVariables, findFaketime } from '../real/faketime.ts';

/** Why no clock can be changed here, and what to do, in whole sentences. Null if it can. */
export function whyNoClockFaults(): string | null {
  if (process.platform === 'linux' && findFaketime() !== null) return null;
  return 'The clock of a store is changed by libfaketime, which is not installed here. On Debian, run: apt-get install libfaketime.';
}

export class NodeClock implements SkewedClock {
  readonly #library: string;
  readonly #path: string;
  readonly #file: ClockFile;

  /** `path`: of the file, which the node must be able to read. */
  constructor(path: string) {
    this.#library = findFaketime() ?? '';
    this.#path = path;
    this.#file = new ClockFile(path);
  }

  /** The command that runs the given one with this clock, as the same process. */
  inside(command: readonly string[]): readonly string[] {
    const variables = Object.entries(clockVariables(this.#library, this.#path));
    return ['env', ...variables.map(([name, value]) => `${name}=${value}`), ...command];
  }

  async skew(fault: FaultId, skew: ClockSkew | null): Promise<void> {
    this.#file.set(fault, skew);
  }

  async clock(): Promise<number> {
    return Date.now();
  }

  async ahead(): Promise<number> {
    return await measureClockOffset(this.#library, this.#path);
  }

  close(): void {
    this.#file.close();
  }
}
