import { expect, test } from 'vitest';
import type { RunReport } from '../../report/run-report.ts';
import { judgeTrial } from './real-size.ts';

const model = { model: 'linearizable', judged: true, valid: true };
const passed = { models: [model], findings: [], incidents: [], coverage: [], outcome: { exitCode: 0 } };

test.each([
  ['a pass', {}, 'passed'],
  ['a short run without a cas', { coverage: [{ name: 'cas swapped', met: false }] }, 'passed'],
  ['the same violation', { models: [{ ...model, valid: false }] }, 'recurred'],
  ['a fault without effect', { coverage: [{ name: 'faults proven', met: false }] }, 'inconclusive'],
  ['a claim that was not enforced', { models: [{ ...model, judged: false }] }, 'inconclusive'],
  ['an undecided claim', { models: [{ ...model, valid: 'unknown' }] }, 'inconclusive'],
  ['another failure', { outcome: { exitCode: 1 } }, 'inconclusive'],
])('%s', (_name, changes, kind) => {
  const report = { ...passed, ...changes } as unknown as RunReport;
  expect(judgeTrial({ report, history: [] }, { kind: 'violation', model: 'linearizable' }).kind).toBe(kind);
});
