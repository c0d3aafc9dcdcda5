/** The interface between a node and the operating-system processes that run its program. */
import type { BlockedAttempt } from '../core/observed/blocked.ts';
import type { Instant, Now } from '../core/time.ts';

/** Describes one incarnation of a node program. */
export interface ProgramLaunch {
  /** The absolute path of the executable. */
  readonly path: string;
  readonly args: readonly string[];
  /** The working directory. It is empty at first, and keeps its files when the node restarts. */
  readonly directory: string;
  /** Further environment variables. */
  readonly variables?: { readonly [name: string]: string };
  /** Whether the program runs in an image. It then gets only `variables`, and `path` is looked up in their PATH. */
  readonly isInImage?: boolean;
  /**
   * The language runtimes whose environment variables a supervised program inherits, as keys of `runtimeVariables`.
   * Default: all.
   */
  readonly runtimes?: readonly string[] | undefined;
  /**
   * If set, reading a virtual clock takes no virtual time. The program's timers then do not depend on how often its
   * runtime reads the clock, for example during garbage collection.
   */
  readonly hasFreeClock?: boolean;
  /**
   * Called when the supervisor refuses a system call that works on Linux. `call` completes "The simulation refused
   * ...".
   */
  readonly onRefusal?: (call: string) => void;
  /**
   * If set, a supervised server can change none of the machine's files, and this function gets each blocked attempt.
   */
  readonly onBlocked?: ((attempt: BlockedAttempt) => void) | undefined;
  /**
   * If this is a function, a supervised program is told where to write its assertions, and the function receives them.
   * With null, the program gets unused variables of the same size instead, so that it takes the same steps.
   */
  readonly onAssertions?: ((bytes: Buffer) => void) | null | undefined;
  /** Answers whether a thread stalls before it logs or syncs. See `native/session/stalls.c`. Default: none does. */
  readonly shouldStall?: ((question: Buffer) => boolean) | undefined;
  /** Only for a supervised program. */
  readonly debugger?: ProgramDebugger | undefined;
}

/** Sets the breakpoints of a program, or stops it at once. Does nothing if the program has ended. */
export type DebugControl = (request: 'break' | 'stop') => void;

/** Inspects the processes of one incarnation. A `pid` is a real one. */
export interface ProgramDebugger {
  /** Called before the program starts. */
  attach(control: DebugControl): void;
  /** Returns the address of a process's breakpoint with this index, or 0 after the last one. */
  findBreakpoint(pid: number, index: number): number;
  /** Called at a breakpoint. If it returns false, the program continues without that breakpoint. */
  shouldStop(): boolean;
  /** Called while the process is stopped and not traced. The program is then killed. `thread` counts from 1. */
  onStopped(pid: number, thread: number): void;
}

/**
 * A running program with all its child processes. It runs either on virtual time under the supervisor, or unsupervised
 * on real time.
 */
export interface ProgramProcess {
  /**
   * Writes `input` to the program's standard input, and returns its output since the previous call. On virtual time, the
   * call sets the program's clocks and blocks until all its threads are waiting.
   */
  step(now: Now, input: string): ProgramOutput;
  /** Pauses or resumes the processes. Absent on virtual time, because there the processes run only during a step. */
  setPaused?(isPaused: boolean): void;
  /** See `Cluster.takeStacks`. */
  takeStacks?(): Promise<string>;
  /** Kills the program and its child processes. May be called more than once. */
  stop(): void;
}

export interface ProgramOutput {
  /** The program's standard output, decoded as UTF-8. May end in the middle of a line. */
  readonly stdout: string;
  readonly stderr: string;
  /** The time on the monotonic clock at which `step` must be called again, or null if only input can wake the program. */
  readonly next: Instant | null;
  /** How the program ended. Null while it is running. */
  readonly end: ProgramEnd | null;
}

export type ProgramEnd =
  /** The main process has ended, with an exit code or by a signal such as `SIGSEGV`. */
  | { readonly kind: 'exit'; readonly code: number | null; readonly signal: string | null }
  /** The program could not be executed. `code` is an error name such as `ENOENT`. */
  | { readonly kind: 'exec'; readonly code: string }
  /** The program wrote more than `maxOutputBytes` without waiting, and was stopped. */
  | { readonly kind: 'flood' }
  /** The program left more than `maxOutputBytes` of its input unread, and was stopped. */
  | { readonly kind: 'unread' }
  /**
   * The supervisor cannot run the program, which is not the program's fault. `reason` completes the sentence "The
   * simulation cannot run the program on n0, because ...". `spins` is set if the program never waits.
   */
  | { readonly kind: 'unsupported'; readonly reason: string; readonly spins?: true };

/** The most output that a program may write within one second, on standard output and standard error together. */
export const maxOutputBytes: number = 64 * 2 ** 20;
