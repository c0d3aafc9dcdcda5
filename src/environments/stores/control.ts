/** Sends control requests (see protocol/controls.ts) to nodes, over the same kind of connection that clients use. */
import { clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Inspection, withoutLeaders } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { type Cancel, type Instant, inMilliseconds, milliseconds } from '../../core/time.ts';
import type { Attempt } from '../../protocol/client.ts';
import type { NodeAddresses } from '../../protocol/store-node.ts';
import type { ClientId, ErrorBody, MessageCounters, RequestBody, ResponseBody } from '../../protocol/wire.ts';
import type { ClientConnection, World } from '../environment.ts';
import { deadlinesOf, retryTimeout } from '../../protocol/store-timing.ts';

const unmeasured = deadlinesOf({});
/** A request that changes something may take this many times as long as a status request. */
const changeFactor = 3;

/** Called with the result of each inspection, or with null if the node did not respond. */
type Inspected = (node: NodeId, inspection: Inspection | null) => void;

interface ControlOptions {
  /** Distinguishes this connection from the other control connections of the cluster. */
  readonly purpose?: string;
  readonly inspected?: Inspected;
}

export const isControlClient = (client: ClientId): boolean => client.startsWith('harness');

export class Control {
  /** Why each node failed its last readiness check. */
  readonly unready: Map<NodeId, string> = new Map();
  /** The groups that have been marked as leaderless. See `StoreCluster.declareLeaderless`. */
  readonly leaderless: Set<string | undefined> = new Set();
  /** The result of each node's last inspection. A node is missing if that inspection failed. */
  readonly inspections: Map<NodeId, Inspection> = new Map();
  readonly #world: World;
  readonly #connection: ClientConnection;
  readonly #pending = new Map<
    Attempt,
    { readonly resolve: (body: ResponseBody) => void; readonly reject: (error: Error) => void }
  >();
  readonly #inspected: Inspected;
  /** The latest message counters of each incarnation of each node. */
  readonly #messages = new Map<string, MessageCounters>();
  #attempts = 0;
  #firstReadyAt: number | undefined;

  constructor(world: World, { purpose, inspected = () => {} }: ControlOptions = {}) {
    this.#world = world;
    this.#inspected = inspected;
    const client = purpose === undefined ? 'harness' : `harness-${purpose}`;
    this.#connection = world.connect(client as ClientId, {
      reply: (attempt, body) => {
        if (body.type === 'error') this.#pending.get(attempt)?.reject(new Error((body as ErrorBody).text));
        else this.#pending.get(attempt)?.resolve(body);
      },
      undeliverable: (attempt, _when, why) => this.#pending.get(attempt)?.reject(new Error(why)),
    });
  }

  /** With `keepsConnection`, a store's client is used again after its `status` has thrown `Refused`. */
  async inspect(node: NodeId, keepsConnection = false): Promise<Inspection> {
    let inspection: Inspection | null = null;
    try {
      const reply = await this.#request(node, { type: 'harness/inspect', ...(keepsConnection && { keepsConnection }) });
      inspection = withoutLeaders(reply['inspection'] as unknown as Inspection, this.leaderless);
      const messages = reply['messages'] as unknown as MessageCounters | undefined;
      if (messages !== undefined) this.#messages.set(`${node} ${Number(reply['incarnation'])}`, messages);
      return inspection;
    } finally {
      if (inspection === null) this.inspections.delete(node);
      else this.inspections.set(node, inspection);
      this.#inspected(node, inspection);
    }
  }

  /**
   * Returns the message counters from the inspections so far, summed over all nodes and incarnations. Undefined for a
   * store, which has no such counters.
   */
  messages(): MessageCounters | undefined {
    const all = [...this.#messages.values()];
    const sum = (name: keyof MessageCounters): number => all.reduce((total, one) => total + one[name], 0);
    if (all.length === 0) return undefined;
    return { serverMessages: sum('serverMessages'), clientMessages: sum('clientMessages') };
  }

  /** Resolves if a store's node is ready to serve after its first start, and rejects otherwise. */
  async ready(node: NodeId): Promise<void> {
    const waited = this.#world.now() - (this.#firstReadyAt ??= this.#world.now());
    await this.#request(node, { type: 'harness/ready' }, Math.ceil(inMilliseconds(retryTimeout(waited)))).catch(
      (error: unknown) => {
        this.unready.set(node, clauseOf(error));
        throw error;
      },
    );
    this.unready.delete(node);
  }

  /** Runs the setup function of a store, which prepares the store for its clients. */
  async setUp(node: NodeId, withinMs: number): Promise<void> {
    await this.#request(node, { type: 'harness/set-up' }, withinMs);
  }

  /** Runs the function that removes the run's data from a store. */
  async tearDown(node: NodeId, withinMs: number): Promise<void> {
    await this.#request(node, { type: 'harness/tear-down' }, withinMs);
  }

  /** Runs the function that prepares a store's node after a restart. */
  async afterRestart(node: NodeId): Promise<void> {
    await this.#request(node, { type: 'harness/after-restart' }, this.#timeoutMs('hook'));
  }

  /** Calls one of a store's admin functions. */
  async admin(node: NodeId, name: string): Promise<void> {
    await this.#request(node, { type: 'harness/admin', name }, this.#timeoutMs('hook'));
  }

  /** Returns the version of the program that a store's node runs. */
  async version(node: NodeId, { reconnects = false }: { readonly reconnects?: boolean } = {}): Promise<string> {
    const body = { type: 'harness/version', reconnects };
    return (await this.#request(node, body, changeFactor * this.#timeoutMs('poll')))['version'] as string;
  }

  /** Returns the remarks of a store's client about the node. */
  async remarks(node: NodeId): Promise<readonly string[]> {
    const { remarks } = await this.#request(node, { type: 'harness/remarks' }, this.#timeoutMs('hook'));
    return remarks as readonly string[];
  }

  /** Asks a node of a store which nodes are members of the cluster. */
  async members(node: NodeId, all: readonly NodeAddresses[]): Promise<readonly NodeId[]> {
    const { members } = await this.#request(node, { type: 'harness/members', nodes: all as unknown as Json });
    return members as readonly NodeId[];
  }

  /**
   * Asks a store's node to replace the cluster's members with `members`. The request has its own connection, which is
   * closed at the timeout, so that the client does not resume the change later and revert a newer one.
   */
  async setMembers(node: NodeId, members: readonly NodeAddresses[], all: readonly NodeAddresses[]): Promise<void> {
    const lists = { nodes: members as unknown as Json, all: all as unknown as Json };
    const own = new Control(this.#world, { purpose: `members-${++this.#attempts}` });
    await own
      .#request(node, { type: 'harness/set-members', ...lists }, changeFactor * this.#timeoutMs('poll'))
      .finally(() => own.close());
  }

  /** Reads the node's local value of the key. Resolves to undefined if the node declines to report a value. */
  async peek(node: NodeId, key: string): Promise<Json | undefined> {
    const { value, abstains } = await this.#request(node, { type: 'harness/peek', key });
    return abstains === true ? undefined : (value ?? null);
  }

  /** Reads the node's wall clock. */
  async wallClock(node: NodeId): Promise<Instant> {
    const { wall } = await this.#request(node, { type: 'harness/clock' });
    return wall as Instant;
  }

  /** Makes the node send a probe to the peer. */
  async probe(node: NodeId, to: NodeId, nonce: number): Promise<void> {
    await this.#request(node, { type: 'harness/probe', to, nonce });
  }

  /** Returns the nonces of the probes that recently reached the node. */
  async probesSeen(node: NodeId): Promise<ReadonlySet<number>> {
    const { seen } = await this.#request(node, { type: 'harness/probes' });
    return new Set(seen as readonly number[]);
  }

  close(): void {
    this.#connection.close();
    for (const { reject } of this.#pending.values()) reject(new Error('the cluster was shut down'));
  }

  #timeoutMs(name: 'poll' | 'hook'): number {
    return Math.ceil(inMilliseconds((this.#world.timing?.deadlines ?? unmeasured)[name]));
  }

  async #request(node: NodeId, body: RequestBody, within: number = this.#timeoutMs('poll')): Promise<ResponseBody> {
    const attempt = ++this.#attempts;
    let cancelTimer: Cancel | undefined;
    try {
      return await new Promise<ResponseBody>((resolve, reject) => {
        this.#pending.set(attempt, { resolve, reject });
        const giveUp = (): void => reject(new Error(`${node} did not respond within ${within} ms`));
        cancelTimer = this.#world.after(milliseconds(within), giveUp, true);
        this.#connection.request(attempt, node, this.#world.timing === undefined ? body : { ...body, within });
      });
    } finally {
      cancelTimer?.();
      this.#pending.delete(attempt);
    }
  }
}
