/**
 * Presents one incarnation of a supervised server as a state machine. The machine receives no messages. Instead, socket
 * and disk events are queued, and the machine's only timer delivers them and lets the server run.
 */
import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { NodeExit } from '../../../core/observed/exits.ts';
import { type Instant, type Now, instant, nanoseconds } from '../../../core/time.ts';
import type { Effects, Input, Machine, NodeContext, ProtocolTypes } from '../../../protocol/protocol.ts';
import { type ProgramLog, maxLogLength } from '../program/program-log.ts';
import { maxClockOffset, wakeTimer } from '../program/program-node.ts';
import type { ProgramEnd } from '../../program-process.ts';
import type { Supervisor } from '../../supervisor/supervised-process.ts';
import { type RequestEvent, eventKinds, standardStreams } from '../../supervisor/supervisor-channel.ts';
import type { Timeline } from '../runtime/timeline.ts';
import { describeDiagnosis } from './server-diagnosis.ts';
import type { ServerDisk } from '../disk/server-disk.ts';
import type { StreamHost } from './host-links.ts';
import type { Sockets, Streams } from './streams.ts';

export interface ServerNodeOptions {
  readonly supervisor: Supervisor;
  readonly host: StreamHost;
  readonly streams: Streams;
  readonly disk: ServerDisk;
  readonly log: ProgramLog;
  readonly timeline: Timeline;
  /** Fires the machine's `wakeTimer` now, or when the node resumes. */
  readonly wake: () => void;
  /** Returns the role that the server has last reported. */
  readonly inspect: () => Inspection;
  readonly onExecuted: (path: string) => void;
  /** Returns the error with which the node crashes. `output` is the end of the server's output. */
  readonly explainEnd: (end: ProgramEnd, output: string, diagnosis: readonly string[]) => Error;
}

export class ServerNode implements Machine<ProtocolTypes> {
  readonly #self: NodeId;
  readonly #options: ServerNodeOptions;
  readonly #sockets: Sockets;
  readonly #clockOffset: number;
  readonly #decoder = new StringDecoder();
  #outputLength = 0;
  #inbox: RequestEvent[] = [];
  #isWaking = false;
  #isStopped = false;
  #wakeAt: Instant | null = null;
  /** Set after SIGTERM. */
  #onExit: ((ending: NodeExit['status']) => void) | null = null;

  /** Does not start the server. The server starts in a separate step, at the same instant. */
  constructor({ self, random }: NodeContext, options: ServerNodeOptions) {
    this.#self = self;
    this.#options = options;
    this.#clockOffset = random.below(maxClockOffset);
    this.#sockets = options.streams.attach(options.host, (event) => this.send(event));
    this.wake();
  }

  /** Queues an event for the supervisor. All events of one instant are delivered in the same step. */
  send(event: RequestEvent): void {
    this.#inbox.push(event);
    this.wake();
  }

  /** Schedules a step at the current instant. */
  wake(): void {
    if (this.#isWaking) return;
    this.#isWaking = true;
    this.#options.timeline.after(nanoseconds(0), () => this.#isStopped || this.#options.wake());
  }

  step(now: Now, _input: Input<ProtocolTypes>, effects: Effects<ProtocolTypes>): void {
    const { supervisor, disk, log, onExecuted, explainEnd } = this.#options;
    const inbox = this.#inbox;
    this.#inbox = [];
    this.#isWaking = false;
    const clocks = { wall: instant(now.wall + this.#clockOffset), monotonic: now.monotonic };
    const { events, next, end } = supervisor.step(clocks, inbox, disk.answerer);
    for (const event of events) {
      if (event.kind === eventKinds.disk) disk.handle(event);
      else if (event.kind === eventKinds.executed) onExecuted(event.bytes.toString());
      else if (event.number > standardStreams.stderr) this.#sockets.handle(event);
      else this.#readOutput(this.#decoder.write(event.bytes), effects);
    }
    if (end?.kind === 'exit' && this.#onExit !== null) return this.#onExit(end.signal ?? end.code);
    if (end !== null) {
      // The threads that outlive an exit belong to child processes, and do not explain it.
      const diagnosis = { ...supervisor.diagnose(), ...(end.kind === 'exit' ? { threads: [] } : {}) };
      throw explainEnd(end, log.tail, describeDiagnosis(diagnosis));
    }
    if (next === this.#wakeAt && next !== null && next > now.monotonic) return;
    this.#wakeAt = next;
    if (next === null) effects.clearTimer(wakeTimer);
    else effects.setTimer(wakeTimer, nanoseconds(Math.max(1, next - now.monotonic)));
  }

  inspect(): Inspection {
    return this.#options.inspect();
  }

  /** Always returns null, because only a client can read a server's state. */
  peek(): null {
    return null;
  }

  /** Returns lines on what the server waits for, and on its last failed calls. */
  diagnose(): readonly string[] {
    return describeDiagnosis(this.#options.supervisor.diagnose());
  }

  takeStacks(): Promise<string> {
    return this.#options.supervisor.takeStacks();
  }

  /** Sends SIGTERM to the server's processes. Their exit then calls `onExit` once, with their output since the signal. */
  terminate(onExit: (ending: NodeExit['status'], output: string) => void): void {
    const lengthAtSignal = this.#outputLength;
    this.#onExit = (ending) => {
      const { tail } = this.#options.log;
      this.#onExit = () => {};
      onExit(ending, tail.slice(Math.max(0, tail.length - (this.#outputLength - lengthAtSignal))));
    };
    this.send({ kind: eventKinds.signal, number: constants.signals.SIGTERM, data: '' });
  }

  /** Kills the server's processes. */
  stop(): void {
    this.#isStopped = true;
    this.#options.disk.detach(this.#options.supervisor);
    this.#sockets.close();
  }

  #readOutput(text: string, effects: Effects<ProtocolTypes>): void {
    this.#outputLength += text.length;
    // Once the output exceeds the log limit, trace only its length. This bounds memory, because comparing two runs
    // keeps all their steps in memory.
    this.#options.timeline.trace(this.#self, 'output', this.#outputLength > maxLogLength ? `${text.length}` : text);
    this.#options.log.add(text, effects.log && ((line) => effects.log?.(line)));
  }
}
