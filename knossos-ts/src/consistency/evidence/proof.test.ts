import { describe, expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import type { ConsistencyModel } from '../models.ts';
import { historyOf } from '../testing/history-of.ts';
import { writeProof } from './proof.ts';

function refute(model: ConsistencyModel, ...lines: string[]) {
  const verdict = checkSync(historyOf(...lines), { models: [model], initial: 0 }).verdicts.get(model);
  if (verdict?.valid !== false) throw new Error(`${model} is not violated`);
  return verdict.counterexample;
}

function prove(model: ConsistencyModel, ...lines: string[]): string {
  const counterexample = refute(model, ...lines);
  const { steps, conclusion } = writeProof(counterexample)!;
  const numbered = steps.map(({ sentence, isInCycle }, index) => `${index + 1}${isInCycle ? '*' : ''} ${sentence}`);
  return [counterexample.sentence, ...numbered, conclusion].join('\n');
}

describe('a proof', () => {
  test('of store buffering names the processes that disagree, and has no step for the initial value', () => {
    expect(prove('sequential', 'w x 1; r y 0', 'w y 1; r x 0')).toMatchInlineSnapshot(`
      "Processes 0 and 1 disagree about the order of two writes: for process 0, the write of 1 to x came before the write of 1 to y; for process 1, it came after.
      1* Process 0's read of 0 from y precedes process 1's write of 1 to y, because it still saw the initial value.
      2* Process 1 ran its write of 1 to y before its read of 0 from x.
      3* Process 1's read of 0 from x precedes process 0's write of 1 to x, because it still saw the initial value.
      4* Process 0 ran its write of 1 to x before its read of 0 from y.
      Steps 1, 2, 3 and 4 form a cycle, so no order of these operations explains their results."
    `);
  });

  test('does not blame one process for an order that follows from the reads of another', () => {
    expect(prove('sequential', 'w x 1; w x 2', 'r x 2; r y 0', 'w y 1; r x 1')).toMatchInlineSnapshot(`
      "Processes 1 and 2 disagree about the order of two writes: for process 1, the write of 2 to x came before the write of 1 to y; for process 2, it came after.
      1 Process 0 ran its write of 1 to x before its write of 2 to x.
      2* Process 0's write of 2 to x precedes process 1's read of 2 from x, which saw it.
      3* Process 1 ran its read of 2 from x before its read of 0 from y.
      4* Process 1's read of 0 from y precedes process 2's write of 1 to y, because it still saw the initial value.
      5* Process 2 ran its write of 1 to y before its read of 1 from x.
      6* Process 2's read of 1 from x precedes process 0's write of 2 to x, because it still saw 1, which is older than 2 (step 1).
      Steps 2, 3, 4, 5 and 6 form a cycle, so no order of these operations explains their results."
    `);
  });

  test('of a read of the initial value runs through that read', () => {
    expect(prove('causal', 'w x 1; w y 1', 'r y 1; r x 0')).toMatchInlineSnapshot(`
      "Process 1 went back to an older state: it read 0 from key x after it had seen process 0's write of 1 to y, which depends on process 0's newer write of 1 to x.
      1* Process 0 ran its write of 1 to x before its write of 1 to y.
      2* Process 0's write of 1 to y precedes process 1's read of 1 from y, which saw it.
      3* Process 1 ran its read of 1 from y before its read of 0 from x.
      4* Process 1's read of 0 from x precedes process 0's write of 1 to x, because it still saw the initial value.
      Steps 1, 2, 3 and 4 form a cycle, so no order of these operations explains their results."
    `);
  });
});

test.each<[ConsistencyModel, string[]]>([
  ['sequential', ['w x 1; r y 0', 'w y 1; r z 0', 'w z 1; r x 0']],
  ['pram', ['w x 1', 'w x 2; r x 1; r x 2']],
  ['causal', ['r x 1; w y 1', 'r y 1; w x 1']],
  ['causal', ['r x 1; w x 1']],
  ['read-your-writes', ['a x 1; l x -']],
  ['monotonic-writes', ['a x 1; a x 2', 'l x 2,1']],
  ['causal-convergence', ['a x 1', 'a x 2', 'l x 1,2', 'l x 2,1']],
])('the sentence gives the reason of the model %s for %j', (model, lines) => {
  expect(refute(model, ...lines).sentence).toMatchSnapshot();
});

test('a later violation replaces the earliest one if its proof is shorter', () => {
  const ring = ['w a 1; r b 0', 'w b 1; r c 0', 'w c 1; r d 0', 'w d 1; r a 0'];
  const { operations, impossible, verified } = refute('sequential', ...ring, ' ; ; w x 1; r y 0', ' ; ; w y 1; r x 0');

  expect(refute('sequential', ...ring).operations).toHaveLength(8);
  expect(operations.map(({ key }) => key)).toEqual(['x', 'y', 'y', 'x']);
  expect({ impossible, verified }).toEqual({ impossible: operations.at(-1)?.id, verified: true });
});
