/**
 * The clients of a simulated store. They run in one supervised Node process (`client-host.ts`), because inside harness
 * a client library could bypass fake timers and sockets. The same process also builds the commands of the nodes. Even a
 * definition that generates a password or reads the clock is therefore deterministic, and its nodes and clients see the
 * same values.
 */
import type { Observation } from '../../../core/observed/observations.ts';
import { StringDecoder } from 'node:string_decoder';
import { UnsupportedError, UsageError } from '../../../core/errors.ts';
import {
  type Cancel,
  type Duration,
  type Instant,
  inMilliseconds,
  instant,
  since,
  nanoseconds,
  seconds,
} from '../../../core/time.ts';
import type { NodeLaunch } from '../../../protocol/store-node.ts';
import { type ClientId, encodeFrame, withField } from '../../../protocol/wire.ts';
import { quoteErrors } from '../../program-error.ts';
import { ProgramLog } from '../program/program-log.ts';
import type { ProgramEnd, ProgramLaunch } from '../../program-process.ts';
import { type Supervisor, supervise } from '../../supervisor/supervised-process.ts';
import { type RequestEvent, eventKinds, standardStreams } from '../../supervisor/supervisor-channel.ts';
import type { StreamHost } from './host-links.ts';
import type { Sockets, Streams } from './streams.ts';
import type { MessageObserver } from '../runtime/message-observer.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { ClientConnection, ClientReceiver } from '../../environment.ts';
import { bundledPath } from '../../os/compiled-path.ts';
import { compiledModules } from '../../../core/compiled-modules.ts';
import { blockLimitsMs, blockingError } from '../../stores/blocking-client.ts';
import { isControlClient } from '../../stores/control.ts';
import {
  type HostAnswer,
  type HostMessage,
  type HostOutcome,
  type HostRequest,
  type HostSettings,
  type LaunchRequest,
  messageMarker,
} from './client-host.ts';

export interface StoreClientsOptions {
  readonly host: StreamHost;
  readonly streams: Streams;
  readonly timeline: Timeline;
  readonly messages: MessageObserver | undefined;
  readonly seed: number;
  /** An empty folder. */
  readonly directory: string;
  /** Receives the lines that the clients print. */
  readonly log: ((line: string) => void) | undefined;
  readonly onOperations: (operations: readonly string[]) => void;
  readonly onRefusal: (call: string) => void;
  readonly onBlocked: ProgramLaunch['onBlocked'];
  /** Called if the process ends, with a whole sentence. */
  readonly onFailure: (failure: Observation) => void;
}

/**
 * The Node.js flags of the client process. They disable background work, so that the process's timers depend only on
 * its clients. They disable the optimizing compiler, because the process is too short-lived for it to pay off. They
 * make the heap so large that only `serveClients` starts a garbage collection.
 */
const nodeFlags = [
  '--single-threaded',
  '--no-memory-reducer',
  '--no-opt',
  '--expose-gc',
  '--min-semi-space-size=128',
  '--max-semi-space-size=128',
  '--initial-old-space-size=512',
];

/** The timeout for loading or calling the store's definition, measured on the client process's own clock. */
const maxAnswerTime = seconds(60);

/** The time within which the client process answers a request that runs no code of the definition, unless it is blocked. */
const maxIdleAnswerTime = seconds(1);

const isProxyVariable = (name: string): boolean => /_proxy$/i.test(name);

interface Caller {
  readonly receiver: ClientReceiver;
  /** Maps the id of each pending request to the node it was sent to. A client may call several nodes at once. */
  readonly nodes: Map<number, string>;
  endCall: () => void;
}

export class StoreClients {
  readonly #options: StoreClientsOptions;
  readonly #supervisor: Supervisor;
  readonly #sockets: Sockets;
  readonly #receivers = new Map<ClientId, Caller>();
  readonly #decoders = [new StringDecoder(), new StringDecoder()] as const;
  readonly #log = new ProgramLog();
  #inbox: RequestEvent[] = [];
  #partial = '';
  #answer: HostAnswer | null = null;
  #mistake: UsageError | null = null;
  /** Why the process has ended, or null while it runs. */
  #failure: string | null = null;
  /** Whether the supervisor has stopped the process, because it computed without end. */
  #hasSpun = false;
  /** When the process last sent a message. */
  #heardAt: Instant = instant(0);
  /** The process's monotonic time at time 0 of the timeline. */
  #origin = 0;
  /** The time of the next step, on the process's monotonic clock. */
  #next: number | null = null;
  #cancelStep: Cancel = () => {};

  constructor(options: StoreClientsOptions) {
    const { host, streams, seed, directory, onRefusal, onBlocked } = options;
    this.#options = options;
    this.#sockets = streams.attach(host, (event) => this.#send(event));
    const launch = {
      path: process.execPath,
      args: [...nodeFlags, bundledPath('store-client')],
      directory,
      hasFreeClock: true,
      onRefusal,
      onBlocked,
    };
    const network = { kind: eventKinds.network, number: 0, data: streams.settings(host) };
    this.#supervisor = supervise(launch, { random: seed, pid: 0 }, [network]);
  }

  /** The first client error that the user must fix, or null. */
  get mistake(): UsageError | null {
    return this.#mistake;
  }

  /**
   * Loads the store's definition. Loading takes no virtual time, so that the run does not depend on which files are
   * loaded.
   */
  load(settings: Omit<HostSettings, 'seed' | 'directory' | 'variables' | 'modules'>): void {
    const variables = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isProxyVariable(name)));
    const modules = [...compiledModules];
    this.#require({
      kind: 'load',
      settings: { ...settings, seed: this.#options.seed, directory: process.cwd(), variables, modules },
    });
    this.#origin = maxAnswerTime;
    this.#schedule();
  }

  /** Returns the command of an incarnation. */
  launch(request: LaunchRequest): NodeLaunch {
    return (this.#require({ kind: 'launch', ...request }) as HostAnswer & { kind: 'launched' }).launch;
  }

  connect(client: ClientId, receiver: ClientReceiver): ClientConnection {
    const entry: Caller = { receiver, nodes: new Map(), endCall: () => {} };
    this.#receivers.set(client, entry);
    return {
      request: (attempt, node, body) => {
        entry.nodes.set(attempt, node);
        const { streams, host } = this.#options;
        entry.endCall();
        entry.endCall = streams.causes.start(
          host,
          isControlClient(client) ? { kind: 'health-check' } : { kind: 'call', f: body.type },
        );
        this.#observe(client, client, node, withField(body, { msg_id: attempt }));
        this.#write({ kind: 'request', client, attempt, node, body });
      },
      close: () => {
        if (this.#receivers.get(client) !== entry) return;
        entry.endCall();
        this.#receivers.delete(client);
        this.#write({ kind: 'close', client });
      },
    };
  }

  /**
   * Must be called only when the run or its start has ended, because it lets the process run.
   * @throws BlockedError if the clients have blocked their event loop for `limitMs` of virtual time.
   */
  requireUnblocked(limitMs: number = blockLimitsMs.run): void {
    if (this.#failure !== null && !this.#hasSpun) return;
    const silentMs = inMilliseconds(since(this.#heardAt, this.#options.timeline.now()));
    const answer = this.#ask({ kind: 'measure' }, maxIdleAnswerTime);
    if (this.#hasSpun || (answer?.kind === 'measured' ? answer.blockedMs : silentMs) >= limitMs)
      throw blockingError(limitMs);
  }

  stop(): void {
    this.#supervisor.stop();
  }

  /**
   * Sends a request, and runs the process until it answers. If the answer takes virtual time, the process's clock gets
   * ahead of the timeline.
   */
  #ask(request: HostRequest, within: Duration): HostAnswer | null {
    const deadline = this.#origin + within;
    this.#answer = null;
    this.#write(request);
    this.#step();
    while (this.#answer === null && this.#next !== null && this.#next - this.#options.timeline.now() < deadline) {
      this.#origin = Math.max(this.#origin, this.#next - this.#options.timeline.now());
      this.#step();
    }
    return this.#answer;
  }

  #require(request: HostRequest): HostAnswer {
    const answer = this.#ask(request, maxAnswerTime);
    if (answer?.kind === 'failed') throw new UsageError(answer.error);
    if (answer !== null) return answer;
    throw new UnsupportedError(
      this.#failure ?? "The store's definition did not finish loading. In simulation, it cannot use the real network.",
    );
  }

  #write(request: HostRequest): void {
    this.#send({ kind: eventKinds.data, number: standardStreams.stdin, data: `${JSON.stringify(request)}\n` });
  }

  #send(event: RequestEvent): void {
    if (this.#inbox.push(event) === 1) this.#schedule();
  }

  #schedule(): void {
    const { timeline } = this.#options;
    this.#cancelStep();
    const due = this.#inbox.length > 0 ? 0 : this.#next === null ? null : this.#next - this.#origin - timeline.now();
    if (due !== null) this.#cancelStep = timeline.after(nanoseconds(due), () => this.#step());
  }

  #step(): void {
    const now = this.#options.timeline.now();
    const inbox = this.#inbox;
    this.#inbox = [];
    const { events, next, end } = this.#supervisor.step({ monotonic: instant(now + this.#origin), wall: now }, inbox);
    this.#next = next;
    for (const event of events) {
      if (event.kind === eventKinds.executed) continue;
      if (event.number > standardStreams.stderr) this.#sockets.handle(event);
      else if (event.number === standardStreams.stdout) this.#readLines(this.#decoders[0].write(event.bytes));
      else this.#log.add(this.#decoders[1].write(event.bytes), this.#options.log);
    }
    if (end === null) return this.#schedule();
    if (this.#failure === null) {
      this.#hasSpun = end.kind === 'unsupported' && end.spins === true;
      this.#failure = explainClientEnd(end, this.#log.tail);
      this.#options.onFailure({ kind: 'environment-error', message: this.#failure });
    }
  }

  #readLines(text: string): void {
    const lines = (this.#partial + text).split('\n');
    this.#partial = lines.pop() ?? '';
    for (const line of lines) {
      const marker = line.lastIndexOf(`${messageMarker}{"kind":`);
      if (marker !== 0) this.#log.add(`${marker < 0 ? line : line.slice(0, marker)}\n`, this.#options.log);
      if (marker >= 0) this.#handle(JSON.parse(line.slice(marker + 1)) as HostMessage);
    }
  }

  #handle(message: HostMessage): void {
    this.#heardAt = this.#options.timeline.now();
    if (message.kind === 'mistake') this.#mistake ??= new UsageError(message.error);
    else if (message.kind === 'operations') this.#options.onOperations(message.operations);
    else if ('client' in message) this.#options.timeline.after(nanoseconds(0), () => this.#deliver(message));
    else this.#answer = message;
  }

  #deliver(outcome: HostOutcome): void {
    const { client, attempt } = outcome;
    const entry = this.#receivers.get(client);
    if (entry === undefined) return;
    entry.endCall();
    const asked = entry.nodes.get(attempt) ?? '';
    entry.nodes.delete(attempt);
    // Leave out the fields that were added to the status later, so that the traces of stored runs stay the same.
    const text = JSON.stringify(outcome).replace(/,"memberId":"[^"]*"|,"unasked":true/, '');
    this.#options.timeline.trace(client, outcome.kind, text);
    if (outcome.kind === 'undeliverable') return entry.receiver.undeliverable(attempt, outcome.when, outcome.why);
    const from = (outcome.body['answered_by'] as string | undefined) ?? asked;
    this.#observe(client, from, client, withField(outcome.body, { in_reply_to: attempt }));
    entry.receiver.reply(attempt, outcome.body);
  }

  /**
   * Reports a request or a reply of a workload's client to the message observer. The client's TCP segments are not
   * reported, because their content is opaque.
   */
  #observe(client: ClientId, from: string, to: string, body: { readonly type: string }): void {
    if (!isControlClient(client)) this.#options.messages?.sent(from, to, encodeFrame(from, to, body)).handled();
  }
}

function explainClientEnd(end: ProgramEnd, stderr: string): string {
  const reason = end.kind === 'unsupported' ? end.reason : 'their process ended';
  return `The simulation cannot run the store's clients, because ${reason}. Test the store on real time, without --env sim.${quoteErrors(stderr)}`;
}
