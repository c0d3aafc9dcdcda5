/**
 * A connection from one client to one node of a store. If the connection cannot be opened, the request was definitely
 * not sent. After any later failure, the request's outcome is unknown. This class also handles control requests,
 * because a store has no protocol host to handle them.
 */
import { setImmediate } from 'node:timers/promises';
import { type UsageError, isUsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { inMilliseconds } from '../../core/time.ts';
import type { Attempt } from '../../protocol/client.ts';
import { codes } from '../../protocol/outcomes.ts';
import {
  type ConnectionContext,
  type NodeConnection,
  type NodeAddresses,
  translateAddress,
} from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../protocol/wire.ts';
import type { Address } from '../os/address.ts';
import type { Channel, ChannelEnds } from './real-world.ts';
import { withTimeout } from '../os/timeouts.ts';
import { maxCallTimeout, minCallTimeout } from '../../protocol/store-timing.ts';

export const storeChannels =
  (
    system: StoreSystem,
    addressOf: (node: NodeId) => Address,
    /**
     * Returns the context for a new connection. Called for each connection, because addresses are known only once the
     * nodes' networks exist.
     */
    place: () => Omit<ConnectionContext, 'node'>,
    /** Called when the system's client throws an error that the user must fix. */
    onUsageError: (error: UsageError) => void = () => {},
    /** The nodes that may respond to a request that was sent to another node. */
    nodes: readonly NodeId[] = [],
  ) =>
  (ends: ChannelEnds): Channel =>
    new StoreChannel(system, addressOf, () => ({ ...place(), node: ends.node }), { ...ends, onUsageError, nodes });

interface StoreEnds extends ChannelEnds {
  readonly onUsageError: (error: UsageError) => void;
  readonly nodes: readonly NodeId[];
}

class StoreChannel implements Channel {
  readonly #system: StoreSystem;
  /** Returns a node's address. The lookup is lazy, because the address is known only after the node has started. */
  readonly #address: (node: NodeId) => Address;
  readonly #place: () => ConnectionContext;
  readonly #ends: StoreEnds;
  /** The current connection. If null, the next request opens a new one. */
  #connection: Promise<NodeConnection> | null = null;
  /** The start times of the unanswered requests on the connection. */
  #pending = new Set<{ readonly since: number }>();
  #closed = false;

  constructor(
    system: StoreSystem,
    address: (node: NodeId) => Address,
    place: () => ConnectionContext,
    ends: StoreEnds,
  ) {
    this.#system = system;
    this.#address = address;
    this.#place = place;
    this.#ends = ends;
  }

  request(attempt: Attempt, body: RequestBody): void {
    void this.#ask(attempt, body);
  }

  close(): void {
    this.#closed = true;
    this.#drop(this.#connection);
  }

  async #ask(attempt: Attempt, body: RequestBody): Promise<void> {
    const { receiver } = this.#ends;
    // Yield to the event loop. Otherwise a client that responds from memory would starve timers and signals.
    await setImmediate();
    if (this.#closed) return;
    const { node } = this.#ends;
    const direct = this.#system.answerWithoutClient?.(node, body.type, requireTcp(this.#address(node)));
    if (direct !== undefined)
      return await direct.then(
        (answer) => (this.#closed ? undefined : receiver.reply(attempt, answer)),
        (error: unknown) => (this.#closed ? undefined : receiver.undeliverable(attempt, 'before', messageOf(error))),
      );
    // If an earlier request is still pending, the connection is normally stuck, so a new one is opened. However, two
    // kinds of request overlap on purpose: control requests, and the two concurrent attempts of an idempotent call. For
    // these, the connection is reused unless an earlier request has been pending for over `allowed` milliseconds.
    const allowed =
      body.type.startsWith('harness/') || body['overlaps'] === true
        ? Number(body['within'] ?? inMilliseconds(minCallTimeout))
        : 0;
    let opened = this.#usable(allowed);
    const request = { since: performance.now() };
    const pending = this.#pending.add(request);
    let isSent = false;
    try {
      let connection = await opened;
      if (connection.isLost === true) {
        this.#drop(opened);
        connection = await (opened = this.#usable(allowed));
      }
      isSent = true;
      const answer = await this.#answer(connection, body);
      if (!this.#closed) receiver.reply(attempt, answer);
    } catch (error) {
      if (isUsageError(error)) this.#ends.onUsageError(error);
      // Drop a failed connection, unless the store has refused and the caller has asked to keep it.
      const isAnswered =
        isSent && error instanceof Error && error.cause instanceof Error && error.cause.name === 'Refused';
      if (!isAnswered || body['keepsConnection'] !== true) this.#drop(opened);
      const source = !isSent && body.type === 'harness/ready' ? 'the client function failed: ' : '';
      if (!this.#closed) receiver.undeliverable(attempt, isSent ? 'after' : 'before', source + messageOf(error));
    } finally {
      pending.delete(request);
    }
  }

  /**
   * Returns the current connection. Opens a new connection if the current one has failed, or if a request has been
   * pending on it for longer than `allowed`. A client runs one operation at a time, so a pending request belongs to an
   * earlier operation, and its late response could be mistaken for the response to the next operation.
   */
  #usable(allowed: number): Promise<NodeConnection> {
    const [oldest] = this.#pending;
    if (oldest !== undefined && performance.now() - oldest.since > allowed) this.#drop(this.#connection);
    return (this.#connection ??= this.#connect());
  }

  #drop(dropped: Promise<NodeConnection> | null): void {
    if (this.#connection === dropped) {
      this.#connection = null;
      this.#pending = new Set();
    }
    dropped?.then((connection) => connection.close()).catch(() => null);
  }

  async #connect(): Promise<NodeConnection> {
    const { host, port } = requireTcp(this.#address(this.#ends.node));
    const connectTimeout = Math.max(maxCallTimeout, this.#system.failoverWithin ?? 0) / 1e6;
    const dialled = this.#system.connect(host, port, this.#place());
    const connection = await withTimeout(connectTimeout, dialled);
    if (connection !== null) return connection;
    // If the connection still opens after the timeout, close it.
    dialled.then(
      (late) => late.close(),
      (error: unknown) => isUsageError(error) && this.#ends.onUsageError(error),
    );
    throw new Error(`connecting timed out after ${connectTimeout} ms`);
  }

  /** Adds the name of the responding node to the response, if the store's client reports that name. */
  #withResponder(answer: ResponseBody, connection: NodeConnection, { type }: RequestBody): ResponseBody {
    const named = this.#system.answeredBy?.(connection, type);
    if (named === undefined) return answer;
    const from = translateAddress(this.#place(), named);
    const node = this.#ends.nodes.find((one) => {
      const { host, port } = requireTcp(this.#address(one));
      return host === from.host && port === from.port;
    });
    return node === undefined ? answer : { ...answer, answered_by: node };
  }

  async #answer(connection: NodeConnection, body: RequestBody): Promise<ResponseBody> {
    if (!body.type.startsWith('harness/')) return this.#withResponder(await connection.request(body), connection, body);
    if (body.type === 'harness/ready' && (await this.#system.isReady?.(connection)) === false)
      return errorBody(codes.temporarilyUnavailable, 'the ready function returned false');
    if (body.type === 'harness/ready' && this.#system.inspectsAfterSetUp === true) return { type: 'harness/ready_ok' };
    if (body.type === 'harness/set-up') {
      await this.#system.setUp?.(connection);
      return { type: 'harness/set-up_ok' };
    }
    if (body.type === 'harness/tear-down') {
      await this.#system.tearDown?.(connection);
      return { type: 'harness/tear-down_ok' };
    }
    if (body.type === 'harness/after-restart') {
      await this.#system.afterRestart?.(connection);
      return { type: 'harness/after-restart_ok' };
    }
    if (body.type === 'harness/inspect' || body.type === 'harness/ready') {
      const inspection: Inspection = await this.#system.inspect(connection);
      return { type: `${body.type}_ok`, inspection: inspection as Json };
    }
    if (body.type === 'harness/version' && this.#system.version !== undefined) {
      // A client may remember the version that it connected to, which an upgrade has replaced.
      const asked = body['reconnects'] === true ? await this.#connect() : connection;
      try {
        return { type: 'harness/version_ok', version: await this.#system.version(asked) };
      } finally {
        if (asked !== connection) this.#drop(Promise.resolve(asked));
      }
    }
    if (body.type === 'harness/remarks' && this.#system.nodeRemarks !== undefined)
      return { type: 'harness/remarks_ok', remarks: await this.#system.nodeRemarks(connection) };
    if (body.type === 'harness/peek' && this.#system.peek !== undefined)
      return await this.#system.peek(connection, body['key'] as string).then(
        (value) => ({ type: 'harness/peek_ok', value }),
        (error: unknown) => {
          if (this.#system.isAbstention?.(error) !== true) throw error;
          return { type: 'harness/peek_ok', abstains: true };
        },
      );
    if (body.type === 'harness/clock' && this.#system.clock !== undefined)
      return { type: 'harness/clock_ok', wall: (await this.#system.clock(connection)) * 1e6 };
    const task = body.type === 'harness/admin' ? this.#system.admin?.get(body['name'] as string) : undefined;
    if (task !== undefined) return await task(connection).then(() => ({ type: 'harness/admin_ok' }));
    const { membership } = this.#system;
    const nodes = body['nodes'] as unknown as readonly NodeAddresses[];
    if (body.type === 'harness/members' && membership !== undefined)
      return { type: 'harness/members_ok', members: await membership.members(connection, nodes) };
    if (body.type === 'harness/set-members' && membership !== undefined) {
      await membership.setMembers(connection, nodes, body['all'] as unknown as readonly NodeAddresses[]);
      return { type: 'harness/set-members_ok' };
    }
    return errorBody(codes.notSupported, `${this.#system.name} does not support ${body.type}`);
  }
}

export function requireTcp(address: Address): Address & { readonly kind: 'tcp' } {
  if (address.kind === 'tcp') return address;
  throw new Error('a store must have a TCP address');
}
