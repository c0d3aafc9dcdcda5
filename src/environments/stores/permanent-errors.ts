/**
 * Detects the errors during a store's start that waiting does not fix: a login that no node accepts, and a port that
 * speaks another protocol. Both also occur briefly while a server initializes, so they count only if they persist.
 */
import { clauseOf, isLoginRejection, messageOf } from '../../core/errors.ts';
import { type Duration, inMilliseconds, seconds } from '../../core/time.ts';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { findOtherProtocol } from './port-protocol.ts';
import { isRefusal } from './start-failure.ts';

export type PermanentError =
  /** No node accepts the login. `message` is the client's error message, which includes advice. */
  | { readonly kind: 'login'; readonly message: string; readonly limitMs: number }
  | {
      readonly kind: 'protocol';
      readonly title: string;
      readonly client: string | undefined;
      readonly limitMs: number;
    };

interface Options {
  /** The start timeout that the user has set, as with `--timing start=60s`. */
  readonly start?: Duration | undefined;
  /** Whether a job or a health check is pending, which may still change a node's answer. */
  readonly isPending?: () => Promise<boolean>;
  /** Returns the time in milliseconds. */
  readonly now?: () => number;
}

interface Failing {
  since: number;
  /** The client's message, if the last attempt was a rejected login. */
  readonly rejection: string | null;
}

const minLimit = seconds(15);
const pendingIntervalMs = 1_000;

const keyOf = ({ host, port }: Endpoint): string => `${host}:${port}`;

export class PermanentErrors {
  /** The store with a wrapped `connect` function, through which this class observes every connection attempt. */
  readonly system: StoreSystem;
  readonly #options: Options;
  readonly #now: () => number;
  readonly #failing = new Map<string, Failing>();
  #hasConnected = false;
  #pendingAt = -Infinity;
  #askedAt = -Infinity;

  constructor(system: StoreSystem, options: Options) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    this.system = {
      ...system,
      // A getter, because a store's operations may be known only after a client has connected.
      get operations() {
        return system.operations;
      },
      connect: (host, port, context) => this.#record(keyOf({ host, port }), system.connect(host, port, context)),
    };
  }

  async #record<T>(key: string, connecting: Promise<T>): Promise<T> {
    // An attempt may hang, so it counts as failing until it succeeds.
    if (!this.#failing.has(key)) this.#failing.set(key, { since: this.#now(), rejection: null });
    try {
      const connection = await connecting;
      this.#hasConnected = true;
      this.#failing.delete(key);
      return connection;
    } catch (error) {
      const rejection = isLoginRejection(error) ? clauseOf(error) : null;
      if (isRefusal(messageOf(error))) this.#failing.delete(key);
      else if ((this.#failing.get(key)?.rejection === null) !== (rejection === null))
        this.#failing.set(key, { since: this.#now(), rejection });
      throw error;
    }
  }

  /**
   * Returns the endpoint's permanent error, or null if waiting may still help. Call it after each failed readiness
   * check.
   */
  async find(endpoint: Endpoint): Promise<PermanentError | null> {
    if (!this.#failing.has(keyOf(endpoint))) return null;
    if (this.#now() - this.#askedAt >= pendingIntervalMs) {
      this.#askedAt = this.#now();
      if ((await this.#options.isPending?.()) === true) this.#pendingAt = this.#now();
    }
    const failing = this.#failing.get(keyOf(endpoint));
    const limitMs = Math.max(inMilliseconds(minLimit), inMilliseconds(this.#options.start ?? minLimit));
    if (failing === undefined || this.#now() - Math.max(failing.since, this.#pendingAt) < limitMs) return null;
    if (failing.rejection !== null)
      return this.#hasConnected ? null : { kind: 'login', message: failing.rejection, limitMs };
    const found = await findOtherProtocol(endpoint, this.system.usualPorts);
    if (found !== null) return { kind: 'protocol', title: found.title, client: found.client?.name, limitMs };
    failing.since = this.#now();
    return null;
  }
}

/** `port` names the node and its port, as in `db:6379`. */
export function describePermanentError(port: string, error: PermanentError): string {
  const later = `If the store needs more than ${error.limitMs / 1000} s to get past this, add --timing start=${(4 * error.limitMs) / 1000}s.`;
  if (error.kind === 'login') return `${error.message}.\nNo node has accepted a login. ${later}`;
  const fix =
    error.client === undefined
      ? 'Give the port that the client is for'
      : `Use --client ${error.client}, or give another port`;
  return `${port} speaks the ${error.title} protocol, which the client does not. ${fix}.\n${later}`;
}
