import { expect, it } from 'vitest';
import type { ControlOutcome } from '../../../core/observed/observations.ts';
import type { System } from '../../../protocol/system.ts';
import type { RunReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { excuseClockDelays, observeControl } from './clock-delays.ts';

const base = fakeTest({ nemesis: ['none'] });
const store = { ...base, system: { ...base.system, kind: 'store' } as System };
const findings = ['liveness', 'exit'].map((kind) => ({
  kind,
  node: '',
  at: 0,
  text: 'Text.',
})) as RunReport['findings'];

it.each<[ControlOutcome | 'not run', string[]]>([
  ['passed', ['exit']],
  ['other', ['exit']],
  ['failed', ['exit']],
  ['late', ['liveness', 'exit']],
  ['not run', ['liveness', 'exit']],
])('with the control run "%s", the findings %j count', (outcome, kinds) => {
  const observation = { kind: 'clock-control', outcome, headline: 'Headline.' };
  const marks = (outcome === 'not run' ? [] : [{ at: 0, mark: { mark: 'observation', observation } }]) as MarkEvent[];
  expect(excuseClockDelays(store, marks, { models: [], findings }).findings.map(({ kind }) => kind)).toEqual(kinds);
});

it('the violation of a control run is quoted with its counterexample', () => {
  const models = [{ model: 'linearizable', judged: true, valid: false, refutation: { sentence: 'A read was stale.' } }];
  const report = { outcome: { exitCode: 1, headline: 'Violated.' }, findings: [], models } as unknown as RunReport;
  const observation = observeControl({ report, history: [] });
  const marks = [{ at: 0, mark: { mark: 'observation', observation } }] as MarkEvent[];
  const stalled = { models: [], findings: findings.slice(0, 1) };
  expect(excuseClockDelays(store, marks, stalled)).toMatchObject({
    control: 'failed',
    evidence: {
      clockDelays: [
        {
          text: 'Text. A control run with the same seed and no clock faults failed in another way: Violated. A read was stale.',
        },
      ],
    },
  });
});
