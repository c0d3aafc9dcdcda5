/** Correct stores in memory, each with anomalies that every checker of its histories must find. */
import { type Value, valueKey } from 'knossos-ts';
import { type Call, type Context, type Store, claims } from './histories.ts';

type Create = (context: Context) => Store;

const same = (one: Value, other: Value): boolean => valueKey(one) === valueKey(other);
const keyCount = 2;
/** A key that only the anomalies use. */
const spare = keyCount;
const perKey = <T>(create: () => T): T[] => Array.from({ length: keyCount + 1 }, create);
const eachKey = (call: (key: number) => Call): Call[] => perKey(() => 0).map((_, key) => call(key));
/** A call that the store acknowledges without a result. */
const update = (f: string, key: Value, input: Value, apply: () => unknown): Call => ({
  f,
  key,
  input,
  apply: () => (apply(), null),
});

export const register =
  (...functions: readonly ('write' | 'cas' | 'insert')[]): Create =>
  ({ random, key, fresh }) => {
    const values = perKey((): Value => null);
    const read = (at: number): Call => ({ f: 'read', key: key(at), apply: () => values[at]! });
    const change = (f: string, at: number, to = fresh(), from = values[at] ?? fresh()): Call => {
      if (f === 'write') return update(f, key(at), to, () => (values[at] = to));
      const apply = (): Value => {
        const applies = same(values[at]!, f === 'cas' ? from : null);
        if (applies) values[at] = to;
        return f === 'cas' ? { swapped: applies } : { inserted: applies };
      };
      return { f, key: key(at), input: f === 'cas' ? [from, to] : to, apply };
    };
    return {
      first: () => [change(functions[0]!, 0), ...functions.map((f) => change(f, 0))],
      next: () =>
        random.chance(0.4) ? read(random.below(keyCount)) : change(random.pick(functions), random.below(keyCount)),
      final: () => eachKey(read),
      anomalies: {
        'garbage read': () => [change(functions[0]!, spare), claims('read', key(spare), null, fresh())],
        'garbage value': () => ((values[spare] = fresh()), []),
        'aborted read': (value = fresh()) => [
          claims(functions[0]!, key(spare), value, null, 'fail'),
          claims('read', key(spare), null, value),
          change(functions[0]!, spare),
        ],
      },
    };
  };

/** `write` is the function that changes a key, and `wrap` turns the completed parts into the result. */
export const transactions =
  (read: string, write: string, wrap = (parts: Value): Value => parts): Create =>
  ({ random, key, fresh }) => {
    const values = perKey((): Value => null);
    const txn = (parts: readonly (readonly [string, number, Value])[]): Call => ({
      f: 'txn',
      input: parts.map(([f, at, value]) => [f, key(at), value]),
      apply: () =>
        wrap(
          parts.map(([f, at, value]) => {
            if (f === write) values[at] = f === 'append' ? [...((values[at] ?? []) as Value[]), value] : value;
            return [f, key(at), f === write ? value : values[at]!];
          }),
        ),
    });
    const readOf = (value: Value): Call =>
      claims('txn', null, [[read, key(spare), null]], wrap([[read, key(spare), write === 'append' ? [value] : value]]));
    const part = (): readonly [string, number, Value] =>
      random.chance(0.5) ? [read, random.below(keyCount), null] : [write, random.below(keyCount), fresh()];
    return {
      first: () => [txn([[write, 0, fresh()]]), txn([[write, 0, fresh()]])],
      next: () => txn(Array.from({ length: 1 + random.below(3) }, part)),
      final: () => eachKey((at) => txn([[read, at, null]])),
      anomalies: { 'garbage read': () => [readOf(fresh())] },
    };
  };

export const versionedRegisters: Create = ({ random, key, fresh }) => {
  const states = perKey(() => ({ value: null as Value, version: 0 }));
  const read = (at: number): Call => ({
    f: 'txn',
    input: [['r', key(at), null]],
    apply: () => ({ committed: true, parts: [['r', key(at), states[at]!]] }),
  });
  const write = (at: number, version = states[at]!.version, value = fresh()): Call => {
    const parts = [
      ['c', key(at), version],
      ['w', key(at), value],
    ];
    const apply = (): Value => {
      if (states[at]!.version !== version) return { committed: false, current: [['c', key(at), states[at]!.version]] };
      states[at] = { value, version: version + 1 };
      return { committed: true, parts };
    };
    return { f: 'txn', input: parts, apply };
  };
  return {
    next: () => (random.chance(0.4) ? read : write)(random.below(keyCount)),
    final: () => eachKey(read),
    anomalies: {
      'garbage read': () => [
        {
          ...read(spare),
          apply: () => ({ committed: true, parts: [['r', key(spare), { value: fresh(), version: 1 }]] }),
        },
      ],
    },
  };
};

/** An object that only grows: a set, a counter, a list or a string. `initial` is its first value. */
const growing =
  <T extends Value>(initial: T, draw: (context: Context) => Value, add: (state: T, input: Value) => T) =>
  (change: string, observe: string, isKeyed = true): Create =>
  (context) => {
    const { random, key } = context;
    const states = perKey(() => initial);
    const keyOf = (at: number) => (isKeyed ? key(at) : null);
    const pick = () => (isKeyed ? random.below(keyCount) : 0);
    const read = (at: number): Call => ({ f: observe, key: keyOf(at), apply: () => states[at]! });
    const grow = (at: number, input = draw(context)): Call =>
      update(change, keyOf(at), input, () => (states[at] = add(states[at]!, input)));
    const all = (call: (at: number) => Call): readonly Call[] => (isKeyed ? eachKey(call) : [call(0)]);
    return {
      first: () => all((at) => grow(at)),
      next: () => (random.chance(0.4) ? read(pick()) : grow(pick())),
      final: () => all(read),
      anomalies: {
        // An amount must be too large for the adds that timed out to explain it.
        'lost update': () => [claims(change, keyOf(0), typeof initial === 'number' ? 10_000 : draw(context), null)],
        'invented update': () => {
          states[0] = add(states[0]!, typeof initial === 'number' ? 10_000 : draw(context));
          return [];
        },
      },
    };
  };

export const collection = growing<readonly Value[]>(
  [],
  ({ fresh }) => fresh(),
  (all, one) => [...all, one],
);
export const counter = growing<number>(
  0,
  ({ random }) => 1 + random.below(5),
  (sum, one) => sum + Number(one),
);
export const text = growing<string>(
  '',
  ({ fresh }) => `(${valueKey(fresh())})`,
  (all, one) => all + (one as string),
);

export const queue: Create = ({ random, key, fresh }) => {
  const queues = perKey((): Value[] => []);
  const enqueue = (at: number, value = fresh()): Call =>
    update('enqueue', key(at), value, () => queues[at]!.push(value));
  const dequeue = (at: number): Call => ({ f: 'dequeue', key: key(at), apply: () => queues[at]!.shift() ?? null });
  return {
    first: () => eachKey((at) => enqueue(at)),
    next: () => (random.chance(0.5) ? enqueue : dequeue)(random.below(keyCount)),
    final: () => eachKey((at) => ({ f: 'drain', key: key(at), apply: () => queues[at]!.splice(0) })),
    anomalies: {
      'lost message': () => [claims('enqueue', key(spare), fresh(), null)],
      'lost copy': (value = fresh()) => [enqueue(spare, value), claims('enqueue', key(spare), value, null)],
      'invented message': () => [claims('dequeue', key(spare), null, fresh())],
    },
  };
};

export const lock =
  (hasOwners: boolean): Create =>
  ({ random, key, fresh }) => {
    const owners = perKey((): Value => null);
    const held = new Map<number, Call>();
    const acquire = (process: number, at: number, owner = fresh()): Call => {
      const input = hasOwners ? owner : null;
      const release = (): Value => (same(owners[at]!, owner) ? (owners[at] = null) : false);
      return {
        f: 'acquire',
        key: key(at),
        input,
        apply: () => owners[at] === null && ((owners[at] = owner), true),
        onOk: (result) => result && held.set(process, { f: 'release', key: key(at), input, apply: release }),
      };
    };
    return {
      next(process) {
        const release = held.get(process);
        held.delete(process);
        return release ?? acquire(process, random.below(keyCount));
      },
      // The first of these calls times out, so that two processes make the others.
      anomalies: {
        'two owners': () => [
          acquire(-1, spare),
          { ...acquire(-1, 0), type: 'info' },
          { ...acquire(-1, spare), apply: () => true },
        ],
      },
    };
  };

export const bank: Create = ({ random }) => {
  const balances = [100, 100, 100];
  const read: Call = { f: 'read', apply: () => Object.fromEntries(balances.entries()) };
  const transfer = (from = random.below(3), to = (from + 1) % 3, amount = 1 + random.below(2)): Call =>
    update('transfer', null, { from, to, amount }, () => ((balances[from]! -= amount), (balances[to]! += amount)));
  return {
    first: () => [read, transfer()],
    next: () => (random.chance(0.4) ? read : transfer()),
    final: () => [read],
    anomalies: { 'wrong total': () => (balances[0]!++, []) },
  };
};

/** The logs of all forms. Offsets have gaps, and a poll returns only a few messages. */
function createLogs({ random }: Context) {
  const logs = perKey((): (readonly [number, Value])[] => []);
  return {
    append(at: number, message: Value): number {
      const offset = (logs[at]!.at(-1)?.[0] ?? -1) + random.pick([1, 1, 3]);
      logs[at]!.push([offset, message]);
      return offset;
    },
    read: (at: number, from: number, limit = 3) => logs[at]!.filter(([offset]) => offset >= from).slice(0, limit),
    /** The anomalies, given a function that sends a message to the spare log. */
    anomalies: (send: (message: Value) => Call, fresh: () => Value): Store['anomalies'] => ({
      *'lost write'() {
        yield send(fresh());
        logs[spare]!.pop();
        logs[spare]!.push([100, logs[spare]!.length]);
        yield send(fresh());
        logs[spare]!.splice(-2, 1);
      },
      *'unseen write'() {
        yield send(fresh());
        logs[spare]!.pop();
      },
      *'duplicate message'(message = fresh()) {
        yield send(message);
        logs[spare]!.push([100, message]);
      },
      *'aborted read'() {
        yield { ...send(fresh()), type: 'fail' };
      },
      'invented message': () => (logs[spare]!.push([100, fresh()]), []),
    }),
  };
}

/** A key as the field of a poll's result. */
const field = (key: Value): string => (typeof key === 'string' ? key : JSON.stringify(key));
/** Enough polls for the final phase to last 30 s. */
const finalPolls = 10;

/** A log whose polls name their offset: a store's if `isKeyed` is set, and otherwise a node program's. */
export const log =
  (isKeyed: boolean): Create =>
  (context) => {
    const { random, key, fresh } = context;
    const logs = createLogs(context);
    const send = (at: number, input = fresh()): Call => ({
      f: 'send',
      key: key(at),
      input,
      apply: () => logs.append(at, input),
    });
    const poll = (at: number, from: number, limit?: number): Call => {
      const read = () => logs.read(at, from, limit);
      if (isKeyed) return { f: 'poll', key: key(at), input: from, apply: read };
      return { f: 'poll', input: { [field(key(at))]: from }, apply: () => ({ [field(key(at))]: read() }) };
    };
    return {
      first: () => [send(0)],
      next: () => (random.chance(0.5) ? send(random.below(keyCount)) : poll(random.below(keyCount), 0)),
      *final() {
        yield* eachKey((at) => poll(at, 0, Infinity));
        const end = (logs.read(spare, 0, Infinity).at(-1)?.[0] ?? -1) + 1;
        for (let count = 0; count < finalPolls; count++) yield poll(spare, end);
      },
      anomalies: logs.anomalies((message) => send(spare, message), fresh),
    };
  };

/**
 * A log in the form of jepsen.tests.kafka. If `isGeneral` is set, operations have several parts, some offsets are
 * unknown, and consumers change their logs, rewind and subscribe.
 */
export const kafka =
  (isGeneral: boolean): Create =>
  (context) => {
    const { random, key, fresh } = context;
    const logs = createLogs(context);
    const consumers = new Map<number, Map<number, number>>();
    type Part = readonly [input: Value, apply: () => Value];
    const send = (at: number, message = fresh()): Part => [
      ['send', key(at), message],
      (offset = logs.append(at, message)) => [
        'send',
        key(at),
        [isGeneral && random.chance(0.2) ? random.pick([null, -1]) : offset, message],
      ],
    ];
    const poll = (process: number, limit?: number): Part => [
      ['poll'],
      () => {
        const positions = consumers.get(process)!;
        const polled = [...positions].map(([at, from]) => [at, logs.read(at, from, limit)] as const);
        for (const [at, messages] of polled) for (const [offset] of messages) positions.set(at, offset + 1);
        return ['poll', Object.fromEntries(polled.map(([at, messages]) => [field(key(at)), messages]))];
      },
    ];
    const call = (f: string, ...parts: readonly Part[]): Call => ({
      f,
      input: parts.map(([input]) => input),
      apply: () => parts.map(([, apply]) => apply()),
    });
    const move = (process: number, f: string, keys: readonly number[]): Call => ({
      ...update(f, null, keys.map(key), () => {
        const before = consumers.get(process);
        const start = (at: number): number =>
          f === 'seek-to-beginning'
            ? 0
            : ((f === 'assign' ? before?.get(at) : undefined) ?? (isGeneral ? random.below(4) : 0));
        consumers.set(
          process,
          new Map([...(f.startsWith('seek') ? (before ?? []) : []), ...keys.map((at) => [at, start(at)] as const)]),
        );
      }),
      type: 'ok',
    });
    const anySend = (): Part => send(random.below(keyCount));
    return {
      first: () => [call('send', send(0))],
      next(process) {
        const own = consumers.get(process);
        if (own === undefined) return move(process, 'assign', [0, 1]);
        if (isGeneral && random.chance(0.15))
          return random.chance(0.3)
            ? move(process, 'seek-to-beginning', [...own.keys()])
            : move(process, random.pick(['assign', 'assign', 'subscribe']), random.pick([[0], [1], [0, 1]]));
        if (isGeneral && random.chance(0.3))
          return random.chance(0.5) ? call('send', anySend(), anySend()) : call('txn', anySend(), poll(process));
        return random.chance(0.5) ? call('send', anySend()) : call('poll', poll(process));
      },
      *final() {
        for (const f of ['assign', 'seek-to-beginning']) yield move(-1, f, [0, 1, spare]);
        for (let count = 0; count < finalPolls; count++) yield call('poll', poll(-1, Infinity));
      },
      anomalies: logs.anomalies((message) => call('send', send(spare, message)), fresh),
    };
  };

export const watch: Create = ({ random, key, fresh }) => {
  const changes: { revision: number; name: Value; value: Value }[][] = [];
  const put = (names = [key(0), key(1)].slice(random.below(2)), value = fresh()): Call => ({
    f: 'putKeys',
    key: 'prefix',
    input: { names, value },
    apply: () => changes.push(names.map((name) => ({ revision: changes.length + 1, name, value }))),
  });
  const follow = (from: number, edit = (all: typeof changes) => all): Call => ({
    f: 'watchKeys',
    key: 'prefix',
    input: { from, until: 1000, milliseconds: 1, progress: false },
    apply: () => edit(changes.slice(from - 1)).map((events) => ({ events })),
  });
  return {
    first: () => [put(), put(), put()],
    next: () => (random.chance(0.6) ? put() : follow(1 + random.below(changes.length))),
    final: () => [follow(1)],
    anomalies: {
      'missing event': () => [follow(1, (all) => all.toSpliced(1, 1))],
      'duplicate event': () => [follow(1, (all) => all.toSpliced(1, 0, all[0]!))],
    },
  };
};

export const echo =
  (wrap: (text: Value) => Value): Create =>
  ({ fresh }) => ({
    next: (_, input = fresh()) => ({ f: 'echo', input, type: 'ok', apply: () => wrap(input) }),
    anomalies: { 'wrong reply': () => [claims('echo', null, fresh(), wrap(fresh()))] },
  });

export const uniqueIds: Create = ({ fresh, value }) => ({
  next: () => ({ f: 'generate', apply: fresh }),
  anomalies: { 'duplicate id': () => [0, 1].map(() => claims('generate', null, null, value(10_000))) },
});

export const jobs: Create = () => {
  const done: number[] = [];
  let count = 0;
  const submit = (job = ++count): Call => update('submit', null, job, () => done.push(job));
  const list: Call = { f: 'listDone', apply: () => [...done] };
  return {
    first: () => [submit()],
    next: () => submit(),
    final: () => [list, list],
    anomalies: {
      'lost job': () => [claims('submit', null, ++count, null)],
      'duplicate job': () => (done.push(1), []),
      'refused job': () => [{ ...submit(), type: 'fail' }],
    },
  };
};

/** The service whose invariants are in routes.ts. */
export const orders: Create = ({ random }) => {
  const ids: string[] = [];
  let count = 0;
  const order = (id = `id${++count}`): Call => update('order', id, null, () => ids.push(id));
  const read = (key: string): Call => ({ f: 'readInvariant', key, apply: () => [...ids] });
  return {
    first: () => [order(), read('always')],
    next: () => (random.chance(0.7) ? order() : read('always')),
    final: () => [read('eventually'), read('eventually')],
    anomalies: {
      'lost order': () => [claims('order', 'lost', null, null)],
      'stale read': () => [claims('readInvariant', 'always', null, [])],
    },
  };
};

export const raftLog: Create = ({ fresh }) => {
  const applied: Value[] = [];
  const submit = (input = fresh()): Call => ({
    f: 'submit',
    input,
    apply: () => ({ index: applied.push(input), applied: [...applied] }),
  });
  return {
    first: () => [submit()],
    next: () => submit(),
    final: () => [submit()],
    anomalies: { 'conflicting commands': () => ((applied[0] = fresh()), []) },
  };
};
