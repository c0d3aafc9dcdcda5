/**
 * The wall clock of a local node. libfaketime reads the node's offset from a file, so other processes are unaffected.
 */
import type { ClockSkew, FaultId } from '../faults.ts';
import type { SkewedClock } from '../real/clock-faults.ts';
import { measureClockOffset, ClockFile, clockVariables, findFaketime } from '../real/faketime.ts';
import { whyNoNamespaces } from './namespace-network.ts';

export const noBuiltInClocks =
  'Built-in systems have no clock faults on local processes. For those, use --env docker or --env sim.';

/** Explains in whole sentences why clock faults are unavailable, and what to do. Returns null if they work. */
export function whyNoClockFaults(): string | null {
  const reason = whyNoNamespaces('sim');
  if (reason !== null || findFaketime() !== null) return reason;
  return 'Clock faults on a store require libfaketime, which is not installed. On Debian, run: apt-get install libfaketime.';
}

export class NodeClock implements SkewedClock {
  readonly #library: string;
  readonly #path: string;
  readonly #file: ClockFile;

  /** `path` is the clock file, which the node must be able to read. */
  constructor(path: string) {
    this.#library = findFaketime() ?? '';
    this.#path = path;
    this.#file = new ClockFile(path);
  }

  /** Wraps a command so that it runs with this clock, keeping its PID. */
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
