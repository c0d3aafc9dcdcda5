import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import { observedValue, producedValue, refusal } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { sampleSize } from '../../testing/sample-size.ts';
import { type Random, seeded } from '../../testing/seeded.ts';
import { staleReads } from '../staleness/staleness.ts';
import { toEvents } from '../testing/events-of.ts';
import { createOracle } from '../testing/oracle.ts';
import { smallOverlaps, smallRegisters } from '../testing/small-histories.ts';
import { decidedModels } from '../testing/trial.ts';
import { twoViews } from '../testing/two-views.ts';

/** Turns about half of the writes into deletes, and the values that they wrote and the initial 0 into null. */
function withDeletes(history: readonly Operation[], random: Random): readonly Operation[] {
  const deletes = history.filter(({ f }) => f === 'write' && random() < 0.5);
  const isGone = (key: Value, value: Value): boolean =>
    value === 0 || deletes.some((one) => one.key === key && one.input === value);
  return history.map((one) => {
    if (deletes.includes(one)) return { ...one, f: 'delete', input: null, output: null };
    const seen = observedValue(one);
    const erased = seen !== undefined && isGone(one.key, seen) ? observing(one, null) : one;
    // A refused cas keeps an expected value that no operation writes.
    return refusal(one) === undefined ? erased : { ...erased, input: [-1, (one.input as Value[])[1] ?? null] };
  });
}

function observing(operation: Operation, value: Value): Operation {
  if (operation.f === 'read') return { ...operation, output: value };
  if (refusal(operation) !== undefined) return { ...operation, output: { swapped: false, current: value } };
  return { ...operation, input: [value, (operation.input as Value[])[1] ?? null] };
}

const uniqueValue = ({ id }: Operation): number => 1000 + id;

/** Lists the histories with unique values and the initial value 0 that look like this one to a client. */
function readings(history: readonly Operation[]): Operation[][] {
  const alternatives = history.map((one): Operation[] => {
    if (one.f === 'delete') return [{ ...one, f: 'write', input: uniqueValue(one) }];
    if (observedValue(one) !== null) return [one];
    const sources = history.filter((other) => other.key === one.key && producedValue(other) === null);
    return [0, ...sources.map(uniqueValue)].map((value) => observing(one, value));
  });
  return alternatives.reduce<Operation[][]>(
    (all, some) => all.flatMap((own) => some.map((one) => [...own, one])),
    [[]],
  );
}

/** The oracle decides these models from values alone, so it needs no unique writes. */
const byValue: ReadonlySet<string> = new Set(['sequential', 'pram', 'regular']);

test('with deletes, every model gets the verdict of brute force, and a verified counterexample', () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < sampleSize(120, 400, 10_000); seed++) {
    const random = seeded(seed);
    const plain = [smallRegisters, smallOverlaps, twoViews][seed % 3]?.(random) ?? [];
    if (plain.some(({ f, output }) => f === 'append' || isList(output))) continue;
    const history = withDeletes(plain, random);
    const all = readings(history);
    if (all.length > 300) continue;
    const oracles = all.map((reading) => createOracle(reading, 0));
    for (const model of decidedModels) {
      const verdict = checkSync(toEvents(history), { models: [model], ties: 'ordered' }).verdicts.get(model);
      const expected = oracles.some((oracle) => oracle(model));
      const direct = byValue.has(model) ? createOracle(history, null)(model) : expected;
      expect({ seed, model, valid: verdict?.valid, direct }).toEqual({
        seed,
        model,
        valid: expected,
        direct: expected,
      });
      if (verdict?.valid !== false) continue;
      const { sentence, verified } = verdict.counterexample;
      expect({ seed, model, verified: verified || sentence.includes('exhaustive') }).toEqual({
        seed,
        model,
        verified: true,
      });
      seen.add(/no delete|No choice/.exec(sentence)?.[0] ?? 'cycle');
    }
    // Staleness is a lower bound, so a linearizable history has none.
    const { valid } = checkSync(toEvents(history), { model: 'cas-register', ties: 'ordered' }).verdict;
    expect({ seed, stale: valid === true ? staleReads(history) : [] }).toEqual({ seed, stale: [] });
  }
  expect([...seen]).toEqual(expect.arrayContaining(['cycle', 'no delete']));
});
