/** A runtime whose disk, timers and clocks are controlled by the test. It records everything that the node sends. */
import type { NodeId } from '../../core/ids.ts';
import { nodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import { seeded } from '../../core/random.ts';
import type { Cancel, Duration, Now } from '../../core/time.ts';
import { instant } from '../../core/time.ts';
import type { Crash } from '../host.ts';
import { Host } from '../host.ts';
import type { DiskWrite, NodeRuntime } from '../node-runtime.ts';
import type { ProtocolTypes, Effects, Input, Machine } from '../protocol.ts';
import { encodeFrame } from '../wire.ts';

export interface TestTypes extends ProtocolTypes {
  readonly message: { readonly type: 'note'; readonly text: string };
  readonly record: { readonly entry: unknown };
  readonly timer: string;
}

export type Step = (input: Input<TestTypes>, effects: Effects<TestTypes>, now: Now) => void;

export interface Script {
  readonly step: Step;
  readonly start?: (records: readonly TestTypes['record'][], effects: Effects<TestTypes>, now: Now) => void;
  readonly records?: readonly string[];
  readonly sync?: 'always' | 'every-second';
  /** Default: a node whose role never changes. */
  readonly inspect?: () => Inspection;
  /** Whether to collect the node's log lines. */
  readonly logs?: boolean;
}

interface Flush {
  readonly write: DiskWrite;
  readonly done: (error: Error | null) => void;
}

interface Timer {
  readonly after: Duration;
  readonly fire: () => void;
  cancelled: boolean;
}

export class ScriptedNode {
  readonly sent: string[] = [];
  readonly flushes: Flush[] = [];
  readonly timers: Timer[] = [];
  readonly crashes: Crash[] = [];
  readonly log: string[] = [];
  readonly host: Host<TestTypes>;
  time = 0;
  reads = 0;

  constructor(script: Script) {
    const machine: Machine<TestTypes> = {
      step: (now, input, effects) => script.step(input, effects, now),
      inspect: script.inspect ?? (() => ({ role: 'scripted' })),
      peek: (key) => `peeked ${key}`,
    };
    this.host = new Host<TestTypes>({
      protocol: {
        name: 'scripted',
        start: (now, _context, records, effects) => {
          script.start?.([...records], effects, now);
          return machine;
        },
      },
      context: {
        self: nodeId('n1'),
        nodes: [nodeId('n1'), nodeId('n2')],
        members: [nodeId('n1'), nodeId('n2')],
        life: 1,
        random: seeded(1),
        options: { bug: null, values: {} },
      },
      runtime: this.#runtime(),
      records: script.records ?? [],
      sync: script.sync ?? 'always',
      log: script.logs === true ? (text) => this.log.push(text) : undefined,
      onCrash: (crash) => this.crashes.push(crash),
    });
  }

  note(text: string, from = 'n2'): void {
    this.host.receivePeer(encodeFrame(from, 'n1', { type: 'note', text }));
  }

  request(body: { readonly type: string; readonly [field: string]: unknown }, messageId = 1): void {
    this.host.receiveClient(encodeFrame('c1', 'n1', { ...body, msg_id: messageId }));
  }

  /** Completes the oldest flush in progress. */
  finishFlush(error: Error | null = null): void {
    const flush = this.flushes.shift();
    if (flush === undefined) throw new Error('no flush is in progress');
    flush.done(error);
  }

  /** Fires all timers, including canceled ones: the host must ignore late callbacks. */
  fireAll(): void {
    for (const timer of this.timers.splice(0)) timer.fire();
  }

  liveTimers(): readonly Duration[] {
    return this.timers.filter((timer) => !timer.cancelled).map((timer) => timer.after);
  }

  #runtime(): NodeRuntime {
    return {
      now: () => {
        this.reads++;
        return { wall: instant(this.time), monotonic: instant(this.time) };
      },
      after: (after, fire): Cancel => {
        const timer: Timer = { after, fire, cancelled: false };
        this.timers.push(timer);
        return () => {
          timer.cancelled = true;
        };
      },
      network: {
        send: (to: NodeId, frame) => this.sent.push(`${to} ${formatBody(frame.toString())}`),
        answer: (client, frame) => this.sent.push(`${client} ${formatBody(frame.toString())}`),
      },
      disk: { flush: (write, done) => this.flushes.push({ write, done }) },
    };
  }
}

const formatBody = (frame: string): string => JSON.stringify((JSON.parse(frame) as { body: unknown }).body);
