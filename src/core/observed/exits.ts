/**
 * The exits of nodes that harness did not cause, and what they mean for a run. Every environment records an exit in this
 * form, and `judgeExit` decides whether it is a failure. Exits are stored in histories, so a renamed value
 * needs an upgrade of stored files.
 */
import { withPosition } from './stack-trace.ts';

/**
 * - `memory-error`: an invalid memory access, an unhandled null, or a runtime error of Go.
 * - `assertion`: a failed assertion, a panic, or an uncaught exception in C++ or in a protocol's step.
 * - `error`: any other exit with a signal or a nonzero code. It may be deliberate.
 * - `clean`: the exit code 0.
 */
export const exitKinds = ['memory-error', 'assertion', 'error', 'clean'] as const;

export type ExitKind = (typeof exitKinds)[number];

export interface NodeExit {
  readonly kind: ExitKind;
  /** The exit code, or the name of the signal. Null if it is unknown, or if no process has ended. */
  readonly status: number | string | null;
  /** The program's own error message. Absent if it printed none, or only one that fits any crash. */
  readonly message?: string;
  /** The last line of the output, after an error exit without a `message`. It may be unrelated to the exit. */
  readonly lastLine?: string;
  /** The position in the program's source, such as `raft.go:120`. */
  readonly position?: string;
  /**
   * The message and the position that version 1.0 reads from the same output, if they differ. The known failures that it
   * saved contain them, and the output is gone by the time of the comparison.
   */
  readonly former?: { readonly message: string; readonly position?: string };
  /** Everything that may explain the exit. */
  readonly circumstances: readonly Circumstance[];
}

/** The circumstances of an exit, in order of precedence: the first one that applies decides what the exit means. */
export const circumstances = [
  'disk-error',
  'corruption',
  'lost-data',
  'first-start',
  'other-service',
  'removal',
  'rejoin',
  'intended',
  'thread-stall',
  'message-fault',
  'restart-policy',
  'restart',
  'shutdown',
] as const;

export type Circumstance = (typeof circumstances)[number];

/**
 * - `fails`: the run fails.
 * - `excused`: the exit is shown, a search counts it, and it fails the run with `--fail-on crash`.
 * - `noted`: the exit is no crash, but it is shown, because it may explain an outage.
 * - `routine`: the exit is only recorded.
 */
export type ExitMeaning = 'fails' | 'excused' | 'noted' | 'routine';

/**
 * `when` introduces a sentence such as "n2 exited". The next meanings are in the order of `exitKinds`. The last one is
 * for an assertion whose failure the program has only reported, in the format of assertions.ts.
 */
type Rule = readonly [
  when: string,
  memoryError: ExitMeaning,
  assertion: ExitMeaning,
  error: ExitMeaning,
  clean: ExitMeaning,
  reportedAssertion: 'fails' | 'excused',
];

const rules: { readonly [Name in Circumstance]: Rule } = {
  'disk-error': ['after a disk error', 'excused', 'excused', 'excused', 'excused', 'excused'],
  corruption: ['after its data was corrupted', 'excused', 'excused', 'excused', 'excused', 'excused'],
  'lost-data': ['after a fault that its data need not survive', 'excused', 'excused', 'excused', 'noted', 'excused'],
  // Many services exit until their database is ready, and rely on their restart policy.
  'first-start': ['before the test started', 'excused', 'routine', 'routine', 'routine', 'fails'],
  'other-service': ['as a service that is not under test', 'excused', 'excused', 'excused', 'noted', 'fails'],
  // A node may shut itself down when it learns of its removal.
  removal: ['while it was being removed', 'fails', 'excused', 'routine', 'routine', 'fails'],
  rejoin: ['while it was rejoining', 'fails', 'excused', 'excused', 'noted', 'fails'],
  // A watchdog may end a node whose thread has stalled. A panic usually shows a race, unless `intendedExits` lists it.
  intended: ['after a thread pause, as intendedExits allows', 'fails', 'excused', 'excused', 'excused', 'fails'],
  'thread-stall': ['after one of its threads was paused', 'fails', 'fails', 'excused', 'excused', 'fails'],
  // Some workers exit cleanly when a connection breaks, and leave it to their restart policy to reconnect.
  'message-fault': ['after a fault at a message', 'fails', 'excused', 'excused', 'noted', 'fails'],
  'restart-policy': ['under its restart policy', 'fails', 'excused', 'excused', 'noted', 'fails'],
  // A restarted node may have to wait for a peer, or for a lease to expire.
  restart: ['while it was restarting', 'fails', 'excused', 'excused', 'noted', 'fails'],
  // A crash on the way out does not break a consistency claim. The workload `commands` does not accept this excuse.
  shutdown: ['during a graceful stop', 'excused', 'excused', 'routine', 'routine', 'fails'],
};

export const mainCircumstance = (exit: NodeExit): Circumstance | undefined =>
  circumstances.find((one) => exit.circumstances.includes(one));

/** Decides what an exit means. An exit that nothing explains always fails. `failOn` has the values of `--fail-on`. */
export function judgeExit(exit: NodeExit, failOn: readonly string[] = []): ExitMeaning {
  const circumstance = mainCircumstance(exit);
  if (circumstance === undefined) return 'fails';
  const [, ...meanings] = rules[circumstance];
  // A removed node that aborts or prints a stack trace has not shut down in order.
  const isAbrupt =
    circumstance === 'removal' && exit.kind === 'error' && (typeof exit.status === 'string' || 'position' in exit);
  const meaning = isAbrupt ? 'excused' : (meanings[exitKinds.indexOf(exit.kind)] as ExitMeaning);
  return meaning === 'excused' && failOn.includes('crash') ? 'fails' : meaning;
}

/** Decides what a reported assertion means if it has failed in this circumstance. */
export function judgeAssertion(circumstance: Circumstance, failOn: readonly string[] = []): ExitMeaning {
  const meaning = rules[circumstance].at(-1) as ExitMeaning;
  return failOn.includes('crash') ? 'fails' : meaning;
}

export const withCircumstances = (exit: NodeExit, ...more: readonly Circumstance[]): NodeExit => ({
  ...exit,
  circumstances: [...exit.circumstances, ...more],
});

/** Returns a phrase such as `while it was rejoining`. */
export function describeCircumstance(exit: NodeExit): string {
  const circumstance = mainCircumstance(exit);
  return circumstance === undefined ? 'unexpectedly' : rules[circumstance][0];
}

export const isMemorySignal = (status: NodeExit['status']): boolean => /^SIG(?:SEGV|BUS|ILL|FPE)$/.test(`${status}`);

/** Whether the program has died of a memory error, possibly inside its crash handler. A panic is not such an error. */
export const isMemoryError = ({ kind, status }: NodeExit): boolean => kind === 'memory-error' || isMemorySignal(status);

/** Returns a phrase that follows the node's name, such as `crashed (SIGSEGV)` or `exited with code 1`. */
export function summarizeExit(exit: NodeExit): string {
  const { status, message, position = null } = exit;
  const isSignal = typeof status === 'string';
  if (!isMemoryError(exit))
    return isSignal ? `was ended by ${status}` : status === null ? 'exited' : `exited with code ${status}`;
  const evidence = [isSignal && status, message && withPosition(message, position)].filter(Boolean).join(': ');
  return evidence === '' ? 'crashed' : `crashed (${evidence})`;
}
