/** Compares drains with a brute-force search that takes one value at a time. KNOSSOS_SEED repeats a run. */
import { expect, test } from 'vitest';
import { KeyTask } from '../check/key-task.ts';
import type { Operation, Value } from '../history/operation.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../testing/seeded.ts';
import { dataTypes } from './catalogue.ts';

const runs = sampleSize(500, 2_500, 20_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

/** Two to six operations. Drains usually return plausible values, and sometimes wrong ones. */
function drawn(random: Random): Operation[] {
  const values = [1, 2, 3].slice(0, 1 + below(random, 3));
  const info = pick(random, [0, 0.2]);
  let fresh = 1;
  const isUnique = random() < 0.6;
  return Array.from({ length: 2 + below(random, 5) }, (): Omit<Operation, 'id' | 'process'> => {
    const called = below(random, 8);
    const returned = called + below(random, 6);
    const f = pick(random, ['enqueue', 'enqueue', 'drain', 'drain', 'dequeue']);
    const type = random() < info ? 'info' : random() < 0.05 ? 'fail' : 'ok';
    const seen =
      f === 'drain' ? values.filter(() => random() < 0.5) : f === 'dequeue' ? pick(random, [null, ...values]) : null;
    return {
      f,
      type,
      key: null,
      input: f === 'enqueue' ? (isUnique ? fresh++ : pick(random, values)) : null,
      output: type === 'ok' ? (Array.isArray(seen) && random() < 0.3 ? seen.toReversed() : seen) : null,
      called,
      returned: type === 'info' ? Infinity : returned,
      invokedAt: called,
      completedAt: returned,
    };
  })
    .toSorted((one, other) => one.called - other.called)
    .map((operation, id) => ({ ...operation, id, process: id }));
}

const anything = 'anything';

/** The steps of an operation, in order. */
function stepsOf({ f, type, input, output }: Operation): readonly { readonly put?: Value; readonly take?: Value }[] {
  if (f === 'enqueue') return [{ put: input }];
  if (type === 'info') return Array.from({ length: f === 'drain' ? 6 : 1 }, () => ({ take: anything }));
  return (f === 'drain' ? [...(output as readonly Value[]), null] : [output]).map((take) => ({ take }));
}

/** Tries every interleaving. */
function isLegal(history: readonly Operation[], isOrdered: boolean): boolean {
  const operations = history.filter(({ type }) => type !== 'fail');
  const steps = operations.map(stepsOf);
  const failed = new Set<string>();
  const goOn = (done: readonly number[], contents: readonly Value[]): boolean => {
    const isOver = (index: number): boolean => done[index] === steps[index]?.length;
    if (operations.every(({ type }, index) => type === 'info' || isOver(index))) return true;
    const name = JSON.stringify([done, contents]);
    if (failed.has(name)) return false;
    failed.add(name);
    return operations.some(({ called }, index) => {
      const mayAct = operations.every((other, at) => other.returned >= called || isOver(at));
      const step = steps[index]?.[done[index] as number];
      if (!mayAct || step === undefined) return false;
      const next = done.with(index, (done[index] as number) + 1);
      if (step.put !== undefined) return goOn(next, [...contents, step.put]);
      if (step.take === null) return contents.length === 0 && goOn(next, contents);
      return contents.some(
        (value, position) =>
          (!isOrdered || position === 0) &&
          (step.take === anything || step.take === value) &&
          goOn(next, contents.toSpliced(position, 1)),
      );
    });
  };
  return goOn(
    operations.map(() => 0),
    [],
  );
}

test.each(['fifo-queue', 'unordered-queue'] as const)(
  `%s: drains agree with brute force on ${runs} small histories (seed ${seed})`,
  (name) => {
    const counts = { legal: 0, illegal: 0 };
    for (let run = 0; run < runs; run++) {
      const history = drawn(seeded(seed + run));
      const legal = isLegal(history, name === 'fifo-queue');
      counts[legal ? 'legal' : 'illegal']++;
      const verdict = new KeyTask(dataTypes[name](null), null, history).advance(Infinity, () => 0);
      if (verdict?.valid !== legal || (!legal && 'counterexample' in verdict && !verdict.counterexample.verified)) {
        throw new Error(
          `Seed ${seed + run}: legal ${legal}, found ${JSON.stringify(verdict)} for ${JSON.stringify(history)}`,
        );
      }
    }
    expect(Math.min(counts.legal, counts.illegal)).toBeGreaterThan(runs / 20);
  },
);
