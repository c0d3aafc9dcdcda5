/**
 * Errors that end a command. Expected outcomes are returned as values instead. Every message tells the user what to do
 * next.
 *
 * - `UsageError`: input that only the user can correct (exit code 254).
 * - `HarnessError`: a failure of the harness itself (255).
 * - `Interruption`: an external request to stop (2).
 */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';
}

/**
 * Whether an error is a UsageError. Compares error names instead of using `instanceof`, because a user's configuration
 * may have loaded another copy of the class.
 */
export const isUsageError = (error: unknown): error is UsageError =>
  error instanceof Error && error.name === 'UsageError';

/**
 * Marks an error as meaning that a node rejected every login that the client tried. The error's message must already be
 * free of secrets, and so must `denial`, which is the node's own reason.
 */
export const asLoginRejection = (error: Error, denial: string): Error => Object.assign(error, { loginDenial: denial });

export const findLoginDenial = (error: unknown): string | undefined =>
  error instanceof Error && 'loginDenial' in error ? String(error.loginDenial) : undefined;

export const isLoginRejection = (error: unknown): boolean => findLoginDenial(error) !== undefined;

/**
 * The arguments are valid but incompatible. The requested fault or workload is not supported by the environment, its
 * kernel, the system or the node count. A series of runs can skip such a combination.
 */
export class UnsupportedError extends UsageError {
  override readonly name: string = 'UnsupportedError';
}

export class HarnessError extends Error {
  override readonly name: string = 'HarnessError';
}

export class Interruption extends Error {
  override readonly name: string = 'Interruption';
}

/** An interruption before the nodes were ready. The message says where their logs are. */
export class InterruptedStart extends Interruption {}

/** Throws unless `fact` is true. Stays enabled in production. */
export function invariant(fact: boolean, message: () => string): asserts fact {
  if (!fact) throw new Error(`Invariant broken: ${message()}`);
}

/** A broken invariant of the simulator or the driver. It is never a finding, even if it occurs in a node's step. */
export class SimulationBug extends Error {}

/** Like `invariant`, but throws a `SimulationBug`, so that the failure is not blamed on the system under test. */
export function assertSimulation(fact: boolean, message: () => string): asserts fact {
  if (!fact) throw new SimulationBug(`Invariant broken: ${message()}`);
}

/** Returns the result of `action`, or null if it throws. */
export function ignoreErrors<T>(action: () => T): T | null {
  try {
    return action();
  } catch {
    return null;
  }
}

/** Returns the message of any thrown value. */
export const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

/** Returns the message without its final period, for use inside another sentence. */
export const clauseOf = (thrown: unknown): string => messageOf(thrown).replace(/\.$/, '');

/** A node program or a simulated server failed before it had completed its setup. */
export class StartupError extends UsageError {}

/**
 * A run has no verdict, because harness has kept it from reaching a server or a file outside the run, or because its
 * client has blocked the event loop. Another environment would not help, so a search ends at once.
 */
export class BlockedError extends UsageError {}
