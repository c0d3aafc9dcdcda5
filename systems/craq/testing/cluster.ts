/** The test cluster for CRAQ, with helpers to start the chain and send common requests. */
import { invariant } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { RequestBody } from '../../../src/protocol/wire.ts';
import { TestCluster as BaseCluster } from '../../testing/cluster.ts';
import type { ClusterOptions } from '../../testing/cluster.ts';
import type { CraqDialect } from '../messages.ts';
import { CraqMachine } from '../protocol.ts';
import { openSession, read, write } from './bodies.ts';
import { lineOf, recordOf } from './trace.ts';

export class TestCluster extends BaseCluster<CraqDialect, CraqMachine> {
  constructor(options: ClusterOptions = {}) {
    super(
      {
        start: (now, context, records, effects) => new CraqMachine(now, context, records, effects),
        formatMessage: lineOf,
        formatRecord: recordOf,
      },
      options,
    );
  }

  /** Returns the trace without repeated acknowledgments, which an idle chain sends on every heartbeat. */
  override takeTrace(): string[] {
    const latest = new Map<string, string>();
    return super.takeTrace().filter((line) => {
      const [way = '', text = ''] = line.split(': ');
      if (!text.startsWith('has ')) return true;
      const isNew = latest.get(way) !== text;
      latest.set(way, text);
      return isNew;
    });
  }

  node(name: string): CraqMachine['node'] {
    return this.machine(name).node;
  }

  /** Runs until the configuration service has a leader and the chain has its leases. */
  startChain(): void {
    this.advance(3_000);
    this.takeTrace();
  }

  /** Formats the node's view of the chain as `n1-n2-n3`, in parentheses while it is inactive. */
  chain(name: string): string {
    const { chain, active } = this.node(name).configuration;
    return active ? chain.join('-') : `(${chain.join('-')})`;
  }

  /** Returns the configuration manager according to n1. */
  manager(): string {
    const { keeper: manager } = this.machine('n1').inspect();
    invariant(typeof manager === 'string', () => 'n1 knows of no configuration manager');
    return manager;
  }

  /** Runs until the node's view of the chain equals `chain`. */
  until(name: string, chain: string): void {
    for (let count = 0; this.chain(name) !== chain; count++) {
      invariant(count < 300, () => `${name} never saw the chain ${chain}; it has ${this.chain(name)}`);
      this.advance(50);
    }
  }

  /** Opens a session and returns its ID. */
  session(): number {
    const answer = this.ask('n1', openSession);
    return Number(answer?.['session']);
  }

  /** Sends a request, delivers all messages, and returns its `result`. */
  call(name: string, body: RequestBody): Json {
    const request = this.request(name, body);
    this.settle();
    return this.result(request);
  }

  /**
   * Summarizes a response as its value, its type, `code 11` for an error, or `no, 2` for a failed cas. Returns null if
   * the request is pending.
   */
  result(request: number): Json {
    const answer = this.response(request);
    if (answer?.type === 'error')
      return answer['current'] === undefined
        ? `code ${JSON.stringify(answer['code'])}`
        : `no, ${JSON.stringify(answer['current'])}`;
    return answer?.['value'] ?? answer?.type ?? null;
  }

  read(name: string, key = 'a'): Json {
    return this.call(name, read(key));
  }

  /** Starts the chain, writes a = 1, and returns the session that wrote it. */
  seed(): number {
    this.startChain();
    const session = this.session();
    this.ask('n1', write(session, 1, 1));
    this.takeTrace();
    return session;
  }
}
