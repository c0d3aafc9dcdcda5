import { expect, test } from 'vitest';
import { notableModels } from './notable-models.ts';
import { violated } from './testing/runs.ts';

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
