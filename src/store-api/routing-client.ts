/**
 * The client state machine for stores from `defineStore`. Every operation starts at the client's own node, so that
 * followers and deposed leaders keep receiving requests. It moves on only after a redirect, which has no effect, and
 * visits each node at most once.
 */
import type { NodeId } from '../core/ids.ts';
import { type Instant, type Now, nanoseconds, plus, seconds } from '../core/time.ts';
import { Attempts } from '../protocol/attempts.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from '../protocol/client.ts';
import { describeCommands } from '../core/store-commands.ts';
import { readInvariant } from '../core/service-functions.ts';
import { isReadOnly, requestOf } from '../protocol/key-value.ts';
import type { OperationError, Outcome } from '../protocol/outcomes.ts';
import type { StoreDefinition } from './definition.ts';
import { RepeatedCall } from './repeated-call.ts';
import { readAnswer } from './store-answer.ts';

const readOnlyFunctions: ReadonlySet<string> = new Set([
  'elements',
  'count',
  'poll',
  'readRevision',
  'watchKeys',
  'listDone',
  readInvariant,
  describeCommands,
]);

interface Operation {
  readonly call: Call;
  readonly deadline: Instant;
  /** The nodes that the operation was sent to, in order. */
  readonly visited: NodeId[];
}

export class RoutingClient implements ClientMachine {
  /** The node at which each operation starts. */
  home: NodeId;
  readonly #context: ClientContext;
  readonly #servers: readonly NodeId[];
  readonly #attempts: Attempts;
  readonly #idempotent: NonNullable<StoreDefinition['idempotent']>;
  #operation: Operation | null = null;
  #repeated: RepeatedCall | null = null;
  #repeatedCount = 0;
  /** The node at which the last redirected operation succeeded. */
  #leader: NodeId | undefined;

  /**
   * `servers` are the nodes that serve clients. Clients whose home node is not a server are spread over the servers.
   */
  constructor(
    context: ClientContext,
    servers: readonly NodeId[],
    idempotent: StoreDefinition['idempotent'] = {},
    attempts: Attempts = new Attempts(),
  ) {
    this.#attempts = attempts;
    this.#idempotent = idempotent;
    const { home, nodes } = context;
    this.#context = context;
    this.#servers = servers;
    this.home = servers.includes(home) ? home : (servers[nodes.indexOf(home) % servers.length] as NodeId);
  }

  step({ monotonic: now }: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') {
      this.#attempts.beginOperation();
      this.#repeated = this.#repeat(now, input.call);
    }
    if (this.#repeated !== null) return this.#repeated.step(now, input, effects);
    if (input.kind === 'invoke') {
      this.#operation = { call: input.call, deadline: plus(now, this.#context.operationTimeout), visited: [] };
      return this.#send(now, this.#operation, this.home, effects);
    }
    const operation = this.#operation;
    if (operation === null) return;
    const giveUp = (error: OperationError): void => this.#end(operation, this.#attempts.outcome(error), effects);
    const moveOn = (error: OperationError, hint?: NodeId): void => {
      const next = now < operation.deadline ? this.#chooseNext(operation, hint) : null;
      return next === null ? giveUp(error) : this.#send(now, operation, next, effects);
    };
    if (input.kind === 'timer') return giveUp({ code: null, text: 'no response in time' });
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'undeliverable') {
      const error = { code: null, text: input.why };
      if (input.when === 'after') return giveUp(error);
      this.#attempts.settleAsDefinite(input.attempt);
      return operation.visited.length > 1 ? moveOn(error) : giveUp(error);
    }
    const { body } = input;
    const answer = readAnswer(operation.call, body);
    if (answer.type === 'ok')
      return this.#end(operation, { type: 'ok', value: answer.value }, effects, body['answered_by'] as NodeId);
    if (answer.type !== 'definite') return giveUp(answer.error);
    this.#attempts.settleAsDefinite(input.attempt);
    return 'redirect' in body ? moveOn(answer.error, body['redirect'] as NodeId) : giveUp(answer.error);
  }

  /** Creates a `RepeatedCall` for a call of an idempotent function. Returns null for any other call. */
  #repeat(now: Instant, call: Call): RepeatedCall | null {
    const time = Object.hasOwn(this.#idempotent, call.f) ? this.#idempotent[call.f] : undefined;
    if (time === undefined) return null;
    const context = this.#context;
    const home = this.#servers.indexOf(this.home);
    const servers = [...this.#servers.slice(home), ...this.#servers.slice(0, home)];
    const id = `${context.process}.${++this.#repeatedCount}`;
    return new RepeatedCall({ context, attempts: this.#attempts, call, id, within: seconds(time), servers }, now);
  }

  #chooseNext({ visited }: Operation, hint: NodeId | undefined): NodeId | null {
    // A redirect may name any node, even one that is not in `servers`.
    const target = this.#context.nodes.find((node) => node === hint && !visited.includes(node));
    if (target !== undefined) return target;
    const remaining = this.#servers.filter((node) => !visited.includes(node));
    if (remaining.length === 0) return null;
    return remaining.find((node) => node === this.#leader) ?? this.#context.random.pick(remaining);
  }

  #send(now: Instant, { call, deadline, visited }: Operation, node: NodeId, effects: ClientEffects): void {
    visited.push(node);
    const attempt = this.#attempts.open(
      node,
      readOnlyFunctions.has(call.f) || isReadOnly(call) ? 'harmless' : 'effect',
    );
    effects.setTimer('answer', nanoseconds(Math.min(this.#context.attemptTimeout, deadline - now)));
    effects.request(attempt, node, requestOf(call));
  }

  #end({ visited }: Operation, outcome: Outcome, effects: ClientEffects, responder?: NodeId): void {
    const last = visited.at(-1);
    if (visited.length > 1) this.#leader = outcome.type === 'ok' ? last : undefined;
    this.#operation = null;
    effects.clearTimer('answer');
    effects.complete(outcome, responder ?? last);
  }
}
