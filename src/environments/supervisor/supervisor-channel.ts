/** The synchronous connection to a supervisor. `native/base/channel.c` describes the wire format. */
import { spawnSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { SupervisorUnavailable } from './supervisor-build.ts';

/** The kinds of events, numbered as `EventKind` in `native/base/base.h`. */
export const eventKinds = {
  data: 0,
  argument: 1,
  variable: 2,
  directory: 3,
  start: 4,
  exit: 5,
  signal: 6,
  execError: 7,
  flood: 8,
  unsupported: 9,
  network: 10,
  listen: 11,
  connect: 12,
  connected: 13,
  accept: 14,
  shutdown: 15,
  close: 16,
  reset: 17,
  executed: 18,
  disk: 19,
  inodes: 20,
  refused: 21,
  root: 22,
  mount: 23,
  user: 24,
  options: 25,
  window: 26,
  datagram: 27,
  unreachable: 28,
  diagnosis: 29,
  debug: 31,
  stalls: 32,
  assertions: 33,
  blocked: 34,
} as const;

/** The kinds of mounts in an image, numbered as `MountKind` in `native/isolation/isolation.h`. */
export const mountKinds = { disk: 0, writable: 1, readOnly: 2, memory: 3, shared: 4, sharedReadOnly: 5 } as const;

/** The numbers of the standard streams. Higher numbers are sockets. */
export const standardStreams = { stdin: 0, stdout: 1, stderr: 2 } as const;

interface SupervisorEvent {
  readonly kind: number;
  /** The number of a stream, an exit code, a signal or an error, depending on the kind. */
  readonly number: number;
}

export interface RequestEvent extends SupervisorEvent {
  readonly data: string | Buffer;
}

export interface ResponseEvent extends SupervisorEvent {
  /** The event's payload. It is valid only until the next exchange on any channel. */
  readonly bytes: Buffer;
}

interface Request {
  readonly monotonic: number;
  readonly wall: number;
  readonly events: readonly RequestEvent[];
  /** Without it, the supervisor asks no questions about the disk before its response. */
  readonly answer?: Answerer | undefined;
  /** Answers the questions that follow a `debug` event. */
  readonly debug?: Answerer | undefined;
  /** Answers the questions that follow a `stalls` event. */
  readonly stall?: Answerer | undefined;
}

/** Answers a question of the supervisor in the middle of a step. It must not use any channel. */
export type Answerer = (question: Buffer) => { readonly result: number; readonly halts: boolean };

interface Response {
  /** The next deadline on the monotonic clock, or -1. */
  readonly next: number;
  readonly events: readonly ResponseEvent[];
}

const requestHeaderBytes = 24;
const responseHeaderBytes = 16;
const eventHeaderBytes = 12;
/** The value of `next` in a response that ends with a question. */
const asking = -2;
/** The field of a request that answers each `QuestionKind` of `native/base/base.h`. */
const answerers = ['answer', 'debug', 'stall'] as const;

/** A shared buffer for every message that fits in it, which avoids an allocation per step. */
const scratch = Buffer.allocUnsafeSlow(2 ** 16);

/**
 * A connection that consists of two blocking pipes. The process at the other end exits when the pipes are closed, which
 * also happens if this thread is terminated.
 */
export class Channel {
  readonly #requests: number;
  readonly #responses: number;

  /** Opens the pipes that a process has offered as "PID REQUEST_FD RESPONSE_FD". */
  constructor(offer: string) {
    const [pid, requests, responses] = offer.split(' ');
    this.#requests = openSync(`/proc/${pid}/fd/${requests}`, constants.O_WRONLY);
    this.#responses = openSync(`/proc/${pid}/fd/${responses}`, constants.O_RDONLY);
    writeSync(this.#requests, '\n');
  }

  /** Sends a request and waits for the response. Returns null if the process at the other end has exited. */
  exchange(request: Request): Response | null {
    let response = this.#exchange(request);
    if (response?.next !== asking) return response;
    const earlier: ResponseEvent[] = [];
    while (response?.next === asking) {
      const question = response.events.at(-1) as ResponseEvent;
      const answer = request[answerers[question.number] ?? 'answer'];
      if (answer === undefined) break;
      for (const event of response.events.slice(0, -1)) earlier.push({ ...event, bytes: Buffer.from(event.bytes) });
      const { result, halts } = answer(question.bytes);
      response = this.#exchange({ monotonic: result, wall: Number(halts), events: [] });
    }
    return response && { next: response.next, events: [...earlier, ...response.events] };
  }

  #exchange(request: Request): Response | null {
    const message = encode(request);
    try {
      for (let sent = 0; sent < message.length;) sent += writeSync(this.#requests, message, sent);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EPIPE') return null;
      throw error;
    }
    const response = this.#receive();
    return response === null ? null : decode(response);
  }

  /** Closes the pipes, and waits until the process at the other end has cleaned up. */
  close(): void {
    closeSync(this.#requests);
    while (this.#read(scratch, 0) > 0);
    closeSync(this.#responses);
  }

  #receive(): Buffer | null {
    let message = scratch;
    let length = responseHeaderBytes;
    for (let received = 0; received < length;) {
      const count = this.#read(message, received);
      if (count === 0) return null;
      received += count;
      if (received >= responseHeaderBytes) length = responseHeaderBytes + message.readUInt32LE(8);
      if (length > message.length) message = Buffer.concat([message], length);
    }
    return message.subarray(0, length);
  }

  #read(buffer: Buffer, offset: number): number {
    for (;;) {
      try {
        return readSync(this.#responses, buffer, offset, buffer.length - offset, null);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error;
      }
    }
  }
}

function encode({ monotonic, wall, events, answer }: Request): Buffer {
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  const bound = events.reduce((sum, { data }) => sum + eventHeaderBytes + 3 * data.length, requestHeaderBytes);
  const message = bound <= scratch.length ? scratch : Buffer.allocUnsafe(bound);
  let end = requestHeaderBytes;
  for (const { kind, number, data } of events) {
    const length =
      typeof data === 'string'
        ? message.write(data, end + eventHeaderBytes)
        : data.copy(message, end + eventHeaderBytes);
    message.writeUInt32LE(kind, end);
    message.writeUInt32LE(number, end + 4);
    message.writeUInt32LE(length, end + 8);
    end += eventHeaderBytes + length;
  }
  message.writeDoubleLE(monotonic, 0);
  message.writeDoubleLE(wall, 8);
  message.writeUInt32LE(end - requestHeaderBytes, 16);
  message.writeUInt32LE(Number(answer !== undefined), 20);
  return message.subarray(0, end);
}

function decode(message: Buffer): Response {
  const events: ResponseEvent[] = [];
  for (let start = responseHeaderBytes; start < message.length;) {
    const end = start + eventHeaderBytes + message.readUInt32LE(start + 8);
    const bytes = message.subarray(start + eventHeaderBytes, end);
    events.push({ kind: message.readUInt32LE(start), number: message.readUInt32LE(start + 4), bytes });
    start = end;
  }
  return { next: message.readDoubleLE(0), events };
}

/**
 * A process that forks supervisors and reaps them. Node does not do this itself, for two reasons: forking Node is slow,
 * and Node reaps its children only in the event loop, which does not run during a simulation.
 */
export class Launcher {
  /** The reason why runs may not be deterministic on this machine, or null. */
  readonly limitation: string | null;
  readonly pid: number;
  readonly #channel: Channel;

  /** Starts the process. Throws an UnsupportedError if this machine does not let it trace programs. */
  constructor(executable: string) {
    const { error, status, stdout } = spawnSync(executable, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
    if (error !== undefined)
      throw new SupervisorUnavailable(
        `${executable} could not be started (${(error as NodeJS.ErrnoException).code})`,
        'Set XDG_CACHE_HOME to a folder that allows executables',
      );
    if (status !== 0) throw new SupervisorUnavailable(stdout.trim() || 'the supervisor failed to start');
    const [offer = '', limitation = ''] = stdout.split('\n');
    this.#channel = new Channel(offer);
    this.pid = Number.parseInt(offer);
    this.limitation = limitation === '' ? null : limitation;
  }

  /** Forks a supervisor. Returns null if the launcher has exited or cannot fork. */
  launch(): Channel | null {
    const offer = this.#channel.exchange({ monotonic: 0, wall: 0, events: [] })?.events[0];
    return offer === undefined ? null : new Channel(offer.bytes.toString());
  }
}
