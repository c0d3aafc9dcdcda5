/** Runs a program on virtual time, under the supervisor in `supervisor/`. */
import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import { getSystemErrorName } from 'node:util';
import { UnsupportedError } from '../../core/errors.ts';
import { type Now, instant } from '../../core/time.ts';
import {
  type ProgramEnd,
  type ProgramLaunch,
  type ProgramOutput,
  type ProgramProcess,
  maxOutputBytes,
} from './program-process.ts';
import { supervisedEnvironment } from './supervised-environment.ts';
import { buildSupervisor } from './supervisor-build.ts';
import { type Channel, Launcher, type Request, type Response, eventKinds } from './supervisor-channel.ts';

interface Seeds {
  /** A 32-bit seed for the program's random bytes and for the schedule of its threads. */
  readonly random: number;
  /** A number from 0 to 9999. Different numbers give different process ids. */
  readonly pid: number;
}

interface Limits {
  /** The CPU time that a thread may use between two system calls. The program may use twice that without waiting. */
  readonly cpuLimitMs: number;
  /** The resident memory of each process. */
  readonly memoryLimitMib: number;
}

const defaultLimits: Limits = { cpuLimitMs: 5000, memoryLimitMib: 2048 };

const streams = { stdin: 0, stdout: 1, stderr: 2 } as const;

/** The launcher of this thread. It exits when the thread ends. */
let launcher: Launcher | undefined;

const ownLauncher = (): Launcher => (launcher ??= new Launcher(buildSupervisor()));

/** Throws an UnsupportedError that names the cause if programs cannot run on virtual time on this machine. */
export function requireSupervisor(): void {
  ownLauncher();
}

/** Describes whether programs can run on virtual time on this machine. */
export function describeSupervisor(): string {
  try {
    const { limitation } = ownLauncher();
    const caveat = limitation === null ? '' : `, but a seed may not repeat, because ${limitation}`;
    return `Programs (--bin) can run on virtual time${caveat}.`;
  } catch (error) {
    if (error instanceof UnsupportedError) return error.message;
    throw error;
  }
}

/** Prepares a program to run on virtual time. It starts in the first step. */
export const startSupervised = (launch: ProgramLaunch, seeds: Seeds): ProgramProcess =>
  new SupervisedProcess(ownLauncher(), launch, { ...seeds, ...defaultLimits });

export class SupervisedProcess implements ProgramProcess {
  readonly #stdout = new StringDecoder();
  readonly #stderr = new StringDecoder();
  #channel: Channel | null;
  /** The events that start the program, until the first step has sent them. */
  #startEvents: Request['events'];
  #end: ProgramEnd | null = null;

  constructor(from: Launcher, launch: ProgramLaunch, settings: Seeds & Limits) {
    const { random, pid, cpuLimitMs, memoryLimitMib } = settings;
    this.#startEvents = [
      ...[launch.path, ...launch.args].map((text) => event(eventKinds.argument, text)),
      ...supervisedEnvironment(launch, process.env).map((text) => event(eventKinds.variable, text)),
      event(eventKinds.directory, launch.directory),
      event(eventKinds.start, `${random >>> 0} ${pid} ${cpuLimitMs} ${memoryLimitMib} ${maxOutputBytes}`),
    ];
    this.#channel = from.launch();
    if (this.#channel === null) this.#end = { kind: 'unsupported', reason: 'its supervisor could not be started' };
  }

  step({ monotonic, wall }: Now, input: string): ProgramOutput {
    if (this.#channel === null) return { stdout: '', stderr: '', next: null, end: this.#end };
    const events =
      input === ''
        ? this.#startEvents
        : [...this.#startEvents, { kind: eventKinds.data, number: streams.stdin, text: input }];
    this.#startEvents = [];
    const response = this.#channel.exchange({ monotonic, wall, events });
    if (response === null) this.#end = { kind: 'unsupported', reason: 'its supervisor ended unexpectedly' };

    let stdout = '';
    let stderr = '';
    for (const received of response?.events ?? []) {
      if (received.kind !== eventKinds.data) this.#end = decodeEnd(received);
      else if (received.number === streams.stdout) stdout += this.#stdout.write(received.bytes);
      else stderr += this.#stderr.write(received.bytes);
    }
    if (this.#end !== null) this.stop();
    const next = response === null || response.next < 0 ? null : instant(response.next);
    return { stdout, stderr, next, end: this.#end };
  }

  stop(): void {
    this.#channel?.close();
    this.#channel = null;
    this.#end ??= { kind: 'exit', code: null, signal: 'SIGKILL' };
  }
}

const event = (kind: number, text: string): Request['events'][number] => ({ kind, number: 0, text });

function decodeEnd({ kind, number, bytes }: Response['events'][number]): ProgramEnd {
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
      return { kind: 'flood' };
    default:
      return { kind: 'unsupported', reason: bytes.toString() };
  }
}
