/** Real-time clusters and systems that reply instantly, so that only harness is measured. */
import type { NodeId } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import { instant, type Now } from '../src/core/time.ts';
import { attachTo } from '../src/environments/attached/attached.ts';
import { attach } from '../src/environments/running/running-cluster.ts';
import type { ClientReceiver, Cluster, World } from '../src/environments/environment.ts';
import type { Faults } from '../src/environments/faults.ts';
import type { ClientContext, ClientEffects, ClientInput, ClientMachine } from '../src/protocol/client.ts';
import type { AnyProtocolSystem, StoreSystem } from '../src/protocol/system.ts';
import type { RequestBody, ResponseBody } from '../src/protocol/wire.ts';
import { toDefinedStore } from '../src/store-api/defined-store.ts';

interface Request {
  readonly receiver: ClientReceiver;
  readonly attempt: number;
  readonly body: RequestBody;
}

export class InstantCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  readonly #startedAt = process.hrtime.bigint();
  readonly #state = new Map<string, Json>();
  #requests: Request[] = [];

  constructor(nodes: readonly NodeId[]) {
    this.nodes = nodes;
    this.world = {
      now: () => instant(Number(process.hrtime.bigint() - this.#startedAt)),
      after: (delay, fire) => {
        const timer = setTimeout(fire, delay / 1e6);
        return () => clearTimeout(timer);
      },
      connect: (_client, receiver) => ({
        request: (attempt, _node, body) => this.#request({ receiver, attempt, body }),
        close: () => {},
      }),
    };
    this.faults = {
      kinds: new Set(),
      inject: (_id, _fault, done) => done({ ok: false, error: 'faults are not supported' }),
      heal: (_id, done) => done({ ok: true, value: '' }),
      inspect: (_node, done) => done({ ok: true, value: { role: 'replica' } }),
      peek: (_node, key, done) => done({ ok: true, value: this.#state.get(key) ?? null }),
    };
  }

  run(start: (finish: () => void) => void): Promise<void> {
    return new Promise((resolve) => start(resolve));
  }

  findings(): readonly [] {
    return [];
  }

  observations(): readonly [] {
    return [];
  }

  finalObservations(): readonly [] {
    return [];
  }

  async [Symbol.asyncDispose](): Promise<void> {}

  /** Answers requests in the next turn of the event loop, as a socket would. */
  #request(request: Request): void {
    if (this.#requests.push(request) > 1) return;
    setImmediate(() => {
      const all = this.#requests;
      this.#requests = [];
      for (const { receiver, attempt, body } of all) receiver.reply(attempt, this.#answer(body));
    });
  }

  #answer({ type, key, value }: RequestBody): ResponseBody {
    const name = key as string;
    const current = this.#state.get(name) ?? null;
    if (type === 'read') return { type: 'ok', value: current };
    const [from, to] = type === 'write' ? [current, value ?? null] : (value as readonly [Json, Json]);
    if (from !== current) return { type: 'ok', value: { swapped: false, current } };
    this.#state.set(name, to);
    return { type: 'ok', value: type === 'write' ? to : { swapped: true } };
  }
}

/** A client that forwards calls and replies unchanged. */
class DirectClient implements ClientMachine {
  readonly #context: ClientContext;
  #attempt = 0;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') {
      const { f, key, value } = input.call;
      effects.setTimer('operation', this.#context.operationTimeout);
      effects.request(++this.#attempt, this.#context.home, { type: f, key, value });
    } else if (input.kind === 'reply') {
      effects.clearTimer('operation');
      effects.complete({ type: 'ok', value: input.body['value'] as Json }, this.#context.home);
    }
  }
}

/** A placeholder system. It is never deployed, because the instant cluster replaces its nodes. */
export const instantSystem: AnyProtocolSystem = {
  kind: 'protocol',
  name: 'instant',
  summary: 'Replies instantly.',
  protocol: {
    name: 'instant',
    start: () => {
      throw new Error('The instant system is not deployed.');
    },
  },
  client: (context) => new DirectClient(context),
  claims: () => [],
  options: [],
  bugs: [],
  operations: ['read', 'write', 'cas'],
};

const values = new Map<string, Json>();

/**
 * An in-memory store with a plain async client that replies instantly. It is driven by the same code as a real cluster.
 */
export const instantStore: StoreSystem = toDefinedStore({
  name: 'instant',
  ports: { client: 1 },
  command: () => ['never-started'],
  client: () => ({
    read: async (key) => values.get(key) ?? null,
    write: async (key, value) => void values.set(key, value),
    cas: async (key, from, to) => (values.get(key) ?? null) === from && values.set(key, to) === values,
  }),
  claim: 'linearizable',
}).standalone;

/**
 * Starts a cluster of `instantStore`. The node addresses are placeholders: nothing listens there, and the client never
 * connects.
 */
export async function instantStoreCluster(nodes: readonly NodeId[]): Promise<Cluster> {
  const deployment = { system: instantStore, options: { bug: null, values: {} }, bug: null, nodes, seed: 1 };
  const addresses = nodes.map(() => ({ host: '127.0.0.1', port: 1, text: '127.0.0.1:1' }));
  const attachment = attachTo(nodes, instantStore, addresses, null, new Set());
  return await attach({ ...deployment, directory: null }, attachment, new AbortController().signal);
}
