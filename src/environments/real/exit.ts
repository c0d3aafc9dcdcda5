/**
 * Tells a node's own exits from failures of the environment. An exit is judged only if the node's own program
 * caused it, through an exception, an exit code or a crash signal. Any other signal is external: it came from a service
 * manager, a terminal, a user or the kernel's out-of-memory killer. Kills by the harness never reach this code, because
 * the harness stops tracking a node before killing it.
 */
import type { NodeId } from '../../core/ids.ts';
import { exitCodes } from './node/exit-codes.ts';

/** Describes how an incarnation of a node ended. */
export interface Exit {
  readonly code: number | null;
  /** The signal that has ended the program, if any. */
  readonly signal?: string;
  /** Completes the sentence "n2 ...": `exited with code 70`. */
  readonly how: string;
  /** The error of the operating system or the container engine, if the program could not be launched. */
  readonly launchError?: string;
  /** Set if `how` already states the cause of the exit, so that the node's log need not be searched for a cause. */
  readonly isExplained?: true;
  /** The environment failed, or the cause of the exit is unknown. The exit does not count against the system. */
  readonly isEnvironmentFailure?: boolean;
  /** The node was stopped externally, by a signal or through the container engine. Implies `isEnvironmentFailure`. */
  readonly isInterruption?: boolean;
}

/** Signals that result from a program's own errors; see signal(7). */
const crashes: ReadonlySet<string> = new Set([
  'SIGABRT',
  'SIGBUS',
  'SIGFPE',
  'SIGILL',
  'SIGIOT',
  'SIGSEGV',
  'SIGSYS',
  'SIGTRAP',
]);

export const interruption: Pick<Exit, 'isEnvironmentFailure' | 'isInterruption'> = {
  isEnvironmentFailure: true,
  isInterruption: true,
};

/** Describes an exit caused by a signal that the harness did not send. */
export const exitBySignal = (signal: string, code: number | null = null): Exit =>
  crashes.has(signal)
    ? { code, signal, how: `crashed with ${signal}` }
    : { code, signal, how: `was killed by ${signal}, which harness did not send`, ...interruption };

/** Exit codes of the built-in node program that are not the system's fault; see exit-codes.ts. */
const environmentExits: ReadonlyMap<number, (name: NodeId) => string> = new Map<number, (name: NodeId) => string>([
  [exitCodes.cannotStart, (name) => `Harness could not start ${name}, through no fault of the system`],
  [exitCodes.diskFailed, () => 'The disk failed'],
  [exitCodes.orphaned, (name) => `${name} lost its connection to harness`],
]);

/**
 * Explains in whole sentences why a node's exit does not count against the system. Returns null if it does count.
 *
 * `isBuiltIn` is set if the node ran the built-in node program, whose exit codes have a known meaning. `text` describes
 * the exit and includes the tail of the log. `at` is in seconds since the start of the run.
 */
export function explainExit(name: NodeId, exit: Exit, isBuiltIn: boolean, text: string, at: number): string | null {
  if (exit.isEnvironmentFailure === true) return `${name} ${exit.how} (${at.toFixed(1)} s into the run).`;
  if (!isBuiltIn || exit.code === null) return null;
  const explanation = environmentExits.get(exit.code);
  return explanation === undefined ? null : `${explanation(name)}: ${text}`;
}
