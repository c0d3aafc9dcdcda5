/**
 * The connections between clients and simulated nodes. They are short and never cut, because clients run next to the
 * control node; only requests can be late. A node that is down refuses connections, so no byte of a request was sent. A
 * node that dies before it has answered resets the connection.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import type { Duration } from '../../core/time.ts';
import { microseconds, milliseconds } from '../../core/time.ts';
import type { ClientId, RequestBody, ResponseBody } from '../../protocol/wire.ts';
import { decodeFrame, encodeFrame, withField } from '../../protocol/wire.ts';
import type { SimulatedNode } from './node.ts';
import type { Timeline } from './timeline.ts';

export interface SimulatedReceiver {
  reply(attempt: number, body: ResponseBody): void;
  undeliverable(attempt: number, when: 'before' | 'after', why: string): void;
}

export interface SimulatedConnection {
  request(attempt: number, node: NodeId, body: RequestBody): void;
  close(): void;
}

/** How long requests take. */
export interface ClientWeather {
  /** The share of requests that arrive up to `latest` late. */
  readonly lateShare: number;
  readonly latest: Duration;
}

const punctual: ClientWeather = { lateShare: 0, latest: milliseconds(0) };

interface Client {
  readonly receive: SimulatedReceiver;
  /** By node: the attempts that it has received and not answered. */
  readonly pending: Map<NodeId, Set<number>>;
}

const nearest = microseconds(50);
const farthest = microseconds(250);

export class SimulatedClients {
  readonly #timeline: Timeline;
  readonly #random: Random;
  /** A separate stream, so that late requests do not affect the other random numbers. */
  readonly #late: Random;
  readonly #weather: ClientWeather;
  readonly #node: (id: NodeId) => SimulatedNode | undefined;
  readonly #clients = new Map<ClientId, Client>();

  constructor(
    timeline: Timeline,
    random: Random,
    node: (id: NodeId) => SimulatedNode | undefined,
    weather: ClientWeather = punctual,
  ) {
    this.#timeline = timeline;
    this.#random = random;
    this.#late = random.fork('late');
    this.#weather = weather;
    this.#node = node;
  }

  /** `isPunctual`: its requests are never late. */
  connect(id: ClientId, receive: SimulatedReceiver, isPunctual = false): SimulatedConnection {
    const client: Client = { receive, pending: new Map() };
    this.#clients.set(id, client);
    return {
      request: (attempt, to, body) => {
        const frame = encodeFrame(id, to, withField(body, { msg_id: attempt }));
        this.#later(() => this.#arrive(client, attempt, to, frame), isPunctual ? 0 : this.#lateness());
      },
      close: () => {
        if (this.#clients.get(id) === client) this.#clients.delete(id);
      },
    };
  }

  /** Delivers a node's answer. It is lost if the client has closed, or if the node has died since the request. */
  answer(from: NodeId, to: ClientId, frame: string): void {
    this.#later(() => {
      const client = this.#clients.get(to);
      if (client === undefined) return;
      const body = decodeFrame(frame).body as ResponseBody;
      const attempt = body['in_reply_to'] as number;
      if (client.pending.get(from)?.delete(attempt) !== true) return;
      this.#timeline.trace(to, 'reply', frame);
      client.receive.reply(attempt, body);
    });
  }

  /** Called when the node has died: clients that wait for its answer see that the connection was reset. */
  reset(node: NodeId): void {
    for (const [id, client] of this.#clients) {
      const attempts = client.pending.get(node);
      if (attempts === undefined) continue;
      client.pending.delete(node);
      for (const attempt of attempts)
        this.#later(() => this.#fail(id, client, attempt, 'after', `connection to ${node} was reset`));
    }
  }

  #arrive(client: Client, attempt: number, to: NodeId, frame: string): void {
    const node = this.#node(to);
    if (node === undefined || !node.running) {
      const id = decodeFrame(frame).src as ClientId;
      this.#later(() => this.#fail(id, client, attempt, 'before', `connection to ${to} was refused`));
      return;
    }
    let pending = client.pending.get(to);
    if (pending === undefined) client.pending.set(to, (pending = new Set()));
    pending.add(attempt);
    node.receiveClient(frame);
  }

  #fail(id: ClientId, client: Client, attempt: number, when: 'before' | 'after', why: string): void {
    if (this.#clients.get(id) !== client) return;
    this.#timeline.trace(id, 'undeliverable', `${attempt} ${when}`);
    client.receive.undeliverable(attempt, when, why);
  }

  #later(fire: () => void, lateness = 0): void {
    this.#timeline.after((nearest + this.#random.below(farthest - nearest) + lateness) as Duration, fire);
  }

  #lateness(): number {
    const { lateShare, latest } = this.#weather;
    return lateShare > 0 && this.#late.chance(lateShare) ? Math.floor(this.#late.unit() * latest) : 0;
  }
}
