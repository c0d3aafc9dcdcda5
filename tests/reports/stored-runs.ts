/** Rechecks copies of the stored runs that the tests have. */
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { showCheck } from '../../src/frontend/check/check.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { type RecordedRun, readRun } from './recorded-facts.ts';

const rechecked = new Map<string, Promise<RecordedRun>>();

/** Rechecks a run in tests/fixtures/stored-runs/. Several tests read each run, so the result is cached. */
export function recheckFixture(name: string): Promise<RecordedRun> {
  const run = rechecked.get(name) ?? recheck(name);
  rechecked.set(name, run);
  return run;
}

async function recheck(name: string): Promise<RecordedRun> {
  const root = mkdtempSync(join(tmpdir(), 'stored-'));
  try {
    const path = join(root, 'store', 'runs', name);
    cpSync(new URL(`../fixtures/stored-runs/${name}`, import.meta.url), path, { recursive: true });
    for (const file of readdirSync(path).filter((one) => one.endsWith('.gz')))
      writeFileSync(join(path, basename(file, '.gz')), gunzipSync(readFileSync(join(path, file))));
    // The runs of the small stores load their definitions from the project's folder.
    for (const file of ['harness.config.mjs', 'replicated.mjs'])
      cpSync(new URL(`../fixtures/small-stores/${file}.txt`, import.meta.url), join(root, file));
    let output = '';
    const terminal = { print: (line: string) => void (output += line), note: () => {}, colour: false };
    await showCheck({ json: true }, terminal, { path, flags: {} });
    return await readRun(JSON.parse(output) as RunReport, path);
  } finally {
    rmSync(root, { recursive: true });
  }
}
