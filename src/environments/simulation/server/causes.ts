/**
 * Finds out what caused each write on a TCP connection, without looking at its bytes. Every write belongs to a chain,
 * which starts with a call of a client or with a timer of a service. A write continues the chain of the data that its
 * host has just received, so a chain follows a call through proxies, brokers and workers.
 *
 * This works because computing takes no virtual time: a host usually reacts at the very instant at which data arrives.
 * The chains depend only on the run, so a saved script finds its message again.
 */
import { milliseconds } from '../../../core/time.ts';
import type { MessageCause } from '../../../core/observed/unread-sites.ts';
import type { Side } from './protocols/protocol.ts';

/** The writes that one call or one firing of a timer has led to. Two chains with the same cause are distinct objects. */
export interface Chain {
  readonly cause: MessageCause;
}

export const startTimerChain = (f?: string): Chain => ({ cause: { kind: 'timer', ...(f !== undefined && { f }) } });

const times = {
  /** How long a host may take to react to data. It outlasts a few simulated syncs, and the usual delay for batching. */
  reaction: milliseconds(30),
  /** How long a reaction goes on after its first write. A later write was probably started by something else. */
  burst: milliseconds(1),
};

/** The arrival of data, of a connection, or of a call at a host. */
interface Receipt {
  readonly chain: Chain;
  at: number;
  /** When the host first wrote something in reaction. */
  reactedAt?: number | undefined;
}

export class Causes<Host> {
  readonly #now: () => number;
  readonly #last = new Map<Host, Receipt>();
  /** The last receipt that a call has led to. A heartbeat that arrives while the host is working must not hide it. */
  readonly #lastOfCall = new Map<Host, Receipt>();
  /** The chains of the calls that have not returned yet. */
  readonly #open = new WeakSet<Chain>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /**
   * Starts a chain at the host of the test's clients, and returns a function to call when the client has its result. If a
   * health check coincides with a call, the call counts.
   */
  start(clients: Host, cause: MessageCause): () => void {
    const chain = { cause };
    if (cause.kind === 'call' || this.#lastOfCall.get(clients)?.at !== this.#now()) this.#receive(clients, chain);
    this.#open.add(chain);
    return () => void this.#open.delete(chain);
  }

  /** Records that the host has started to sync a file. Its reaction is then expected to go on after the sync. */
  startSync(host: Host): void {
    const receipt = this.#findReceipt(host);
    if (receipt !== undefined) {
      receipt.at = this.#now();
      receipt.reactedAt = undefined;
    }
  }

  /** Starts to follow a connection that `caller` is opening now. */
  connect(caller: Host, server: Host): ConnectionCauses {
    const hosts = { caller, server };
    const opener = this.#react(caller);
    /** The receipt that each side has yet to answer on this connection. */
    const unanswered: Record<Side, Receipt | undefined> = {
      caller: { chain: opener, at: this.#now() },
      server: undefined,
    };
    const inFlight: Record<Side, Chain[]> = { caller: [], server: [] };
    return {
      opener,
      accept: () => void (unanswered.server = { chain: opener, at: this.#now() }),
      write: (side) => {
        const chain = this.#react(hosts[side], unanswered[side]);
        unanswered[side] = undefined;
        inFlight[side].push(chain);
        return chain;
      },
      deliver: (sender) => {
        const chain = inFlight[sender].shift() as Chain;
        const receipt = this.#receive(hosts[sender === 'caller' ? 'server' : 'caller'], chain);
        if (sender === 'caller') unanswered.server = receipt;
      },
    };
  }

  #receive(host: Host, chain: Chain): Receipt {
    const receipt = { chain, at: this.#now() };
    this.#last.set(host, receipt);
    if (chain.cause.kind === 'call') this.#lastOfCall.set(host, receipt);
    return receipt;
  }

  /** Returns the chain of a write or of a new connection. If nothing has arrived that explains it, a timer has fired. */
  #react(host: Host, unanswered?: Receipt): Chain {
    const call = this.#lastOfCall.get(host)?.chain;
    const during = call !== undefined && this.#open.has(call) ? call.cause.f : undefined;
    const receipt = this.#findReceipt(host, unanswered) ?? this.#receive(host, startTimerChain(during));
    receipt.reactedAt ??= this.#now();
    return receipt.chain;
  }

  #findReceipt(host: Host, unanswered?: Receipt): Receipt | undefined {
    const now = this.#now();
    const recent = [unanswered, this.#lastOfCall.get(host), this.#last.get(host)].filter(
      (one): one is Receipt => one !== undefined && now - one.at <= times.reaction,
    );
    return (
      recent.find(({ at }) => at === now) ??
      recent.find((one) => one === unanswered || now - (one.reactedAt ?? now) <= times.burst)
    );
  }
}

/** The events of one connection. They must be reported in the order in which they happen. */
export interface ConnectionCauses {
  /** The chain that has opened the connection. */
  readonly opener: Chain;
  accept(): void;
  /** Returns the chain of the write. */
  write(side: Side): Chain;
  /** Records that the sender's oldest write in flight has arrived. */
  deliver(sender: Side): void;
}
