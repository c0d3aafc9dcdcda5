import { describe, expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { Script } from '../../testing/script.ts';
import { HistoryError } from '../../history/history-error.ts';
import { checkTransactions } from '../check-transactions.ts';
import { transactionModels } from '../models.ts';

type Part = readonly [f: string, key: string, value: Value];

const r = (key: string): Part => ['r', key, null];
const seen = (key: string, version: number, value: Value): Part => ['r', key, { value, version }];
/** Compares the version and writes the next one. */
const w = (key: string, over: number, value: Value): readonly Part[] => [
  ['c', key, over],
  ['w', key, value],
];
const committed = (parts: readonly Part[]): Value => ({ committed: true, parts });
const refused = (...current: Part[]): Value => ({ committed: false, current });

/** Builds histories of transactions, as `Script` does for single keys. */
class Bank {
  readonly script = new Script(null);

  writes(process: number, ...parts: readonly (readonly Part[])[]): this {
    this.script.does(process, 'txn', parts.flat(), committed(parts.flat()));
    return this;
  }

  reads(process: number, ...parts: readonly Part[]): this {
    this.script.does(
      process,
      'txn',
      parts.map(([, key]) => r(key)),
      committed(parts),
    );
    return this;
  }

  get events(): readonly HistoryEvent[] {
    return this.script.events;
  }
}

/** Returns the verdict of each model, and a summary of the counterexample to strict serializability. */
function found(events: Iterable<HistoryEvent>) {
  const { verdicts } = checkTransactions(events);
  const valid = transactionModels.map((model) => verdicts.get(model)?.valid);
  const strict = verdicts.get('strict-serializable');
  if (strict?.valid !== false) return { valid };
  const { anomaly, sentence, verified, cycle } = strict.counterexample;
  return { valid, anomaly, sentence, verified, rules: cycle.map(({ rule }) => rule) };
}

const none = [false, false, false];

test('sequential transfers and reads are strictly serializable', () => {
  const { events } = new Bank()
    .writes(1, w('alice', 0, 'a1'), w('bob', 0, 'b1'))
    .writes(2, w('alice', 1, 'a2'), w('bob', 1, 'b2'))
    .reads(3, seen('alice', 2, 'a2'), seen('bob', 2, 'b2'));

  expect(found(events)).toEqual({ valid: [true, true, true] });
});

test('a stale read violates only strict serializability, unless it misses a write of its own process', () => {
  const bank = (process: number) =>
    new Bank()
      .writes(1, w('alice', 0, 'a1'))
      .writes(1, w('alice', 1, 'a2'))
      .reads(process, seen('alice', 1, 'a1')).events;

  expect(found(bank(2))).toMatchInlineSnapshot(`
    {
      "anomaly": "G-single-realtime",
      "rules": [
        "realtime",
        "rw",
      ],
      "sentence": "Process 2's transaction #4 saw version 1 of alice, although process 1's transaction #2 (which writes alice) had overwritten it and completed 1 ms earlier.",
      "valid": [
        false,
        true,
        true,
      ],
      "verified": true,
    }
  `);
  expect(found(bank(1))).toMatchObject({ valid: [false, false, true], anomaly: 'G-single-process', verified: true });
});

test('a fractured read violates all models', () => {
  const { events } = new Bank()
    .writes(1, w('alice', 0, 'a1'), w('bob', 0, 'b1'))
    .reads(2, seen('alice', 1, 'a1'), seen('bob', 0, null));

  expect(found(events)).toEqual({
    valid: none,
    anomaly: 'G-single',
    sentence:
      "Process 2's transaction #2 saw the write to alice by process 1's transaction #0 (which writes alice and bob), " +
      'but missed its write to bob.',
    verified: true,
    rules: ['wr', 'rw'],
  });
});

describe('an indeterminate transaction', () => {
  const open = (): Bank => {
    const bank = new Bank().writes(1, w('alice', 0, 'a1'), w('bob', 0, 'b1'));
    bank.script.invoke(2, 'txn', [...w('alice', 1, 'a2'), ...w('bob', 1, 'b2')]).info(2, 'txn');
    return bank;
  };

  test('need not have committed if it was never observed', () => {
    expect(found(open().reads(3, seen('alice', 1, 'a1'), seen('bob', 1, 'b1')).events)).toEqual({
      valid: [true, true, true],
    });
  });

  test('may commit at any later time', () => {
    const bank = open()
      .reads(3, seen('alice', 1, 'a1'))
      .reads(3, seen('bob', 2, 'b2'));
    expect(found(bank.events)).toEqual({ valid: [true, true, true] });
  });

  test('committed all of its writes if one was observed', () => {
    const bank = open()
      .reads(3, seen('alice', 2, 'a2'))
      .reads(3, seen('bob', 1, 'b1'));
    expect(found(bank.events)).toMatchObject({
      valid: [false, false, true],
      anomaly: 'G-single-process',
      verified: true,
    });
  });

  test('cannot have committed before it was invoked', () => {
    const bank = new Bank();
    bank.script.invoke(3, 'txn', [r('alice')]).ok(3, 'txn', committed([seen('alice', 1, 'a1')]));
    bank.script.invoke(2, 'txn', w('alice', 0, 'a1')).info(2, 'txn');
    expect(found(bank.events)).toMatchObject({ valid: [false, true, true], anomaly: 'G1c-realtime', verified: true });
  });

  test('makes the verdict unknown if an observed version number has two possible writers', () => {
    const bank = open();
    bank.script.invoke(4, 'txn', w('alice', 1, 'a3')).info(4, 'txn');
    bank.script.does(5, 'txn', w('alice', 1, 'a4'), refused(['c', 'alice', 2]));
    expect(found(bank.events)).toEqual({ valid: ['unknown', 'unknown', 'unknown'] });
    bank.reads(5, seen('alice', 2, 'a3'));
    expect(found(bank.events)).toEqual({ valid: [true, true, true] });
  });
});

describe('direct anomalies', () => {
  test('two writes that overwrite the same version are a lost update', () => {
    const { events } = new Bank().writes(1, w('alice', 0, 'a1')).writes(2, w('alice', 0, 'a2'));
    expect(found(events)).toEqual({
      valid: none,
      anomaly: 'lost-update',
      sentence:
        "Process 1's transaction #0 (which writes alice) and process 2's transaction #2 (which writes alice) both " +
        'overwrote version 0 of alice, so one of the writes was lost.',
      verified: true,
      rules: [],
    });
  });

  test('reading from a failed or rejected transaction is G1a', () => {
    const failed = new Bank();
    failed.script.invoke(1, 'txn', w('alice', 0, 'a1')).fail(1, 'txn');
    expect(found(failed.reads(2, seen('alice', 1, 'a1')).events)).toMatchObject({
      anomaly: 'G1a',
      sentence:
        'Process 2\'s transaction #2 saw "a1" (version 1) in alice, but its writer, process 1\'s transaction #0, failed.',
      verified: true,
    });
    const rejected = new Bank();
    rejected.script.does(1, 'txn', w('alice', 1, 'a1'), refused(['c', 'alice', 0]));
    expect(found(rejected.reads(2, seen('alice', 2, 'a1')).events)).toMatchObject({ anomaly: 'G1a', verified: true });
  });

  test('reading an intermediate write is G1b', () => {
    const { events } = new Bank()
      .writes(1, [...w('alice', 0, 'a0'), ['w', 'alice', 'a1']])
      .reads(2, seen('alice', 1, 'a0'));
    expect(found(events)).toMatchObject({ valid: none, anomaly: 'G1b', verified: true });
  });

  test('reading a value or a version that was never written is garbage', () => {
    expect(found(new Bank().reads(1, seen('alice', 0, 7)).events)).toMatchObject({
      anomaly: 'garbage',
      verified: true,
    });
    expect(found(new Bank().writes(1, w('alice', 3, 'a4')).events)).toMatchObject({
      anomaly: 'garbage',
      sentence:
        "Process 1's transaction #0 (which writes alice) saw version 3 of alice, which no transaction can have written.",
      verified: true,
    });
  });

  test('reading a value under the wrong version number is an incompatible version', () => {
    const { events } = new Bank().writes(1, w('alice', 0, 'a1')).reads(2, seen('alice', 2, 'a1'));
    expect(found(events)).toMatchObject({ anomaly: 'incompatible-version', verified: true });
  });

  test('seeing two states of a key, or a rejection with matching versions, is an internal anomaly', () => {
    const both = new Bank();
    both.script.does(1, 'txn', [['c', 'alice', 0], r('alice')], committed([['c', 'alice', 0], seen('alice', 1, 'a1')]));
    expect(found(both.events)).toMatchObject({ anomaly: 'internal', verified: true });
    const idle = new Bank();
    idle.script.does(1, 'txn', w('alice', 0, 'a1'), refused(['c', 'alice', 0]));
    expect(found(idle.events)).toMatchObject({ anomaly: 'internal', verified: true });
  });
});

describe('cycles', () => {
  test('transactions that overwrite each other form G0', () => {
    const { events } = new Bank()
      .writes(1, w('alice', 0, 'a1'), w('bob', 1, 'b2'))
      .writes(2, w('alice', 1, 'a2'), w('bob', 0, 'b1'));
    expect(found(events)).toMatchObject({ valid: none, anomaly: 'G0', rules: ['ww', 'ww'], verified: true });
  });

  test('transactions that read from each other form G1c', () => {
    const see = (one: string, two: string): readonly Part[] => [...w(one, 0, one), seen(two, 1, two)];
    const { script, events } = new Bank();
    const one = see('alice', 'bob');
    const other = see('bob', 'alice');
    script.invoke(1, 'txn', one).invoke(2, 'txn', other).ok(1, 'txn', committed(one)).ok(2, 'txn', committed(other));
    expect(found(events)).toMatchObject({ valid: none, anomaly: 'G1c', rules: ['wr', 'wr'], verified: true });
  });

  test('write skew is G2-item', () => {
    const look = (key: string, at: string): readonly Part[] => [seen(at, 0, null), ...w(key, 0, key)];
    const { events } = new Bank().writes(1, look('alice', 'bob')).writes(2, look('bob', 'alice'));
    expect(found(events)).toMatchObject({ valid: none, anomaly: 'G2-item', rules: ['rw', 'rw'], verified: true });
    expect(found(events).sentence).toMatchInlineSnapshot(
      `"Dependency cycle: process 1's transaction #0 must precede process 2's transaction #2, because the first saw version 0 of bob, which the second overwrote; process 2's transaction #2 must precede process 1's transaction #0, because the first saw version 0 of alice, which the second overwrote."`,
    );
  });

  test('a long fork is G-nonadjacent', () => {
    const { script, events } = new Bank();
    const reader = (process: number, ...sight: readonly Part[]) => {
      script.ok(process, 'txn', committed(sight));
    };
    script.invoke(1, 'txn', w('alice', 0, 'a1')).invoke(2, 'txn', w('bob', 0, 'b1'));
    for (const process of [3, 4]) script.invoke(process, 'txn', [r('alice'), r('bob')]);
    reader(3, seen('alice', 1, 'a1'), seen('bob', 0, null));
    reader(4, seen('alice', 0, null), seen('bob', 1, 'b1'));
    script.ok(1, 'txn', committed(w('alice', 0, 'a1'))).ok(2, 'txn', committed(w('bob', 0, 'b1')));

    expect(found(events)).toMatchObject({
      valid: none,
      anomaly: 'G-nonadjacent',
      rules: ['wr', 'rw', 'wr', 'rw'],
      verified: true,
    });
  });
});

describe('the reported cycle', () => {
  const cycleLengths = (events: readonly HistoryEvent[]) => {
    const { verdicts } = checkTransactions(events);
    return transactionModels.map((model) => {
      const verdict = verdicts.get(model);
      return verdict?.valid === false ? verdict.counterexample.cycle.length : null;
    });
  };

  /** Each transaction reads the key that the next one writes, and misses that write. */
  function ring(size: number): readonly HistoryEvent[] {
    const { script, events } = new Bank();
    const parts = (at: number): readonly Part[] => [seen(`x${(at + 1) % size}`, 0, null), ...w(`x${at}`, 0, 1)];
    for (let at = 0; at < size; at++) script.invoke(at, 'txn', parts(at));
    for (let at = 0; at < size; at++) script.ok(at, 'txn', committed(parts(at)));
    return events;
  }

  test('is as short as each model allows', () => {
    const bank = new Bank();
    for (let version = 0; version < 40; version++)
      bank.writes(version % 4, w('alice', version, version), w(`x${version}`, 0, 0));

    expect(cycleLengths(bank.reads(3, seen('alice', 1, 0)).events)).toEqual([2, 4, null]);
  });

  test('is truncated in the sentence, but keeps all of its edges', () => {
    const { sentence = '', rules, verified } = found(ring(8));

    expect(sentence).toMatch(/; 3 more edges lead back to process 0's transaction #0\.$/u);
    expect(sentence.split('must precede')).toHaveLength(6);
    expect([rules?.length, verified]).toEqual([8, true]);
  });

  test('is found even if the search for the shortest cycle exhausts its budget', () => {
    const { script, events } = new Bank();
    const size = 2_000;
    // A chain of writes by one process, each of which starts a search along the rest of that process.
    for (let at = 0; at < size; at++) script.does(0, 'txn', w(`x${at}`, 0, 1), committed(w(`x${at}`, 0, 1)));
    const parts = (from: number, to: number): readonly Part[] => [seen(`x${from}`, 1, 1), ...w(`x${to}`, 0, 1)];
    for (let at = size; at < size + 5; at++) script.does(at, 'txn', parts(at - 1, at), committed(parts(at - 1, at)));
    const stale = [seen(`x${size + 4}`, 1, 1), seen('x0', 0, null)];
    script.does(1, 'txn', [r(`x${size + 4}`), r('x0')], committed(stale));

    expect(cycleLengths(events)).toEqual([2, 8, null]);
  });

  test('of a non-monotonic read names the version that was seen earlier', () => {
    const { events } = new Bank()
      .writes(1, w('alice', 0, 'a1'))
      .reads(2, seen('alice', 1, 'a1'))
      .reads(2, seen('alice', 0, null));
    const open = events.filter(({ process, type }) => process !== 1 || type === 'invoke');
    expect(found(open).sentence).toMatchInlineSnapshot(
      `"Process 2's transaction #4 saw version 0 of alice, although the same process had already seen version 1 of alice in process 2's transaction #2."`,
    );
  });
});

test('a single-key read is matched to a version by its value', () => {
  const bank = new Bank().writes(1, w('alice', 0, 'a1')).writes(1, w('alice', 1, 'a2'));
  const read = new Script('alice').does(2, 'read', null, 'a1').events;
  const events = [...bank.events, ...read.map((event, index) => ({ ...event, index: 4 + index, time: 5e6 + index }))];
  expect(found(events)).toMatchObject({ valid: [false, true, true], anomaly: 'G-single-realtime', verified: true });
});

test('a blind write makes the verdict unknown, but does not hide a violation', () => {
  const blind = new Bank().writes(1, [['w', 'alice', 'a1']]).reads(2, seen('alice', 1, 'a1'));
  expect(found(blind.events)).toEqual({ valid: ['unknown', 'unknown', 'unknown'] });
  expect(found(blind.writes(1, w('bob', 0, 'b1')).reads(2, seen('bob', 0, null)).events)).toMatchObject({
    valid: [false, 'unknown', 'unknown'],
  });
});

test('a rejection that omits the mismatched version makes the verdict unknown', () => {
  const withResult = (...current: Part[]): Bank => {
    const bank = new Bank().writes(1, w('bob', 0, 'b1'));
    bank.script.does(2, 'txn', [...w('alice', 0, 'a1'), ...w('bob', 0, 'b2')], refused(...current));
    return bank;
  };
  expect(found(withResult(['c', 'alice', 0]).events)).toEqual({ valid: ['unknown', 'unknown', 'unknown'] });
  expect(found(withResult(['c', 'bob', 1]).events)).toEqual({ valid: [true, true, true] });
  expect(found(withResult(['c', 'alice', 0], ['c', 'bob', 0]).events)).toMatchObject({
    anomaly: 'internal',
    verified: true,
  });
});

test('a committed transaction that omits a read result makes the verdict unknown', () => {
  const withResult = (...parts: Part[]): Bank => {
    const bank = new Bank().writes(1, w('alice', 0, 'a1'));
    bank.script.does(2, 'txn', [r('alice'), r('bob')], committed(parts));
    return bank;
  };
  const alice = seen('alice', 1, 'a1');
  const bob = seen('bob', 0, null);
  expect(found(withResult(bob, alice).events)).toEqual({ valid: [true, true, true] });
  expect(found(withResult(alice).events)).toEqual({ valid: ['unknown', 'unknown', 'unknown'] });
  expect(found(withResult().events)).toEqual({ valid: ['unknown', 'unknown', 'unknown'] });
});

test('an unsupported function is an error', () => {
  const { events } = new Script().does(1, 'write', 5, null);
  expect(() => checkTransactions(events)).toThrow(
    new HistoryError('Event 0: expected the function to be read or txn, found "write" (key 17)', { index: 0 }),
  );
});

test('a timeout makes all verdicts unknown', () => {
  const { events } = new Bank().writes(1, w('alice', 0, 'a1'));
  const { verdicts } = checkTransactions(events, { milliseconds: -1 });
  expect([...verdicts.values()].map((verdict) => verdict.valid)).toEqual(['unknown', 'unknown', 'unknown']);
});
