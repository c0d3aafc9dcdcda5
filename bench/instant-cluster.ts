/** A real-time cluster whose nodes reply instantly, so that only harness is measured. */
import type { NodeId } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import { instant } from '../src/core/time.ts';
import type { ClientReceiver, Cluster, World } from '../src/environments/environment.ts';
import type { Faults } from '../src/environments/faults.ts';
import type { RequestBody, ResponseBody } from '../src/protocol/wire.ts';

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

  trace(): null {
    return null;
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
