/**
 * A Spanner node. "Paper" refers to Corbett et al., "Spanner: Google's Globally-Distributed Database" (OSDI 2012).
 *
 * Every node has a replica of each shard (shard.ts), and each shard is a Raft group. The leader of a shard acts as
 * participant (participant.ts) and coordinator (coordinator.ts) of read-write transactions. Any node runs read-only
 * transactions (reader.ts). This file routes inputs to these roles.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, NodeContext, ProtocolTypes, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import { executeOperation, keysOf } from '../shared/key-value-machine.ts';
import { RaftChild } from '../shared/raft-child.ts';
import { readResponse } from '../shared/register.ts';
import { checkSupported, isError, parseRegisterRequest, parseTransaction } from '../shared/requests.ts';
import { CommitWaits } from './commit-wait.ts';
import { Coordinator } from './coordinator.ts';
import {
  type Command,
  type ShardId,
  type ShardRequest,
  type SpannerTypes,
  coordinatorOf,
  shardIds,
  shardOf,
  shardsOf,
  writtenKeysOf,
} from './messages.ts';
import type { SpannerNode } from './node.ts';
import { Participant } from './participant.ts';
import { Reader } from './reader.ts';
import { type Settings, parseSettings } from './settings.ts';
import { Shard, type ShardItem } from './shard.ts';
import type { ClockState } from './picture.ts';

export const operations: readonly string[] = ['read', 'write', 'cas', 'txn'];

interface Replica {
  readonly name: string;
  readonly shard: Shard;
  readonly raft: RaftChild;
}

interface Leadership {
  readonly participant: Participant;
  readonly coordinator: Coordinator;
}

export class SpannerMachine implements Machine<SpannerTypes>, SpannerNode {
  readonly settings: Settings;
  readonly counters: SpannerNode['counters'] = {
    readOnly: 0,
    readWrite: 0,
    crossShard: 0,
    waits: 0,
    waitedMs: 0,
    cappedWaits: 0,
  };
  readonly replicas: readonly [Replica, Replica, Replica];
  now: Now;
  effects: Effects<SpannerTypes>;

  readonly #self: NodeId;
  readonly #leaderships = new Map<ShardId, Leadership>();
  readonly #reader: Reader;
  readonly #waits = new CommitWaits(this);
  /** Local messages and applied commands. They are handled at the end of the step, so that no handler is reentered. */
  readonly #deferred: (() => void)[] = [];
  #role: Inspection = describeRole([]);
  #isTickSet = false;

  constructor(now: Now, context: NodeContext, effects: Effects<SpannerTypes>) {
    this.settings = parseSettings(context.options);
    this.now = now;
    this.effects = effects;
    this.#self = context.self;
    this.#reader = new Reader(this, context);
    this.replicas = [this.#startReplica(0, context), this.#startReplica(1, context), this.#startReplica(2, context)];
  }

  step(now: Now, input: Input<SpannerTypes>, effects: Effects<SpannerTypes>): void {
    this.now = now;
    this.effects = effects;
    if (input.kind === 'scoped') this.#stepRaft(input.scope, input.input);
    else if (input.kind === 'message') this.#onMessage(input.from, input.message);
    else if (input.kind === 'request') this.#onRequest(input.id, input.body);
    else if (input.timer === 'tick') this.#onTick();
    else this.#waits.check();
    for (let next = this.#deferred.shift(); next !== undefined; next = this.#deferred.shift()) next();
    if (this.#isTickSet || !this.#isBusy()) return;
    this.#isTickSet = true;
    effects.setTimer('tick', this.settings.heartbeat);
  }

  /** Reports the leader of shard s0 as the primary, because that shard coordinates the most transactions. */
  inspect(): Inspection {
    const [s0, s1, s2] = this.replicas;
    const { role, shards } = this.#role;
    const prepared = s0.shard.prepared.size + s1.shard.prepared.size + s2.shard.prepared.size;
    const leads = this.#leaderships.has(0);
    return { role, shards, leads, term: s0.raft.term, prepared, counters: { ...this.counters } };
  }

  captureState(): ClockState {
    const { waiting, lastFinished: committed } = this.#waits;
    return { epsilon: this.settings.epsilon, waiting, committed, read: this.#reader.lastFinished };
  }

  peek(key: string): Json {
    return this.replicas[shardOf(key)].shard.peek(key);
  }

  send(to: NodeId, message: SpannerTypes['message']): void {
    if (to === this.#self) this.#deferred.push(() => this.#onMessage(to, message));
    else this.effects.send(to, message);
  }

  sendToLeader(request: ShardRequest): void {
    const { leader } = this.replicas[request.shard].raft;
    if (leader !== null) this.send(leader, request);
  }

  propose(shard: ShardId, command: Command): void {
    this.replicas[shard].raft.propose(this.now, command);
  }

  #startReplica(id: ShardId, context: NodeContext): Replica {
    const name = `s${id}`;
    const shard = new Shard(id, this.settings.oldVersions);
    const application = {
      apply: (command: Command) => {
        shard.apply(command);
        if (this.#leaderships.has(id))
          this.#deferred.push(() => this.#leaderships.get(id)?.participant.onApplied(command));
      },
      items: () => shard.items(),
      restore: (items: readonly ShardItem[]) => shard.restore(items),
    };
    const options = this.settings.raftOptions;
    return { name, shard, raft: new RaftChild(this.now, name, { ...context, options, application }, this.effects) };
  }

  /** Forwards an input to a Raft group, and starts or ends this node's leadership of the shard accordingly. */
  #stepRaft(scope: string, input: Input<ProtocolTypes>): void {
    if (input.kind === 'request') return this.#onRequest(input.id, input.body);
    const { shard, raft } = this.replicas.find(({ name }) => name === scope) as Replica;
    raft.step(this.now, input);
    const leadership = this.#leaderships.get(shard.id);
    if (raft.isCaughtUpLeader === (leadership !== undefined)) return;
    if (leadership === undefined) {
      const participant = new Participant(this, shard);
      const coordinator = new Coordinator(this, shard, participant, this.#waits);
      this.#leaderships.set(shard.id, { participant, coordinator });
    } else {
      leadership.coordinator.stepDown();
      this.#leaderships.delete(shard.id);
    }
    this.#role = describeRole(shardIds.filter((id) => this.#leaderships.has(id)));
  }

  #onMessage(from: NodeId, message: SpannerTypes['message']): void {
    switch (message.type) {
      case 'prepare':
      case 'commit':
      case 'read-at':
        return this.#leaderships.get(message.shard)?.participant.onRequest(from, message);
      case 'prepared':
        return this.#leaderships.get(coordinatorOf(message.id))?.coordinator.onPrepared(message);
      case 'committed':
        return this.#leaderships.get(coordinatorOf(message.id))?.coordinator.onCommitted(message);
      case 'read-result':
      case 'read-too-old':
        return this.#reader.onReply(message);
    }
  }

  #onRequest(id: RequestId, body: RequestBody): void {
    const parse = body.type === 'txn' ? parseTransaction : parseRegisterRequest;
    const request = checkSupported('spanner', body, operations) ?? parse(body);
    if (isError(request)) return this.effects.reply(id, request);
    if (request.type === 'read')
      return this.#reader.start(id, [request.key], (values) => readResponse(request.key, values.get(request.key)));
    if (writtenKeysOf(request).length === 0)
      return this.#reader.start(id, keysOf(request), (values) => executeOperation(request, values).answer);
    const lowest = shardsOf(keysOf(request))[0] as ShardId;
    const leadership = this.#leaderships.get(lowest);
    if (leadership !== undefined) return leadership.coordinator.start(id, request);
    const { leader } = this.replicas[lowest].raft;
    const text = `${this.#self} does not lead shard s${lowest}`;
    this.effects.reply(id, errorBody(codes.temporarilyUnavailable, text, leader === null ? {} : { leader }));
  }

  #onTick(): void {
    this.#isTickSet = false;
    this.#reader.onTick();
    for (const { coordinator } of this.#leaderships.values()) coordinator.onTick();
  }

  #isBusy(): boolean {
    for (const { coordinator } of this.#leaderships.values()) if (coordinator.isBusy) return true;
    return this.#reader.isBusy;
  }
}

/** Describes a node that leads these shards. */
const describeRole = (shards: readonly ShardId[]): Inspection => ({
  role: shards.length === 0 ? 'follower' : `leader of ${shards.map((id) => `s${id}`).join(' and ')}`,
  shards,
});
