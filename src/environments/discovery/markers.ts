/** Finds out which services hold the same data, by writing a marker through each and looking for it at the others. */
import { clauseOf } from '../../core/errors.ts';
import type { NodeConnection } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { RequestBody, ResponseBody } from '../../protocol/wire.ts';

/** A port on which the client works. */
export interface Target {
  readonly service: string;
  readonly node: string;
  readonly port: number;
  /** Calls `use` with a new connection. `nodes` restricts the nodes that the client knows. Rejects after a timeout. */
  call<T>(use: (connection: NodeConnection) => Promise<T>, nodes?: readonly Target[], timeoutMs?: number): Promise<T>;
}

const value = 7_340_033;
/** The first setup may have to wait for an election. A later one may have been given only replicas. */
const setUpTimeoutsMs = { first: 60_000, later: 5_000 };

/** The functions that write a marker, each with the function that reads it. */
const pairs = [
  ['write', 'read'],
  ['insert', 'read'],
  ['add', 'elements'],
  ['increment', 'count'],
  ['txn', 'txn'],
  ['enqueue', 'dequeue'],
  ['enqueue', 'drain'],
  ['send', 'poll'],
] as const;

/** Unless the store is a log, `send` and `poll` may be its client's own helpers, which must not be called. */
export const findPair = ({ operations, workload }: StoreSystem): (typeof pairs)[number] | undefined =>
  pairs.find((pair) => pair.every((f) => operations.includes(f)) && (pair[0] !== 'send' || workload === 'log'));

export const readRequest = (type: string, key: string): RequestBody =>
  type === 'txn' ? { type, txn: [['read', key, null]] } : { type, key };

export class Markers {
  /** The last error of each service. */
  readonly problems: Map<string, string> = new Map();
  readonly #system: StoreSystem;
  /** The marker that was written through each target, with the targets that have returned it. */
  readonly #markers = new Map<Target, { readonly key: string; readonly holders: Set<Target> }>();
  /** For each target that has redirected a call, the nodes that it named. */
  readonly #redirects = new Map<Target, Set<unknown>>();
  #isSetUp = false;
  #pass = 0;

  constructor(system: StoreSystem) {
    this.#system = system;
  }

  /** Returns the disjoint groups. A target that only redirects belongs to the node that it names, or to the largest group. */
  groups(targets: readonly Target[]): readonly (readonly Target[])[] {
    // Without a way to write and read a marker, the client's answers are the only evidence.
    if (findPair(this.#system) === undefined) return [targets];
    let groups: (readonly Target[])[] = [];
    const join = (members: readonly Target[]): void => {
      const isJoined = (group: readonly Target[]): boolean => group.some((one) => members.includes(one));
      const joined = new Set([...groups.filter(isJoined).flat(), ...members]);
      groups = [...groups.filter((group) => !isJoined(group)), [...joined]].toSorted((a, b) => b.length - a.length);
    };
    for (const { holders } of this.#markers.values()) if (holders.size > 0) join([...holders]);
    for (const [target, nodes] of this.#redirects) {
      const named = [...nodes].flatMap((name) => targets.find(({ node }) => node === name) ?? []);
      if (named.length > 0) join([target, ...named]);
    }
    const placed = groups.flat();
    const [largest] = groups;
    if (largest !== undefined)
      join([...largest, ...[...this.#redirects.keys()].filter((one) => !placed.includes(one))]);
    return groups;
  }

  /** Writes one more marker per group, and looks for all markers at the targets that are not known to share them. */
  async advance(targets: readonly Target[]): Promise<void> {
    const [write, read] = findPair(this.#system) ?? [];
    if (write === undefined || read === undefined) return;
    const pass = this.#pass++;
    if (!this.#isSetUp) this.#isSetUp = await this.#setUp(targets, pass, setUpTimeoutsMs.first);
    const groups = this.groups(targets);
    const unplaced = targets.filter((one) => !groups.flat().includes(one));
    // An unrelated store needs a setup of its own.
    if (groups.length > 0 && pass % 5 === 4) await this.#setUp(unplaced, pass, setUpTimeoutsMs.later);
    const writers = [...unplaced, ...groups.flatMap((group) => group[pass % group.length] ?? [])];
    const mark = async (writer: Target): Promise<void> => {
      // Each attempt has a new key, because another shard may own the last one.
      const key = `marker-${writer.node}-${writer.port}-${pass}`;
      if (await this.#write(writer, write, key)) this.#markers.set(writer, { key, holders: new Set() });
    };
    await Promise.all(writers.filter((one) => !this.#markers.has(one)).map(mark));
    for (const [writer, { key, holders }] of this.#markers) {
      const known = this.groups(targets).find((group) => group.some((one) => holders.has(one))) ?? [];
      const look = async (reader: Target): Promise<void> => {
        // A read consumes the marker of a queue.
        if (write === 'enqueue') await this.#write(writer, write, key);
        if (await this.#finds(reader, read, key)) holders.add(reader);
      };
      await Promise.all(targets.filter((one) => !known.includes(one)).map(look));
    }
  }

  /** The first attempts show the setup only these targets, because it may form a cluster from all nodes that it sees. */
  async #setUp(targets: readonly Target[], pass: number, timeoutMs: number): Promise<boolean> {
    const target = targets[pass % targets.length];
    const setUp = async (connection: NodeConnection) => (await this.#system.setUp?.(connection), true);
    const nodes = this.#isSetUp || pass < 2 || pass % 2 === 0 ? targets : undefined;
    return (await target?.call(setUp, nodes, timeoutMs).catch(this.#record(target, 'setup'))) === true;
  }

  async #write(target: Target, type: string, key: string): Promise<boolean> {
    const part = this.#system.transactions?.includes('list-append') === true ? 'append' : 'write';
    const body = type === 'txn' ? { type, txn: [[part, key, value]] } : { type, key, value };
    const reply = await target
      .call((connection) => this.#request(target, connection, body))
      .catch(this.#record(target, type));
    return reply?.type === `${type}_ok`;
  }

  /** Prefers `peek`, because a client may send its reads to another node. */
  async #finds(target: Target, type: string, key: string): Promise<boolean> {
    const system = this.#system;
    const look = async (connection: NodeConnection): Promise<unknown> => {
      if (type === 'read' && system.peek !== undefined)
        try {
          return await system.peek(connection, key);
        } catch (error) {
          if (system.isAbstention?.(error) !== true) throw error;
        }
      const reply = await this.#request(target, connection, readRequest(type, key));
      return reply['value'] ?? reply['txn'];
    };
    const found = await target.call(look).catch(this.#record(target, type));
    return type === 'count' ? Number(found) >= value : [found].flat(3).includes(value);
  }

  async #request(target: Target, connection: NodeConnection, body: RequestBody): Promise<ResponseBody> {
    const reply = await connection.request(body);
    if ('redirect' in reply) this.#redirects.set(target, new Set(this.#redirects.get(target)).add(reply['redirect']));
    else if (reply.type === 'error') throw new Error(reply['text'] as string);
    return reply;
  }

  /** Keeps the error of a failed setup, which explains the errors that follow. */
  #record({ service }: Target, f: string): (error: unknown) => undefined {
    return (error) => {
      if (this.#isSetUp || f === 'setup' || !this.problems.has(service))
        this.problems.set(service, `${f} failed: ${clauseOf(error)}`);
    };
  }
}
