/**
 * What an environment supports on this machine, with this engine and this kernel. It is found out by trying, because
 * containers may not be allowed to use every feature of the kernel.
 */
import type { EnvironmentName } from './environment.ts';

export interface Capabilities {
  readonly environment: EnvironmentName;
  /** Whether nodes can run in it at all. */
  readonly usable: boolean;
  /** One sentence: what was observed, or why the environment cannot be used. */
  readonly summary: string;
  /** How to make it usable. Null if it is. */
  readonly advice: string | null;
  /** Additional facts, one sentence each. */
  readonly facts: readonly string[];
  /** Empty if the environment cannot be used. */
  readonly faults: readonly FaultSupport[];
}

export interface FaultSupport {
  /** The name of the nemesis, such as `partition`, or of one variant, such as `packets:delay`. */
  readonly fault: string;
  readonly can: boolean;
  /** What was observed: the proof, or the error. */
  readonly seen: string;
  /** How to make it available. Null if it is. */
  readonly advice: string | null;
}

export const supported = (fault: string, seen: string): FaultSupport => ({ fault, can: true, seen, advice: null });

export const unsupported = (fault: string, seen: string, advice: string): FaultSupport => ({
  fault,
  can: false,
  seen,
  advice,
});

/** The result for an environment in which nodes cannot run. */
export const unusable = (
  environment: EnvironmentName,
  summary: string,
  advice: string,
  facts: readonly string[] = [],
): Capabilities => ({ environment, usable: false, summary, advice, facts, faults: [] });
