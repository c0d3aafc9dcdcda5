/** The test cluster for CRAQ, with helpers to start the chain and send common requests. */
import { invariant } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import { TestCluster as BaseCluster } from '../../testing/cluster.ts';
import type { ClusterOptions } from '../../testing/cluster.ts';
import type { CraqDialect } from '../messages.ts';
import type { CraqMachine } from '../protocol.ts';
import { craq } from '../system.ts';
import { openSession, write } from '../../testing/session-bodies.ts';
import { formatMessage, formatRecord } from './trace.ts';

export class TestCluster extends BaseCluster<CraqDialect, CraqMachine> {
  constructor(options: ClusterOptions = {}) {
    super(craq, options, { formatMessage, formatRecord });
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
    this.advanceUntil(() => this.chain(name) === chain);
  }

  /** Opens a session and returns its ID. */
  session(): number {
    const answer = this.ask('n1', openSession);
    return Number(answer?.['session']);
  }

  /** Returns a request's result. A failed cas is formatted as `no, 2`, where 2 is the key's current value. */
  override result(request: number): Json {
    const current = this.response(request)?.['current'];
    return current === undefined ? super.result(request) : `no, ${JSON.stringify(current)}`;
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
