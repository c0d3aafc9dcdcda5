/**
 * Presents a node program as a state machine. Each step writes the step's input to the program, and turns the program's
 * output lines into messages. The machine's one timer wakes the program.
 */
import type { Observation } from '../../../core/observed/observations.ts';
import { formatCount } from '../../../core/format.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { type Duration, type Instant, type Now, inSeconds, instant, nanoseconds, seconds } from '../../../core/time.ts';
import {
  type Envelope,
  type JsonObject,
  formatLine,
  fromNetwork,
  isClient,
  parseLine,
  toNetwork,
} from '../../../protocol/maelstrom/envelope.ts';
import { type OpenRequests, findReplyMistake } from '../../../protocol/maelstrom/open-requests.ts';
import { readRaftMessage } from '../../../protocol/maelstrom/raft-message.ts';
import type { RaftRules } from '../../../protocol/maelstrom/raft-rules.ts';
import { RoleInference } from '../../../protocol/maelstrom/roles.ts';
import { isService, serviceNames } from '../../../protocol/maelstrom/services.ts';
import { type TopologyName, buildTopology } from '../../../protocol/maelstrom/topologies.ts';
import type { Effects, Input, Machine, NodeContext, ProtocolTypes } from '../../../protocol/protocol.ts';
import type { MessageCounters, RequestBody } from '../../../protocol/wire.ts';
import { quoteLine } from '../../crash-excerpt.ts';
import { maxFrameBytes } from '../../lines.ts';
import { ProgramError, explainEnd, quoteErrors } from '../../program-error.ts';
import type { ProgramLog } from './program-log.ts';
import type { ProgramProcess } from '../../program-process.ts';

export interface ProgramNodeOptions {
  readonly process: ProgramProcess;
  readonly stderr: ProgramLog;
  readonly requests: OpenRequests;
  readonly rules: RaftRules;
  /** Shared by all nodes and incarnations. */
  readonly counters: MessageCounters;
  readonly onLine?: ((stream: 'stdin' | 'stdout' | 'stderr', text: string) => void) | undefined;
  readonly hasTopology: boolean;
  /** Whether the cluster's start still waits for this node, although a fault has restarted it. */
  readonly isAwaited?: boolean;
  /** Default: `init` arrives at once. */
  readonly maxInitDelay?: Duration | undefined;
  /** Called once the program has answered `init` and `topology`. */
  readonly onReady: () => void;
}

/** The timer that lets the program run. On real time, it is fired when the program has written something. */
export const wakeTimer = 'wake';

/**
 * The client id that sends `init` and `topology`. The number is so high that it cannot collide with a client of the
 * workload.
 */
export const setupClient = 'c1000000000';
/**
 * The time that a node has to answer its setup requests. Maelstrom allows 10 s. Large clusters get a second per node
 * instead, because all nodes start at once.
 */
const setupTimeout = (nodeCount: number): Duration => seconds(Math.max(10, nodeCount));

/** The start of a line that Antithesis's SDK for Python prints on standard output when it is imported. */
const sdkNotice = 'Assertion output will be sent to: ';

const maxMessagesPerSecond = 100_000;
/**
 * The maximum offset that is added to a node's clock. Programs seed their random generators and ids from the clock, so
 * no two nodes may read exactly the same time.
 */
export const maxClockOffset = 1_000_000;

export class ProgramNode implements Machine<ProtocolTypes> {
  readonly #context: NodeContext;
  readonly #options: ProgramNodeOptions;
  readonly #roles: RoleInference;
  readonly #clockOffset: number;
  /** The setup requests that the program has not answered yet. Only the first of them has been sent to the program. */
  readonly #setup: RequestBody[];
  /** Client requests that arrived during the setup, held back until the setup is complete. */
  #held = '';
  /**
   * Messages from nodes that started faster, held back until the program sends its first message. A program that
   * handles messages concurrently would otherwise answer them before it knows its own id. Null once the messages have
   * been released.
   */
  #early: string | null = '';
  #input = '';
  #lines = 0;
  /** The incomplete last line of standard output. */
  #partial = '';
  #wakeAt: Instant | null = null;
  /** Whether the program has written a line since it received its first client request. Null before that request. */
  #hasReacted: boolean | null = null;
  #rate = { since: -Infinity, messages: 0 };

  constructor(now: Now, context: NodeContext, effects: Effects<ProtocolTypes>, options: ProgramNodeOptions) {
    const { self, nodes, life, random } = context;
    this.#context = context;
    this.#options = options;
    this.#roles = new RoleInference(options.rules.isRaft);
    options.rules.started(self);
    this.#clockOffset = random.below(maxClockOffset);
    this.#setup = [{ type: 'init', msg_id: 1, node_id: self, node_ids: nodes }];
    if (options.hasTopology) {
      const topology = buildTopology(context.options.values['topology'] as TopologyName, nodes);
      this.#setup.push({ type: 'topology', msg_id: 2, topology });
    }
    const { maxInitDelay = 0 } = options;
    if (life === 1 && maxInitDelay > 0) effects.setTimer('init', nanoseconds(Math.ceil(maxInitDelay * random.unit())));
    else this.#startSetup(effects);
    this.#run(now, effects);
  }

  #startSetup(effects: Effects<ProtocolTypes>): void {
    const { nodes, life } = this.#context;
    // Only the first start has a setup timeout. After a restart, a fault may keep the node from answering in time.
    if (life === 1 || this.#options.isAwaited === true) effects.setTimer('setup', setupTimeout(nodes.length));
    // Release the held messages from other nodes after half the timeout, because a program may wait for a peer before
    // it answers `init`.
    effects.setTimer('early', nanoseconds(setupTimeout(nodes.length) / 2));
    this.#continueSetup(effects);
  }

  step(now: Now, input: Input<ProtocolTypes>, effects: Effects<ProtocolTypes>): void {
    const dest = this.#context.self;
    if (input.kind === 'message') {
      const envelope = fromNetwork(input.from, dest, input.message as RequestBody);
      if (!isService(input.from) && input.from !== dest) this.#observe('received', input.from, envelope.body);
      if (this.#early === null) this.#input += this.#format(envelope);
      else this.#early += this.#format(envelope);
    } else if (input.kind === 'request') {
      this.#hasReacted ??= false;
      this.#options.requests.open(input.client, input.body);
      this.#options.counters.clientMessages++;
      const line = this.#format({ src: input.client, dest, body: input.body });
      if (this.#setup.length > 0) this.#held += line;
      else this.#input += line;
    } else if (input.kind === 'timer' && input.timer === 'setup') throw this.#explainSilence();
    else if (input.kind === 'timer' && input.timer === 'early') this.#releaseEarly(effects);
    else if (input.kind === 'timer' && input.timer === 'init') this.#startSetup(effects);
    else this.#wakeAt = null;
    this.#run(now, effects);
  }

  inspect(): Inspection {
    return this.#roles.inspection;
  }

  /** Always returns null, because a program offers no access to its state. */
  peek(): null {
    return null;
  }

  /** If the program has received requests but sent nothing, returns the likely cause. Otherwise returns null. */
  findIgnoredRequests(): Observation | null {
    if (this.#hasReacted !== false || this.#setup.length > 0) return null;
    const node = this.#context.self;
    const isFlooding = this.#options.stderr.isFull;
    return { kind: 'ignored-requests', node, partialLine: quoteLine(this.#partial), isFlooding };
  }

  #format(envelope: Envelope): string {
    const line = formatLine(this.#lines++, envelope);
    this.#options.onLine?.('stdin', line.trimEnd());
    return line;
  }

  /**
   * Runs the program until it has received all pending input. That may take several steps, because a reply to a setup
   * request releases further input.
   */
  #run(now: Now, effects: Effects<ProtocolTypes>): void {
    const clocks = { wall: instant(now.wall + this.#clockOffset), monotonic: now.monotonic };
    do {
      const input = this.#input;
      this.#input = '';
      const { stdout, stderr, next, end } = this.#options.process.step(clocks, input);
      if (stderr !== '') this.#readErrors(stderr, effects);
      if (stdout !== '') this.#readOutput(stdout, now.monotonic, effects);
      if (end !== null) throw explainEnd(this.#context.self, end, this.#options.stderr.tail);
      if (next === this.#wakeAt) continue;
      this.#wakeAt = next;
      if (next === null) effects.clearTimer(wakeTimer);
      else effects.setTimer(wakeTimer, nanoseconds(Math.max(1, next - now.monotonic)));
    } while (this.#input !== '');
  }

  #releaseEarly(effects: Effects<ProtocolTypes>): void {
    if (this.#early === null) return;
    effects.clearTimer('early');
    this.#input += this.#early;
    this.#early = null;
  }

  #readErrors(text: string, effects: Effects<ProtocolTypes>): void {
    const log = effects.log && ((line: string) => effects.log?.(line));
    this.#options.stderr.add(text, log, (line) => this.#options.onLine?.('stderr', line));
  }

  #readOutput(text: string, now: Instant, effects: Effects<ProtocolTypes>): void {
    // A flood of output may have millions of lines. Split off only enough lines to exceed the rate limit, since
    // exceeding it stops the program anyway.
    const lines = text.split('\n', maxMessagesPerSecond + 2);
    lines[0] = this.#partial + lines[0];
    this.#partial = lines.pop() ?? '';
    if (now - this.#rate.since >= seconds(1)) this.#rate = { since: now, messages: 0 };
    for (const line of lines) {
      const mistake =
        ++this.#rate.messages > maxMessagesPerSecond
          ? `wrote more than ${formatCount(maxMessagesPerSecond)} lines within a second and was stopped; look for a loop that sends without waiting`
          : this.#handleLine(line, effects);
      if (mistake !== null) throw this.#mistake(mistake, line);
    }
    if (this.#partial.length > maxFrameBytes)
      throw this.#mistake(`wrote a line of more than ${maxFrameBytes / 2 ** 20} MiB and was stopped`, this.#partial);
  }

  /**
   * Handles a line of output. Returns null if the line is valid. Otherwise returns an error message, worded to follow
   * the node's name.
   */
  #handleLine(line: string, effects: Effects<ProtocolTypes>): string | null {
    if (line.trim() === '') return null;
    this.#options.onLine?.('stdout', line);
    if (line.startsWith(sdkNotice)) return null;
    const envelope = parseLine(line);
    if (typeof envelope === 'string') return envelope;
    this.#releaseEarly(effects);
    const { src, dest, body } = envelope;
    const { self, nodes } = this.#context;
    this.#options.counters[isClient(dest) ? 'clientMessages' : 'serverMessages']++;
    if (dest === setupClient) return this.#handleSetupReply(body, effects);
    if (this.#hasReacted === false) this.#hasReacted = true;
    if (isClient(dest)) {
      const isAnswer = this.#options.requests.answer(dest, body);
      if (typeof isAnswer === 'string') return isAnswer;
      if (isAnswer) effects.send(dest as NodeId, toNetwork({ src: self, dest, body }, self));
      return null;
    }
    if (!this.#isServer(dest))
      return `sent a message to "${quoteLine(dest)}", which does not exist; the nodes are ${nodes.join(', ')} and the services are ${serviceNames.join(', ')}`;
    if (!this.#isServer(src) && !isClient(src))
      return `sent a message with the "src" "${quoteLine(src)}"; use the "node_id" from the init message`;
    if (!isService(dest)) this.#observe('sent', dest, body);
    effects.send(dest as NodeId, toNetwork(envelope, self));
    return null;
  }

  #observe(event: 'sent' | 'received', peer: string, body: JsonObject): void {
    const message = readRaftMessage(body, this.#context.options);
    if (message === null) return;
    this.#roles[event](message);
    this.#options.rules[event](this.#context.self, peer, message);
  }

  #isServer(name: string): boolean {
    return this.#context.nodes.includes(name as NodeId) || isService(name);
  }

  #handleSetupReply(reply: JsonObject, effects: Effects<ProtocolTypes>): string | null {
    const [request] = this.#setup;
    if (request === undefined) return null;
    const mistake = findReplyMistake(request, reply);
    if (mistake !== null) return mistake;
    if (reply['in_reply_to'] !== request['msg_id']) return null;
    if (reply['type'] === 'error')
      return `answered ${request.type} with an error; check that --workload matches the program`;
    this.#setup.shift();
    this.#continueSetup(effects);
    return null;
  }

  #continueSetup(effects: Effects<ProtocolTypes>): void {
    const [body] = this.#setup;
    if (body !== undefined) {
      this.#options.counters.clientMessages++;
      this.#input += this.#format({ src: setupClient, dest: this.#context.self, body });
      return;
    }
    effects.clearTimer('setup');
    this.#input += this.#held;
    this.#held = '';
    this.#options.onReady();
  }

  #mistake(sentence: string, line: string): ProgramError {
    return new ProgramError('protocol', `${this.#context.self} ${sentence}.\nThe line was: ${quoteLine(line)}`);
  }

  #explainSilence(): ProgramError {
    const { self, nodes } = this.#context;
    const type = this.#setup[0]?.type ?? 'init';
    const silence = `did not answer ${type} within ${inSeconds(setupTimeout(nodes.length))} s`;
    if (this.#partial !== '') return this.#mistake(`${silence}; end each message with a newline`, this.#partial);
    const advice = `reply to its "src" with ${type}_ok, and flush standard output after each message (in Python, print with flush=True)`;
    return new ProgramError('protocol', `${self} ${silence}; ${advice}.${quoteErrors(this.#options.stderr.tail)}`);
  }
}
