/**
 * Describes what an environment supports on this machine, as reported by `harness doctor`. Capabilities are detected by
 * trying each fault, because containers may be denied features that the kernel has.
 */
import type { EnvironmentName } from '../core/environment-traits.ts';
import { capitalize, withPeriod } from '../core/format.ts';

export interface Capabilities {
  readonly environment: EnvironmentName;
  /** Whether the environment can run nodes at all. */
  readonly usable: boolean;
  /** One sentence that states what was observed, or why the environment is unusable. */
  readonly summary: string;
  /** How to make the environment usable. Null if it already is. */
  readonly advice: string | null;
  /** Additional facts, one sentence each. */
  readonly facts: readonly string[];
  /** Empty if the environment is unusable. */
  readonly faults: readonly FaultSupport[];
}

export interface FaultSupport {
  /** The name of a nemesis, such as `partition`, or of a variant, such as `packets:delay`. */
  readonly fault: string;
  readonly can: boolean;
  /** The evidence that the fault works, or the error. */
  readonly seen: string;
  /** How to enable the fault. Null if it is already supported. */
  readonly advice: string | null;
}

export const supported = (fault: string, seen: string): FaultSupport => ({ fault, can: true, seen, advice: null });

export const unsupported = (fault: string, seen: string, advice: string): FaultSupport => ({
  fault,
  can: false,
  seen,
  advice,
});

/**
 * Returns the error message for a run that requests an unsupported fault. It gives the same reason as `harness doctor`.
 */
export const explainUnsupported = ({ seen, advice }: FaultSupport): string =>
  `${withPeriod(capitalize(seen))} ${advice}`;

/** Returns the capabilities of an environment that cannot run nodes. */
export const unusable = (
  environment: EnvironmentName,
  summary: string,
  advice: string,
  facts: readonly string[] = [],
): Capabilities => ({ environment, usable: false, summary, advice, facts, faults: [] });
