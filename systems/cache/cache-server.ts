/**
 * A cache server with leases (section 3.2.1). It keeps nothing on disk.
 *
 * Without leases, a slow reader can select a value, be overtaken by a write and its delete, and then set the old value:
 * a stale set. With leases, the miss grants a token, the delete voids it, and the cache rejects the set.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import type { NodeContext } from '../../src/protocol/protocol.ts';
import type { Content, KeyVersion, Step, Ticket, ToCache } from './messages.ts';
import type { Settings } from './settings.ts';

type Entry =
  | { readonly kind: 'content'; readonly content: Content }
  | { readonly kind: 'lease'; readonly token: string; readonly expires: Instant };

export class CacheServer {
  readonly counters = { hits: 0, misses: 0, rejectedSets: 0 };
  readonly #context: NodeContext;
  readonly #settings: Settings;
  /** The cached values and leases by key, least recently used first. */
  readonly #entries = new Map<string, Entry>();
  #leaseCount = 0;

  constructor(context: NodeContext, settings: Settings) {
    this.#context = context;
    this.#settings = settings;
  }

  onMessage(from: NodeId, message: ToCache, step: Step): void {
    if (message.type === 'get') return this.#get(from, message.ticket, message.key, step);
    if (message.type === 'set') return this.#set(from, message.key, message.content, message.token, step);
    for (const key of message.keys) this.#delete(key, step);
    step.send(from, { type: 'deleted', keys: message.keys });
  }

  /** Returns undefined if the key is not cached. */
  peek(key: string): Json | undefined {
    const entry = this.#entries.get(key);
    return entry?.kind === 'content' ? (entry.content.value ?? null) : undefined;
  }

  #get(from: NodeId, ticket: Ticket, key: string, step: Step): void {
    const entry = this.#lookUp(key, step);
    if (entry?.kind === 'content') {
      this.counters.hits++;
      this.#use(key, entry);
      return step.send(from, { type: 'hit', ticket, content: entry.content });
    }
    this.counters.misses++;
    // Without leases, every reader may fill the cache, and the token means nothing.
    if (this.#settings.leases === 'off') return step.send(from, { type: 'miss', ticket, token: '' });
    if (entry !== undefined) return step.send(from, { type: 'miss', ticket, token: null });
    // Tokens include the incarnation, because a restart voids all leases and an old token must never be granted again.
    const { self, life } = this.#context;
    const token = `${self}.${life}.${++this.#leaseCount}`;
    this.#use(key, { kind: 'lease', token, expires: plus(step.now.monotonic, this.#settings.lease) });
    step.effects.log?.(`granted lease ${token} on ${key} to ${from}`);
    step.send(from, { type: 'miss', ticket, token });
  }

  #set(from: NodeId, key: string, content: Content, token: string, step: Step): void {
    const entry = this.#lookUp(key, step);
    const hasLease =
      entry?.kind === 'lease' && (entry.token === token || this.#settings.bugs.has('token-not-compared'));
    if (this.#settings.leases === 'on' && !hasLease) {
      this.counters.rejectedSets++;
      return step.effects.log?.(`rejected ${describe(key, content)} from ${from}, because lease ${token} is void`);
    }
    this.#use(key, { kind: 'content', content });
    step.effects.log?.(
      `cached ${describe(key, content)} from ${from} ${token === '' ? 'without a lease' : `with lease ${token}`}`,
    );
  }

  #delete({ key, version }: KeyVersion, { effects }: Step): void {
    const entry = this.#entries.get(key);
    if (entry?.kind !== 'lease' || !this.#settings.bugs.has('delete-keeps-lease')) this.#entries.delete(key);
    const isVoided = entry?.kind === 'lease' && !this.#entries.has(key);
    effects.log?.(`deleted ${key} for version ${version}${isVoided ? `, which voids lease ${entry.token}` : ''}`);
  }

  /**
   * Returns the key's entry, unless it is an expired lease. Leases expire so that a failed lease holder does not keep
   * the key out of the cache. Safety does not depend on clocks.
   */
  #lookUp(key: string, { now }: Step): Entry | undefined {
    const entry = this.#entries.get(key);
    return entry?.kind === 'lease' && now.monotonic >= entry.expires ? undefined : entry;
  }

  #use(key: string, entry: Entry): void {
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    if (this.#entries.size <= this.#settings.capacity) return;
    const [oldest = key] = this.#entries.keys();
    this.#entries.delete(oldest);
  }
}

const describe = (key: string, { value = null }: Content): string => `${key}=${JSON.stringify(value)}`;
