/** Runs a program on virtual time, under the supervisor in `native/`. */
import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import { getSystemErrorName } from 'node:util';
import { type Instant, type Now, instant, milliseconds, plus } from '../../core/time.ts';
import type { BlockedAttempt } from '../../core/observed/blocked.ts';
import { dumpStacks, readIntervalMs } from '../os/stack-dump.ts';
import {
  type ProgramDebugger,
  type ProgramEnd,
  type ProgramLaunch,
  type ProgramOutput,
  type ProgramProcess,
  maxOutputBytes,
} from '../program-process.ts';
import { supervisedEnvironment } from './supervised-environment.ts';
import { buildSupervisor } from './supervisor-build.ts';
import {
  type Answerer,
  type Channel,
  Launcher,
  type RequestEvent,
  type ResponseEvent,
  eventKinds,
  standardStreams,
} from './supervisor-channel.ts';

interface Seeds {
  /** A 32-bit seed for the program's random bytes and for the schedule of its threads. */
  readonly random: number;
  /** A number from 0 to 9999. Different numbers give different process ids. */
  readonly pid: number;
}

interface Limits {
  /**
   * The maximum CPU time that a thread may use between two system calls. The program as a whole may use twice as much
   * before all its threads must wait.
   */
  readonly cpuLimitMs: number;
  /** The limit on the resident memory of each process. */
  readonly memoryLimitMib: number;
}

const defaultLimits: Limits = { cpuLimitMs: 5000, memoryLimitMib: 2048 };

/** The launcher of this thread. It exits when the thread ends. */
let launcher: Launcher | undefined;

const ownLauncher = (): Launcher => (launcher ??= new Launcher(buildSupervisor()));

let stepCount = 0;

/** Returns the number of steps that the supervised programs of this thread have taken. */
export const countSteps = (): number => stepCount;

/** Throws an UnsupportedError that names the cause if programs cannot run on virtual time on this machine. */
export function requireSupervisor(): void {
  ownLauncher();
}

/** Returns the pid of this thread's launcher, which reaps the supervisors, or null if it has not been started. */
export const launcherPid = (): number | null => launcher?.pid ?? null;

/** Returns why supervised runs may not repeat on this machine. Null if no reason is known, or if none has run. */
export const findMachineLimitation = (): string | null => launcher?.limitation ?? null;

/** Prepares a node program to run on virtual time. It starts in the first step. */
export const startSupervised = (launch: ProgramLaunch, seeds: Seeds, disk?: ProcessDisk): ProgramProcess =>
  new SupervisedProcess(ownLauncher(), launch, { ...seeds, ...defaultLimits }, disk?.model.attach(), disk);

/** Prepares a server or its clients to run on virtual time. The `settings` are sent before the program starts. */
export const supervise = (launch: ProgramLaunch, seeds: Seeds, settings: readonly RequestEvent[]): Supervisor =>
  new Supervisor(ownLauncher(), launch, { ...seeds, ...defaultLimits }, settings);

export interface SupervisorStep {
  readonly events: readonly ResponseEvent[];
  /** The time on the monotonic clock at which the next step is due, or null if only an event can wake the program. */
  readonly next: Instant | null;
  /** How the program ended. Null while it is running. */
  readonly end: ProgramEnd | null;
}

/** The facts that may explain why a server has died or is silent. The latest call or path comes last. */
export interface ProcessDiagnosis {
  readonly declinedCalls: readonly string[];
  /** Paths in /proc and /sys that the simulation does not provide. */
  readonly hiddenPaths: readonly string[];
  readonly missingPaths: readonly string[];
  /** `wait` is a phrase such as `in futex without a timeout`. */
  readonly threads: readonly { readonly name: string; readonly wait: string }[];
  /** The real pids of the processes, parents first. */
  readonly pids: readonly number[];
}

/** One supervisor with its program. */
export class Supervisor {
  readonly #onRefusal: ProgramLaunch['onRefusal'];
  readonly #onAssertions: ProgramLaunch['onAssertions'];
  readonly #debug: Answerer | undefined;
  readonly #onBlocked: ProgramLaunch['onBlocked'];
  readonly #stall: Answerer | undefined;
  #channel: Channel | null;
  /** The events that start the program. Null once the first step has sent them. */
  #startEvents: readonly RequestEvent[] | null;
  #end: ProgramEnd | null = null;
  #lastDiagnosis = decodeDiagnosis([]);
  #now: Now = { monotonic: instant(0), wall: instant(0) };

  constructor(from: Launcher, launch: ProgramLaunch, numbers: Seeds & Limits, settings: readonly RequestEvent[] = []) {
    const { random, pid, cpuLimitMs, memoryLimitMib } = numbers;
    // The virtual time that a clock read takes, in nanoseconds. The default makes all readings distinct, even at
    // microsecond resolution.
    const clockReadTime = launch.hasFreeClock === true ? 0 : 1000;
    this.#onRefusal = launch.onRefusal;
    this.#onBlocked = launch.onBlocked;
    this.#onAssertions = launch.onAssertions;
    const { shouldStall } = launch;
    this.#stall = shouldStall && ((question) => ({ result: 0, halts: shouldStall(question) }));
    this.#startEvents = [
      ...[launch.path, ...launch.args].map((text) => event(eventKinds.argument, text)),
      ...supervisedEnvironment(launch, process.env).map((text) => event(eventKinds.variable, text)),
      event(eventKinds.directory, launch.directory),
      ...settings,
      ...(shouldStall === undefined ? [] : [event(eventKinds.stalls, '')]),
      ...(launch.onBlocked ? [event(eventKinds.blocked, '')] : []),
      ...(launch.onAssertions ? [event(eventKinds.assertions, '')] : []),
      event(
        eventKinds.start,
        `${random >>> 0} ${pid} ${cpuLimitMs} ${memoryLimitMib} ${maxOutputBytes} ${clockReadTime}`,
      ),
    ];
    this.#channel = from.launch();
    if (this.#channel === null) this.#end = { kind: 'unsupported', reason: 'its supervisor could not be started' };
    if (launch.debugger === undefined) return;
    this.#debug = answerFor(launch.debugger);
    this.#sendDebug('prepare');
    launch.debugger.attach((request) => this.#sendDebug(request));
  }

  #sendDebug(request: keyof typeof debugRequests): void {
    const events = [{ kind: eventKinds.debug, number: debugRequests[request], data: '' }];
    this.#channel?.exchange({ monotonic: -1, wall: 0, events, debug: this.#debug });
  }

  /** Sets the program's clocks, delivers the events, and blocks until all its threads are waiting. */
  step(now: Now, input: readonly RequestEvent[], answer?: Answerer): SupervisorStep {
    const { monotonic, wall } = (this.#now = now);
    if (this.#channel === null) return { events: [], next: null, end: this.#end };
    stepCount++;
    const sent = this.#startEvents === null ? input : [...this.#startEvents, ...input];
    this.#startEvents = null;
    const debug = this.#debug;
    const stall = this.#stall;
    const response = this.#channel.exchange({ monotonic, wall, events: sent, answer, debug, stall });
    if (response === null) this.#end = { kind: 'unsupported', reason: 'its supervisor ended unexpectedly' };
    let events = response?.events ?? [];
    if (events.some(hasCallback)) {
      for (const { kind, number, bytes } of events.filter(hasCallback))
        if (kind === eventKinds.refused) this.#onRefusal?.(bytes.toString());
        else if (kind === eventKinds.blocked)
          this.#onBlocked?.({ kind: blockedKinds[number] as BlockedAttempt['kind'], target: bytes.toString() });
        else this.#onAssertions?.(Buffer.from(bytes));
      events = events.filter((one) => !hasCallback(one));
    }
    const last = events.at(-1);
    if (last !== undefined && last.kind >= eventKinds.exit && last.kind <= eventKinds.unsupported) {
      this.#end = decodeEnd(last);
      this.#lastDiagnosis = decodeDiagnosis(events);
      events = events.filter(({ kind }) => kind !== eventKinds.diagnosis);
      // Copy the bytes, because closing the channel may overwrite them.
      events = events.slice(0, -1).map(({ kind, number, bytes }) => ({ kind, number, bytes: Buffer.from(bytes) }));
    }
    if (this.#end !== null) this.stop();
    return { events, next: response === null || response.next < 0 ? null : instant(response.next), end: this.#end };
  }

  /** Describes the server as it is now, or as it was when it ended. Does not affect it. */
  diagnose(): ProcessDiagnosis {
    const response = this.#channel?.exchange({ monotonic: -1, wall: 0, events: [] });
    return response == null ? this.#lastDiagnosis : decodeDiagnosis(response.events);
  }

  /** Runs the program by itself while it prints its stacks. The simulation sees none of these steps. */
  takeStacks(): Promise<string> {
    const signals: RequestEvent[] = [];
    return dumpStacks({
      pids: this.#startEvents === null && this.#channel !== null ? this.diagnose().pids : [],
      send: (pid, signal) => signals.push({ kind: eventKinds.signal, number: signal, data: String(pid) }),
      read: () =>
        this.step({ monotonic: afterRead(this.#now.monotonic), wall: afterRead(this.#now.wall) }, signals.splice(0))
          .events.filter(({ kind, number }) => kind === eventKinds.data && number <= standardStreams.stderr)
          .map(({ bytes }) => bytes.toString())
          .join(''),
    });
  }

  /** Like `stop`, but returns the events that the end of the program causes. */
  kill(): readonly ResponseEvent[] {
    if (this.#startEvents !== null) this.stop();
    // The supervisor's monotonic clock never goes back, so it ignores this time.
    return this.step({ monotonic: instant(0), wall: instant(0) }, [event(eventKinds.signal, '')]).events;
  }

  /** Kills the program and its child processes. May be called more than once. */
  stop(): void {
    this.#channel?.close();
    this.#channel = null;
    this.#end ??= { kind: 'exit', code: null, signal: 'SIGKILL' };
  }
}

/** A supervised program that uses only its standard streams. */
/** The simulated disk of a node program. */
export interface ProcessDisk {
  readonly model: {
    readonly answerer: Answerer | undefined;
    attach(): readonly RequestEvent[];
    handle(event: ResponseEvent): void;
    detach(supervisor: Supervisor): void;
  };
  /** The model's events for the next step. */
  readonly inbox: RequestEvent[];
}

export class SupervisedProcess implements ProgramProcess {
  readonly #stdout = new StringDecoder();
  readonly #stderr = new StringDecoder();
  readonly #supervisor: Supervisor;
  readonly #disk: ProcessDisk | undefined;

  constructor(
    from: Launcher,
    launch: ProgramLaunch,
    numbers: Seeds & Limits,
    settings?: readonly RequestEvent[],
    disk?: ProcessDisk,
  ) {
    this.#disk = disk;
    this.#supervisor = new Supervisor(from, launch, numbers, settings);
  }

  step(now: Now, input: string): ProgramOutput {
    const { model, inbox = [] } = this.#disk ?? {};
    const sent = input === '' ? [] : [{ kind: eventKinds.data, number: standardStreams.stdin, data: input }];
    const { events, next, end } = this.#supervisor.step(now, [...inbox.splice(0), ...sent], model?.answerer);
    let stdout = '';
    let stderr = '';
    for (const one of events) {
      const { kind, number, bytes } = one;
      if (kind === eventKinds.disk) model?.handle(one);
      if (kind !== eventKinds.data) continue;
      if (number === standardStreams.stdout) stdout += this.#stdout.write(bytes);
      else stderr += this.#stderr.write(bytes);
    }
    return { stdout, stderr, next, end };
  }

  takeStacks(): Promise<string> {
    return this.#supervisor.takeStacks();
  }

  stop(): void {
    this.#disk?.model.detach(this.#supervisor);
    this.#supervisor.stop();
  }
}

const event = (kind: number, data: string): RequestEvent => ({ kind, number: 0, data });

const afterRead = (time: Instant): Instant => plus(time, milliseconds(readIntervalMs));

/** Numbered as in `native/session/debug.c`. */
const debugRequests = { prepare: 0, break: 1, stop: 2 } as const;

const answerFor =
  (target: ProgramDebugger): Answerer =>
  (question) => {
    const [kind, pid, number] = question.toString().split(' ');
    if (kind === 'breakpoint') return { result: target.findBreakpoint(Number(pid), Number(number)), halts: false };
    if (kind === 'reached') return { result: Number(target.shouldStop()), halts: false };
    target.onStopped(Number(pid), Number(number));
    return { result: 0, halts: false };
  };

/** Whether the event goes to a function of the `ProgramLaunch`, and not to the caller of `step`. */
const hasCallback = ({ kind }: ResponseEvent): boolean =>
  kind === eventKinds.refused || kind === eventKinds.assertions || kind === eventKinds.blocked;

/** Numbered as `BlockedKind` in `native/base/base.h`. */
const blockedKinds = ['connection', 'lookup', 'write'] as const;

function decodeDiagnosis(events: readonly ResponseEvent[]): ProcessDiagnosis {
  const list = (index: number): readonly string[] =>
    events.flatMap(({ kind, number, bytes }) =>
      kind === eventKinds.diagnosis && number === index ? bytes.toString() : [],
    );
  const threads = list(3)
    .map((text) => text.split('\n'))
    .map(([wait = '', name = '']) => ({ name, wait }));
  return { declinedCalls: list(0), hiddenPaths: list(1), missingPaths: list(2), threads, pids: list(4).map(Number) };
}

/** The event number with which the supervisor reports a program that never waits (`UNSUPPORTED_SPIN` in base.h). */
const spinCode = 1;

function decodeEnd({ kind, number, bytes }: ResponseEvent): ProgramEnd {
  switch (kind) {
    case eventKinds.exit:
      return { kind: 'exit', code: number, signal: null };
    case eventKinds.signal: {
      const name = Object.entries(constants.signals).find(([, value]) => value === number)?.[0];
      return { kind: 'exit', code: null, signal: name ?? `signal ${number}` };
    }
    case eventKinds.execError:
      return { kind: 'exec', code: getSystemErrorName(-number) };
    case eventKinds.flood:
      return { kind: number === standardStreams.stdin ? 'unread' : 'flood' };
    default:
      return { kind: 'unsupported', reason: bytes.toString(), ...(number === spinCode && { spins: true }) };
  }
}
