/**
 * Detects a store that has several writers and no leader, such as MySQL in multi-primary mode, or one database behind
 * several proxies. In such a store, every writer reports that it leads. However, several nodes also report this if they
 * never formed a cluster, or if they lead shards that the test did not declare. To rule out these cases, the watch
 * checks that each writer can read the writes of the others. Each replication group is considered separately.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, findRivalLeaders } from '../../../core/inspection.ts';
import type { Json } from '../../../core/json.ts';
import { type Cancel, type Duration, milliseconds, seconds } from '../../../core/time.ts';
import type { ClientConnection, World } from '../../../environments/environment.ts';
import type { Attempt, Call } from '../../../protocol/client.ts';
import { answerOf, requestOf } from '../../../protocol/key-value.ts';
import { maxCallTimeout } from '../../../protocol/store-timing.ts';
import type { System } from '../../../protocol/system.ts';
import type { KeyDeletion } from '../../../protocol/watches.ts';
import type { ClientId, ResponseBody } from '../../../protocol/wire.ts';
import type { Mark } from '../../history/marks.ts';

/**
 * How long the same nodes must all claim to lead before they are probed. Even in a store with a single leader, the
 * claims of the old and the new leader may overlap for a moment.
 */
const steadyTime = seconds(3);
const retries = { interval: milliseconds(100), max: 600 };

/** A write to an unused key, and a call whose result shows that write. */
interface Probe {
  readonly write: Call;
  readonly read: Call;
  readonly shows: (result: Json) => boolean;
  /** Set if the read cannot be retried, because it also writes: a retry could see the effect of the first attempt. */
  readonly isSingleUse?: true;
}

/** Returns a probe made of functions that the store's client supports, or undefined if it has no suitable pair. */
function chooseProbe({ operations, transactions = [] }: System, key: string): Probe | undefined {
  const value = 7919;
  const call = (f: string, input: Json = null): Call => ({ f, key, value: input });
  const shows = (result: Json): boolean =>
    typeof result === 'object' && result !== null ? Object.values(result).some(shows) : result === value;
  const update = transactions.includes('list-append') ? 'append' : 'write';
  const pairs = { write: 'read', insert: 'read', add: 'elements', increment: 'count', enqueue: 'dequeue' };
  const probes: readonly Probe[] = [
    ...Object.entries(pairs).map(([write, read]) => ({ write: call(write, value), read: call(read), shows })),
    { write: call('send', value), read: call('poll', 0), shows },
    { write: call('txn', [[update, key, value]]), read: call('txn', [['read', key, null]]), shows },
    {
      write: call('putKeys', { names: ['a'], value }),
      read: call('deleteKey', 'a'),
      shows: (result) => (result as KeyDeletion).deleted,
    },
    { write: call('acquire', 'a'), read: call('acquire', 'b'), shows: (result) => result === false, isSingleUse: true },
  ];
  return probes.find(({ write, read }) => operations.includes(write.f) && operations.includes(read.f));
}

/** The name of a replication group. Undefined in a cluster without groups. */
type Group = string | undefined;

export class WriterWatch {
  readonly #system: System;
  readonly #world: World;
  readonly #onLeaderless: (writers: readonly NodeId[], group: Group) => void;
  /** The last response of each node. */
  readonly #inspections = new Map<NodeId, Inspection>();
  readonly #checks = new Map<Group, SharingCheck>();
  /**
   * The groups that had several leaders when the first fault started, or null before that fault. Only these groups are
   * still probed. If another group gets several leaders later, that is a split brain.
   */
  #candidates: ReadonlySet<Group> | null = null;
  #count = 0;
  #isClosed = false;

  constructor(system: System, world: World, onLeaderless: (writers: readonly NodeId[], group: Group) => void) {
    this.#system = system;
    this.#world = world;
    this.#onLeaderless = onLeaderless;
  }

  /** Whether some group has several leaders. */
  get isChecking(): boolean {
    return this.#checks.size > 0;
  }

  get isBeforeFaults(): boolean {
    return this.#candidates === null;
  }

  /** Must be called with every mark of the history. */
  marked({ mark }: Mark): void {
    if (mark === 'begin') this.#candidates ??= new Set(this.#checks.keys());
  }

  /** Must be called after every successful inspection. */
  inspected(node: NodeId, inspection: Inspection): void {
    if (this.#isClosed || this.#candidates?.size === 0) return;
    const rivals = findRivalLeaders(this.#inspections.set(node, inspection));
    for (const [group, check] of this.#checks) {
      if (rivals.get(group)?.join() === check.writers.join()) continue;
      check.close();
      this.#checks.delete(group);
    }
    for (const [group, writers] of rivals) {
      if (this.#checks.has(group) || this.#candidates?.has(group) === false) continue;
      const done = (): void => this.#onLeaderless(writers, group);
      this.#checks.set(group, new SharingCheck(this.#system, this.#world, `writers-${++this.#count}`, writers, done));
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const check of this.#checks.values()) check.close();
  }
}

/** A write at one node, to be read at another. */
interface Pair {
  readonly writer: NodeId;
  readonly reader: NodeId;
  /** The probe whose write has succeeded on `writer`. Absent until then. */
  probe?: Probe;
}

/**
 * Checks that the writers share their data, and calls `done` once each writer has read a write of every other writer.
 * The check has one request in flight at a time.
 */
class SharingCheck {
  readonly writers: readonly NodeId[];
  readonly #system: System;
  readonly #world: World;
  readonly #name: string;
  readonly #done: () => void;
  readonly #connection: ClientConnection;
  /** The remaining steps. Each pair occurs twice: for its write, and later for its read. */
  readonly #steps: Pair[];
  #attempt: Attempt = 0;
  #retries = 0;
  #onResult: (attempt: Attempt, body: ResponseBody | null) => void = () => {};
  #cancel: Cancel = () => {};

  constructor(system: System, world: World, name: string, writers: readonly NodeId[], done: () => void) {
    this.#system = system;
    this.#world = world;
    this.#name = name;
    this.writers = writers;
    this.#done = done;
    const pairs = writers.flatMap((writer) =>
      writers.flatMap((reader) => (reader === writer ? [] : { writer, reader })),
    );
    // Delay writes to the other nodes until each has read a write from the first node. They may not have joined the
    // cluster yet, and an early write could keep them from joining.
    const first = pairs.slice(0, writers.length - 1);
    const others = pairs.slice(writers.length - 1);
    this.#steps = [...first, ...first, ...others, ...others];
    this.#connection = world.connect(`harness-${name}` as ClientId, {
      reply: (attempt, body) => this.#onResult(attempt, body),
      undeliverable: (attempt) => this.#onResult(attempt, null),
    });
    this.#continueAfter(steadyTime);
  }

  close(): void {
    this.#cancel();
    this.#connection.close();
  }

  #continueAfter(delay: Duration): void {
    this.#cancel = this.#world.after(delay, () => this.#step());
  }

  #step(): void {
    const [pair] = this.#steps;
    if (pair === undefined) return (this.close(), this.#done());
    const attempt = ++this.#attempt;
    const isWritten = pair.probe !== undefined;
    // Each attempt to write uses a new key. A failed write may have taken effect, or it may have failed because its key
    // belongs to another group.
    const probe = pair.probe ?? chooseProbe(this.#system, `${this.#name}-${attempt}`);
    if (probe === undefined) return this.close();
    const call = isWritten ? probe.read : probe.write;
    this.#onResult = (answered, body) => {
      if (answered !== attempt) return;
      this.#onResult = () => {};
      this.#cancel();
      const answer = body && answerOf(call, body);
      if (answer?.type === 'ok' && (!isWritten || probe.shows(answer.value))) {
        pair.probe = probe;
        this.#steps.shift();
        this.#step();
      } else if (++this.#retries > retries.max || (isWritten && probe.isSingleUse === true)) this.close();
      else this.#continueAfter(retries.interval);
    };
    this.#cancel = this.#world.after(maxCallTimeout, () => this.#onResult(attempt, null));
    this.#connection.request(attempt, isWritten ? pair.reader : pair.writer, requestOf(call));
  }
}
