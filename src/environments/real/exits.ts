/**
 * Decides who is responsible for the exit of a node. Only exceptions, exit codes and crashes of its own program say
 * something about the system. Every other signal was sent by somebody: a service manager, a terminal, a person, or the
 * kernel when memory ran out. It cannot have been harness, which forgets a node before it kills it.
 */
import type { NodeId } from '../../core/ids.ts';
import { exitCodes } from '../../runtimes/real/exit-codes.ts';
import type { Exit } from './exit.ts';

/** Signals that a program causes by its own errors; see signal(7). */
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

/** The end of a program by a signal that harness did not send. */
export const exitBySignal = (signal: string, code: number | null = null): Exit =>
  crashes.has(signal)
    ? { code, how: `crashed with ${signal}` }
    : { code, how: `was ended by ${signal}, which harness did not send`, ...interruption };

/** Exit codes of our node program whose cause is not the system; see exit-codes.ts. */
const excuses: ReadonlyMap<number, (name: NodeId) => string> = new Map<number, (name: NodeId) => string>([
  [exitCodes.cannotStart, (name) => `Harness could not start ${name}, through no fault of the system`],
  [exitCodes.diskFailed, () => 'The disk failed'],
  [exitCodes.orphaned, (name) => `The connection that keeps ${name} alive broke`],
]);

/**
 * Explains, in whole sentences, why the exit of a node says nothing about its system. Null if it does. `isOurs`: the
 * node ran our own program, whose exit codes have a known meaning. `text`: how it ended, with the end of its log. `at`:
 * seconds since the start of the run.
 */
export function excuseOf(name: NodeId, exit: Exit, isOurs: boolean, text: string, at: number): string | null {
  if (exit.isEnvironmentFailure === true) return `${name} ${exit.how} (${at.toFixed(1)} s after the start).`;
  if (!isOurs || exit.code === null) return null;
  const excuse = excuses.get(exit.code);
  return excuse === undefined ? null : `${excuse(name)}: ${text}`;
}
