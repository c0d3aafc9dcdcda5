import { describe, expect, it } from 'vitest';
import { violated } from '../../reports/testing/runs.ts';
import type { FindingReport } from '../../src/report/run-report.ts';
import type { MarkEvent } from '../../src/run/history/marks.ts';
import { excuseAfterRefusals } from '../../src/run/judge/excuses/refusals.ts';

const refusalAt = (at: number): readonly MarkEvent[] => [
  { index: 0, at, mark: { mark: 'refusal', node: 'n2', call: 'a UDP send', at } },
];
const exitAt = (at: number): FindingReport => ({ kind: 'exit', node: 'n1', at, text: 'n1 exited with code 1.' });

describe('excuseAfterRefusals', () => {
  const { models } = violated().run;

  it('excuses the violations and findings after a refusal, and names the call', () => {
    expect(excuseAfterRefusals(refusalAt(1e6), models, [exitAt(2e6)])).toEqual({
      models: models.map((model) => (model.valid === false ? { ...model, judged: false } : model)),
      findings: [],
      refusedCalls: ['a UDP send'],
      notes: [
        'The simulation refused a UDP send, first on n2 at 1 ms.',
        'Not counted: the history violates linearizability.',
        'Not counted: n1 exited with code 1.',
      ],
    });
  });

  it('keeps the failures that were complete before the refusal', () => {
    const { notes, ...kept } = excuseAfterRefusals(refusalAt(1e12), models, [exitAt(2e6)]);
    expect([kept, notes.length]).toEqual([{ models, findings: [exitAt(2e6)] }, 1]);
  });
});
