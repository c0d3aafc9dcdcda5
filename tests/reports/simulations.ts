/** Simulates protocols under random faults. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { run } from '../../src/run/run.ts';
import { type RecordedRun, readRun } from './recorded-facts.ts';

/** Runs a short test with overlapping faults. Only a saved run has node logs, from which its report takes the roles. */
export async function simulateProtocol(request: PlanRequest, isSaved: boolean): Promise<RecordedRun> {
  const resultsFolder = isSaved ? mkdtempSync(join(tmpdir(), 'reports-')) : null;
  try {
    const environment = simulation();
    const defaults = { nemesis: ['partition', 'kill', 'pause'], timeLimit: 8, nemesisInterval: 1, rate: 30 };
    const { report, history, folder } = await run({
      test: expand({ ...defaults, ...request }, { ...environment, reason: '' }, catalogue),
      environment,
      resultsFolder,
      version: '',
      program: 'harness',
      limits: { milliseconds: 60_000, bytes: 2 ** 28, workers: 0 },
      signal: new AbortController().signal,
    });
    return folder === null ? { report, history, roleLines: [] } : await readRun(report, folder.path);
  } finally {
    if (resultsFolder !== null) rmSync(resultsFolder, { recursive: true });
  }
}
