/**
 * A Raft node that runs inside another protocol's node, for example as its configuration service. The children of all
 * nodes form one Raft cluster. The parent forwards the `scoped` inputs of the child's scope, and acts as its client.
 * It can also replicate a state machine of its own, with `context.application` and `propose`.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, Input, ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { ClientId, RequestBody, ResponseBody } from '../../src/protocol/wire.ts';
import type { RaftDialect } from '../raft/messages.ts';
import type { RaftContext } from '../raft/node.ts';
import { RaftMachine } from '../raft/protocol.ts';

type ResponseCallback = (response: ResponseBody) => void;

export class RaftChild {
  readonly #machine: RaftMachine;
  readonly #effects: Effects<RaftDialect>;
  readonly #callbacks = new Map<number, ResponseCallback>();
  readonly #answers: { readonly callback: ResponseCallback; readonly response: ResponseBody }[] = [];
  readonly #self: NodeId;
  #requests = 0;

  /** Must be called while the parent starts. `context.options` are those of the Raft node. */
  constructor(now: Now, scopeName: string, context: RaftContext, effects: Pick<Effects<ProtocolTypes>, 'scope'>) {
    const scope = effects.scope<RaftDialect>(scopeName);
    this.#self = context.self;
    this.#effects = {
      ...scope.effects,
      reply: (request, response) => {
        const callback = this.#callbacks.get(request);
        if (callback === undefined || !this.#callbacks.delete(request)) return;
        // Defer the callback: the child machine is in the middle of a step.
        this.#answers.push({ callback, response });
      },
    };
    const own = { ...context, random: context.random.fork(scopeName) };
    this.#machine = new RaftMachine(now, own, scope.records, this.#effects);
    // Do not log each operation. The parent may read on every heartbeat, which would flood the log.
    this.#machine.node.logsOperations = false;
  }

  /** The current term if this node is the Raft leader; otherwise null. */
  get leaderTerm(): number | null {
    const { role, term } = this.#machine.node;
    return role.kind === 'leader' ? term : null;
  }

  get term(): number {
    return this.#machine.node.term;
  }

  /** Whether this node is the Raft leader and has applied all entries of earlier terms. */
  get isCaughtUpLeader(): boolean {
    const { role, lastApplied } = this.#machine.node;
    return role.kind === 'leader' && lastApplied >= role.leadership.noOp;
  }

  /** The Raft leader, if known. */
  get leader(): NodeId | null {
    return this.#machine.node.leader;
  }

  /** Returns the latest value that this node has applied for the key, or null. It may be stale. */
  peek(key: string): Json {
    return this.#machine.peek(key);
  }

  step(now: Now, input: Input<ProtocolTypes>): void {
    this.#machine.step(now, input as Input<RaftDialect>, this.#effects);
    for (let next = this.#answers.shift(); next !== undefined; next = this.#answers.shift())
      next.callback(next.response);
  }

  /** Appends a command of the application. This node must be the leader; if it steps down, the command may be lost. */
  propose(now: Now, command: object): void {
    this.#machine.propose(now, command, this.#effects);
  }

  /**
   * Submits a client request to the local Raft node. `callback` gets the response, at the latest when the node steps
   * down.
   */
  request(now: Now, body: RequestBody, callback: ResponseCallback): void {
    const id = ++this.#requests;
    this.#callbacks.set(id, callback);
    this.step(now, { kind: 'request', id, client: this.#self as string as ClientId, body });
  }
}
