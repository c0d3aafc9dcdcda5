/**
 * A look-aside cache, after Nishtala et al., "Scaling Memcache at Facebook" (NSDI 2013). Section numbers in this folder
 * refer to that paper.
 *
 * The first node is the database, and each other node is a cache for a part of the keys. Every node is also a web server.
 * This file routes messages to the roles. Read `web-server.ts`, `cache-server.ts` and `database.ts`, in that order.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, Input, Machine, NodeContext, Protocol } from '../../src/protocol/protocol.ts';
import { CacheServer } from './cache-server.ts';
import { Database } from './database.ts';
import { type CacheTypes, type LogRecord, type Step, databaseOf } from './messages.ts';
import { parseSettings } from './settings.ts';
import { WebServer } from './web-server.ts';

export const cacheProtocol: Protocol<CacheTypes> = {
  name: 'cache',
  start: (_now, context, records, effects) => new CacheNode(context, records, effects),
};

class CacheNode implements Machine<CacheTypes> {
  readonly #self: NodeId;
  readonly #webServer: WebServer;
  /** Stays empty on the database node. */
  readonly #cache: CacheServer;
  readonly #database: Database | null;

  constructor(context: NodeContext, records: Iterable<LogRecord>, effects: Effects<CacheTypes>) {
    const { self, nodes, options } = context;
    const settings = parseSettings(options);
    this.#self = self;
    this.#webServer = new WebServer(context, settings);
    this.#cache = new CacheServer(context, settings);
    this.#database = self === databaseOf(nodes) ? new Database(nodes, settings, records, effects) : null;
  }

  step(now: Now, input: Input<CacheTypes>, effects: Effects<CacheTypes>): void {
    const local: CacheTypes['message'][] = [];
    const step: Step = {
      now,
      effects,
      send: (to, message) => (to === this.#self ? void local.push(message) : effects.send(to, message)),
    };
    if (input.kind === 'request') this.#webServer.onRequest(input.id, input.body, step);
    else if (input.kind === 'message') this.#deliver(input.from, input.message, step);
    else if (input.kind === 'timer' && input.timer === 'invalidate') this.#database?.onTimer(step);
    else if (input.kind === 'timer') this.#webServer.onTimer(Number(input.timer.split(' ')[1]), step);
    for (const message of local) this.#deliver(this.#self, message, step);
  }

  inspect(): Inspection {
    if (this.#database !== null) return { role: 'database' };
    return { role: 'cache', diskless: true, counters: { ...this.#cache.counters } };
  }

  /**
   * Returns the database's value or the cached value. A cache returns undefined for keys that it does not hold, so the
   * `eventual` check compares only cached values with the database.
   */
  peek(key: string): Json | undefined {
    return (this.#database ?? this.#cache).peek(key);
  }

  #deliver(from: NodeId, message: CacheTypes['message'], step: Step): void {
    switch (message.type) {
      case 'get':
      case 'set':
      case 'delete':
        return this.#cache.onMessage(from, message, step);
      case 'select':
      case 'update':
      case 'deleted':
        return this.#database?.onMessage(from, message, step);
      case 'hit':
      case 'miss':
      case 'selected':
      case 'updated':
        return this.#webServer.onReply(message, step);
    }
  }
}
