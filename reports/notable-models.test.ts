import { expect, test } from 'vitest';
import { describeCommonModels, notableModels } from './notable-models.ts';
import { faultFree, violated } from './testing/runs.ts';

test('the summary of the other models names the verdict from which theirs follow', () => {
  const verdicts = { linearizable: false, sequential: false, pram: false, 'read-your-writes': false };
  const models = Object.entries(verdicts).map(([model, valid]) => ({
    ...violated().run.models[0]!,
    model,
    valid,
    claimed: model === 'linearizable',
    keys: { proven: 0, violated: 0, undecided: 0 },
  }));
  expect(notableModels({ models, consistency: { holds: [], breaks: ['read-your-writes'] } }).rest).toBe(
    '2 models that require read-your-writes do not hold either (sequential, pram)',
  );
});

test.each([
  [true, true, ['The history satisfies sequential consistency and eventual consistency.']],
  [true, 'unknown', ['The history satisfies sequential consistency.']],
  [
    false,
    true,
    [
      'The history satisfies eventual consistency. It violates sequential consistency, which no enforced claim requires.',
    ],
  ],
  ['unknown', 'unknown', []],
] as const)(
  'a pass names sequential (%s) and eventual (%s) consistency if they are decided',
  (sequential, eventual, text) => {
    const { run } = faultFree();
    const models = Object.entries({ sequential, eventual }).map(([model, verdict]) => ({
      ...run.models[0]!,
      model,
      valid: verdict,
    }));
    expect(describeCommonModels({ ...run, models })).toEqual(text);
  },
);
