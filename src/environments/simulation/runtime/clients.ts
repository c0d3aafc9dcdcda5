/**
 * The connections between clients and simulated nodes. By default, they have low latency and are never partitioned,
 * because clients run on the control node. A node that is down refuses connections, so no byte of the
 * request is sent. A node that dies before replying resets the connection.
 */
import { chosenStream } from '../../../core/choices.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import { type Duration, microseconds, milliseconds } from '../../../core/time.ts';
import { type Encoded, type Encoder, encodeAsText } from '../../../protocol/encoding.ts';
import { type ClientId, type ResponseBody, decodeFrame, withField } from '../../../protocol/wire.ts';
import type { ClientConnection, ClientReceiver, NetworkProfile } from '../../environment.ts';
import type { Transit } from './message-observer.ts';
import type { TransportHooks } from './network.ts';
import type { SimulatedNode } from './node.ts';
import type { Timeline } from './timeline.ts';

/** The network conditions for client requests. */
type ClientProfile = Pick<NetworkProfile, 'clientDelay' | 'lateShare' | 'latest'>;

const noDelays: ClientProfile = { lateShare: 0, latest: milliseconds(0) };

interface Client {
  readonly id: ClientId;
  readonly receive: ClientReceiver;
  /** The constant delay of each message. */
  readonly delay: number;
  /** The attempts that each node has received but not answered. */
  readonly pending: Map<NodeId, Set<number>>;
}

const minLatency = microseconds(50);
const maxLatency = microseconds(250);

export class SimulatedClients {
  readonly #timeline: Timeline;
  readonly #random: Random;
  /**
   * The random stream that selects late requests. It is separate so that late requests do not affect the other random
   * numbers.
   */
  readonly #late: Random;
  readonly #profile: ClientProfile;
  readonly #encode: Encoder;
  readonly #hooks: TransportHooks;
  /** Looks up a node. Returns undefined if the client cannot reach it. */
  readonly #node: (id: NodeId, client: ClientId) => SimulatedNode | undefined;
  readonly #clients = new Map<ClientId, Client>();

  constructor(
    timeline: Timeline,
    random: Random,
    node: (id: NodeId, client: ClientId) => SimulatedNode | undefined,
    profile: ClientProfile = noDelays,
    hooks: TransportHooks = {},
    encode: Encoder = encodeAsText,
  ) {
    this.#encode = encode;
    this.#hooks = hooks;
    this.#timeline = timeline;
    this.#random = random;
    this.#late = random.fork('late');
    this.#profile = profile;
    this.#node = node;
  }

  /** Opens a connection. With `isUndelayed`, it is exempt from the profile's delays. */
  connect(id: ClientId, receive: ClientReceiver, isUndelayed = false): ClientConnection {
    const client: Client = {
      id,
      receive,
      delay: isUndelayed ? 0 : (this.#profile.clientDelay ?? 0),
      pending: new Map(),
    };
    this.#clients.set(id, client);
    return {
      request: (attempt, to, body) => {
        const frame = this.#encode({ src: id, dest: to, body: withField(body, { msg_id: attempt }) });
        const transit = this.#hooks.messages?.sent(id, to, frame.toString());
        const extraDelay = isUndelayed ? 0 : this.#chooseExtraDelay(id, to, body.type);
        if (extraDelay > 0) transit?.delayed();
        this.#schedule(id, () => this.#arrive(client, attempt, to, frame, transit), extraDelay);
      },
      close: () => {
        if (this.#clients.get(id) === client) this.#clients.delete(id);
      },
    };
  }

  /**
   * Delivers a reply. The reply is lost if the client has closed its connection, or if the node has died since the
   * request. With `isForAnyNode`, the reply may come from a different node than the request was sent to, because
   * requests can be forwarded.
   */
  answer(from: NodeId, to: ClientId, frame: Encoded, isForAnyNode = false): void {
    const transit = this.#hooks.messages?.sent(from, to, frame.toString());
    this.#schedule(to, () => {
      const client = this.#clients.get(to);
      if (client === undefined) return transit?.dropped('down');
      const body = decodeFrame(frame).body as ResponseBody;
      const attempt = body['in_reply_to'] as number;
      const asked = isForAnyNode
        ? [...client.pending.values()].find((open) => open.has(attempt))
        : client.pending.get(from);
      if (asked?.delete(attempt) !== true) return transit?.dropped('lost');
      transit?.handled();
      this.#timeline.trace(to, 'reply', frame);
      client.receive.reply(attempt, body);
    });
  }

  /** Resets the connections of all clients that are waiting for a reply from `node`. Called when the node dies. */
  reset(node: NodeId): void {
    for (const [id, client] of this.#clients) {
      const attempts = client.pending.get(node);
      if (attempts === undefined) continue;
      client.pending.delete(node);
      for (const attempt of attempts)
        this.#schedule(id, () => this.#fail(id, client, attempt, 'after', `connection to ${node} was reset`));
    }
  }

  #arrive(client: Client, attempt: number, to: NodeId, frame: Encoded, transit: Transit | undefined): void {
    const { id } = client;
    const node = this.#node(to, id);
    if (node === undefined || !node.running) {
      transit?.dropped('down');
      this.#schedule(id, () => this.#fail(id, client, attempt, 'before', `connection to ${to} was refused`));
      return;
    }
    let pending = client.pending.get(to);
    if (pending === undefined) client.pending.set(to, (pending = new Set()));
    pending.add(attempt);
    node.receiveClient(frame, transit);
  }

  #fail(id: ClientId, client: Client, attempt: number, when: 'before' | 'after', why: string): void {
    if (this.#clients.get(id) !== client) return;
    this.#timeline.trace(id, 'undeliverable', `${attempt} ${when}`);
    client.receive.undeliverable(attempt, when, why);
  }

  #schedule(id: ClientId, fire: () => void, extraDelay = 0): void {
    const random = chosenStream(this.#hooks.choices, `${id} latency`, this.#random);
    const delay = (this.#clients.get(id)?.delay ?? 0) + extraDelay;
    this.#timeline.after((minLatency + random.below(maxLatency - minLatency) + delay) as Duration, fire);
  }

  #chooseExtraDelay(from: ClientId, to: NodeId, type: string): number {
    const { lateShare, latest } = this.#profile;
    if (lateShare === 0) return 0;
    const draw = (): number => (this.#late.chance(lateShare) ? Math.floor(this.#late.unit() * latest) : 0);
    const { choices } = this.#hooks;
    if (choices === undefined) return draw();
    return choices.transmission({ from, to, type }, [0, 0], () => ({ delay: draw(), duplicates: [] })).delay ?? 0;
  }
}
