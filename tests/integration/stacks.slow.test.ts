import { join } from 'node:path';
import { expect, test } from 'vitest';
import { summaryText } from '../../reports/index.ts';
import { programCatalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { run } from '../../src/run/run.ts';
import { TempProject } from './temp-project.ts';

test('a saved run has the stacks of a stall, and otherwise equals an unsaved one', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  const command = { path: join(import.meta.dirname, '../fixtures/deadlocks/echo.py'), args: [] };
  const environment = simulation();
  const planned = expand(
    { system: 'echo.py', workload: 'echo', seed: 1, nodeCount: 1, timeLimit: 2, nemesis: ['none'] },
    { ...environment, name: 'sim', reason: '' },
    programCatalogue('echo.py', command),
  );
  const limits = { ...defaultCheckLimits, workers: 0 };
  const settings = {
    test: planned,
    environment,
    version: '',
    program: '',
    limits,
    signal: new AbortController().signal,
  };
  const saved = await run({ ...settings, resultsFolder: project.folder });
  const unsaved = await run({ ...settings, resultsFolder: null });
  expect(summaryText(saved.report, { folder: null, colour: false })).toContain(
    'One is blocked on a lock at echo.py:11 (record), called from echo.py:20 (<module>).',
  );
  expect(saved.report.files.map(({ path }) => path)).toContain('nodes/n0/stacks.txt');
  expect(unsaved.report.stacks).toBeUndefined();
  const [one, other] = [saved, unsaved].map(({ history, report }) => [history, report.trace, report.outcome]);
  expect(one).toEqual(other);
});
