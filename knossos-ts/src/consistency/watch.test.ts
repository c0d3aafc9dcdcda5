/** Long checks poll the clock regularly, so they barely overrun their time limit. */
import { describe, expect, test } from 'vitest';
import { Script } from '../testing/script.ts';
import { pairWithTies, pairOperations } from '../intake/pair-operations.ts';
import { Deciders } from './deciders.ts';
import { buildIndex } from './index/build-index.ts';
import { unlessTimeUp, createWatch } from '../check/watch.ts';

/** Two processes that alternately write and read one key, `rounds` times. */
function turns(mutator: 'write' | 'append', rounds: number): Script {
  const script = new Script();
  const list: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    list.push(round);
    script.does(round % 2, mutator, round, null);
    script.does((round + 1) % 2, 'read', null, mutator === 'write' ? round : [...list]);
  }
  return script;
}

/** Returns how often `act` polled the clock, or `late` if it timed out. */
function countPolls(act: (isLate: () => boolean) => void, isLate: boolean): number | 'late' {
  let times = 0;
  const done = unlessTimeUp(() => {
    act(() => (++times, isLate));
    return times;
  });
  return done ?? 'late';
}

const deciding =
  (script: Script, decide: (deciders: Deciders) => unknown) =>
  (isLate: () => boolean): void => {
    const operations = pairOperations(script.events);
    const indexed = buildIndex(operations);
    if (indexed.kind !== 'indexed') throw new Error(indexed.kind);
    decide(new Deciders(indexed.index, operations, { isLate, bytes: 2 ** 30 }));
  };

const views = ['sequential', 'causal-memory', 'causal-convergence', 'causal', 'pram'] as const;
const guarantees = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const;

describe.each([
  ['write', views],
  // For registers the guarantees take one pass over the history, which is as fast as reading it.
  ['append', [...views, ...guarantees]],
] as const)('for %s histories', (mutator, models) => {
  const rounds = 200;
  const script = turns(mutator, rounds);

  test.each(models)('the %s check polls the clock', (model) => {
    const act = deciding(script, (deciders) => deciders.decide(model));
    expect(countPolls(act, false)).toBeGreaterThanOrEqual(rounds - 2);
    expect(countPolls(act, true)).toBe('late');
  });

  test('building the index polls the clock', () => {
    const operations = pairOperations(script.events);
    const act = (isLate: () => boolean) => buildIndex(operations, null, createWatch(isLate));
    // Every pass over the operations polls it.
    expect(countPolls(act, false)).toBeGreaterThanOrEqual(3 * operations.length);
    expect(countPolls(act, true)).toBe('late');
  });
});

describe('the clock is polled at least once per thousand events', () => {
  const { events } = turns('write', 5_000);

  test('while events are read and paired', () => {
    for (const history of [events, new Set(events)]) {
      const act = (isLate: () => boolean) => pairWithTies(history, 'ordered', createWatch(isLate));
      expect(countPolls(act, false)).toBeGreaterThanOrEqual(events.length / 1_000);
      expect(countPolls(act, true)).toBe('late');
    }
  });

  test('during the fast path', () => {
    const act = deciding(turns('write', 5_000), (deciders) => deciders.hasOrder());
    expect(countPolls(act, false)).toBeGreaterThanOrEqual(events.length / 1_000);
    expect(countPolls(act, true)).toBe('late');
  });
});
