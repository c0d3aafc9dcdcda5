/**
 * Recursive lookups, and the tasks that need them: joining, refreshing the fingers and serving clients.
 *
 * Fingers only shorten a lookup. A dead finger loses it, so a retry follows the successors instead.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import { type Version, stampAfter } from '../quorum/messages.ts';
import { isInArc, isInOpenArc, ringBits, ringPosition, ringSize } from '../shared/hash-ring.ts';
import { readResponse } from '../shared/register.ts';
import { type RegisterRequest, checkSupported, isError, parseRegisterRequest } from '../shared/requests.ts';
import type { MessageOf, Step } from './messages.ts';
import type { Ring } from './ring.ts';
import { type Settings, maxSilentRounds } from './settings.ts';

export const operations: readonly string[] = ['read', 'write'];

/** The intervals between retries and between refreshes of the finger table, in rounds. */
const retryRounds = 2;
const fingerRounds = 16;

interface Operation {
  readonly kind: 'operation';
  readonly requestId: RequestId;
  readonly request: RegisterRequest;
  isCounted: boolean;
  /** The version that a write stores. It is stamped once, which makes retransmissions idempotent. */
  version: Version | null;
}

type Purpose = Operation | { readonly kind: 'join' } | { readonly kind: 'finger'; readonly index: number };

interface Task {
  readonly purpose: Purpose;
  readonly position: number;
  readonly startRound: number;
}

export class Router {
  /** The completed lookups for clients, and the number of times that they were forwarded. */
  readonly counters = { lookups: 0, hops: 0 };
  readonly #ring: Ring;
  readonly #life: number;
  readonly #settings: Settings;
  /**
   * The finger table. Finger i is the node that owns this node's position plus 2^i. Fingers whose position the
   * successor owns are omitted.
   */
  readonly #fingers = new Map<number, NodeId>();
  readonly #tasks = new Map<string, Task>();
  #taskCount = 0;

  constructor(ring: Ring, life: number, settings: Settings) {
    this.#ring = ring;
    this.#life = life;
    this.#settings = settings;
  }

  /** Replies if the successor owns the position, and otherwise forwards to the closest preceding finger. */
  onLookup(lookup: MessageOf<'lookup'>, step: Step): void {
    const ring = this.#ring;
    if (ring.isJoining) return;
    const { id, origin, position, hops, useFingers } = lookup;
    if (this.#successorOwns(position))
      return step.send(origin, { type: 'found', id, hops, successors: ring.successors });
    let next = ring.self;
    for (const node of [ring.successor, ...(useFingers ? this.#fingers.values() : [])])
      if (isInOpenArc(ring.position(node), ring.position(next), position)) next = node;
    if (next !== ring.self) step.send(next, { ...lookup, hops: hops + 1 });
  }

  onRequest(requestId: RequestId, body: RequestBody, step: Step): void {
    const request = checkSupported('chord', body, operations) ?? parseRegisterRequest(body);
    if (isError(request)) return step.effects.reply(requestId, request);
    if (this.#ring.isJoining)
      return step.effects.reply(requestId, errorBody(codes.temporarilyUnavailable, 'The node has not joined the ring'));
    this.#start(
      { kind: 'operation', requestId, request, isCounted: false, version: null },
      ringPosition(request.key),
      step,
    );
  }

  onFound(from: NodeId, { id, hops, successors }: MessageOf<'found'>, step: Step): void {
    const purpose = this.#tasks.get(id)?.purpose;
    if (purpose === undefined) return;
    const [owner = from] = successors;
    if (purpose.kind !== 'operation') this.#tasks.delete(id);
    if (purpose.kind === 'join') return this.#ring.join(from, successors, step);
    if (purpose.kind === 'finger') return void this.#fingers.set(purpose.index, owner);
    const { request, version, isCounted } = purpose;
    step.send(owner, version === null ? { type: 'get', id, key: request.key } : { type: 'put', id, version });
    if (isCounted) return;
    purpose.isCounted = true;
    this.counters.lookups++;
    this.counters.hops += hops;
  }

  /** A read completes with the owner's version. A write continues by storing a version with a higher stamp. */
  onOwnerReply(owner: NodeId, reply: MessageOf<'get-reply' | 'put-reply'>, step: Step): void {
    const { id } = reply;
    const operation = this.#tasks.get(id)?.purpose;
    if (operation?.kind !== 'operation') return;
    const { requestId, request } = operation;
    if (reply.type === 'get-reply' && request.type === 'write') {
      operation.version ??= {
        key: request.key,
        value: request.value,
        stamp: stampAfter(reply.version?.stamp ?? null, id),
      };
      return step.send(owner, { type: 'put', id, version: operation.version });
    }
    this.#tasks.delete(id);
    const response =
      reply.type === 'put-reply' ? { type: 'write_ok' } : readResponse(request.key, reply.version?.value);
    step.effects.reply(requestId, response);
  }

  tick(step: Step): void {
    const ring = this.#ring;
    for (const [id, task] of this.#tasks) {
      const age = ring.round - task.startRound;
      if (age > 2 * maxSilentRounds(this.#settings)) this.#expire(id, task, step);
      else if (age % retryRounds === 0 && task.purpose.kind !== 'join') this.#sendLookup(id, task, step);
    }
    if (ring.isJoining) this.#start({ kind: 'join' }, ring.position(ring.self), step);
    else if (ring.round % fingerRounds === 1) this.#fixFingers(step);
  }

  #fixFingers(step: Step): void {
    for (let index = 0; index < ringBits; index++) {
      const position = (this.#ring.position(this.#ring.self) + 2 ** index) % ringSize;
      if (this.#successorOwns(position)) this.#fingers.delete(index);
      else this.#start({ kind: 'finger', index }, position, step);
    }
  }

  #successorOwns(position: number): boolean {
    const ring = this.#ring;
    const from = ring.position(ring.self);
    const to = ring.position(ring.successor);
    if (this.#settings.bugs.has('arc-ignores-wrap')) return from < position && position <= to;
    return isInArc(position, from, to);
  }

  #start(purpose: Purpose, position: number, step: Step): void {
    const id = `${this.#ring.self}.${this.#life}.${++this.#taskCount}`;
    const task = { purpose, position, startRound: this.#ring.round };
    this.#tasks.set(id, task);
    this.#sendLookup(id, task, step);
  }

  #sendLookup(id: string, { position, startRound }: Task, step: Step): void {
    const { self, contact, round, isJoining } = this.#ring;
    const useFingers = round === startRound;
    step.send(isJoining ? contact : self, { type: 'lookup', id, origin: self, position, hops: 0, useFingers });
  }

  #expire(id: string, { purpose }: Task, { effects }: Step): void {
    this.#tasks.delete(id);
    if (purpose.kind === 'finger') this.#fingers.delete(purpose.index);
    if (purpose.kind !== 'operation') return;
    const code = purpose.version === null ? codes.temporarilyUnavailable : codes.timeout;
    effects.reply(purpose.requestId, errorBody(code, `No owner of key ${purpose.request.key} replied in time`));
  }
}
