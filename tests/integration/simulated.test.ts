/** End-to-end tests in simulation, from arguments to exit code. simulated.extended.test.ts has more. */
import { readFileSync, readdirSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());
beforeEach(() => void vi.stubEnv('HARNESS_PLOTS', ''));

const simulated = (...more: readonly string[]) =>
  project.inProcess('test', '--system', 'raft', '--env', 'sim', ...more);

describe('a simulated run', () => {
  it('of correct Raft exits 0, and prints the environment and the command to repeat it', async () => {
    const { code, out } = await simulated('--nemesis', 'partition,kill,pause', '--seed', '1');
    const lines = out.split('\n');
    expect(lines[0]).toMatchInlineSnapshot(`"Environment: sim, because --env sim was given. Seed: 1."`);
    expect(out).toContain('✓ Raft passed: the history is linearizable.');
    expect(out).toContain('harness test --system raft --nemesis partition,kill,pause --env sim --seed 1');
    expect(code).toBe(0);
    expect(readdirSync(project.path('store/latest/')).toSorted()).toEqual([
      'harness.log',
      'history.edn',
      'history.jsonl',
      'index.html',
      'latency-quantiles.png',
      'latency-raw.png',
      'messages.json',
      'nodes',
      'rate.png',
      'results.json',
      'schedule.json',
      'test.json',
    ]);
  });

  it.each([
    ['packets', 'Left out: packets:rate. Name a variant with --nemesis to inject it, or to see why it is unsupported.'],
    ['packets:delay,kill,clock', ''],
    ['kill --node-count 1', ''],
  ])('with --nemesis %s names the variants that it leaves out', async (nemesis, note) => {
    const { err } = await simulated(
      '--nemesis',
      ...nemesis.split(' '),
      '--time-limit',
      '5',
      '--rate',
      '1',
      '--store',
      'variants',
    );
    expect(err).toBe(note);
  });

  it('that tested nothing is inconclusive, and exits 2', async () => {
    const { code, out } = await simulated('--time-limit', '0.1', '--rate', '1', '--store', 'idle', '--seed', '1');
    expect(out).toContain('? Inconclusive: this run did not test Raft thoroughly enough.');
    expect(code).toBe(2);
  });

  it('skips the plots if the drawing library cannot be loaded', async () => {
    vi.stubEnv('NAPI_RS_NATIVE_LIBRARY_PATH', project.path('nothing.node'));
    const words = 'test --system raft --env sim --time-limit 3 --rate 20 --store undrawn --seed 1';
    const { code, out } = await project.harness(...words.split(' '));
    vi.unstubAllEnvs();
    expect(out).toContain('\nSkipped the PNG plots, because the drawing library failed to load: ');
    expect(code).toBe(0);
    expect(readdirSync(project.path('undrawn/latest/')).filter((name) => name.endsWith('.png'))).toEqual([]);
  });

  it('prints only its results with --json', async () => {
    const { code, out } = await simulated('--json', '--time-limit', '3', '--store', 'json', '--seed', '1');
    const report = JSON.parse(out) as {
      readonly outcome: { readonly exitCode: number };
      readonly plan: { readonly seed: number };
    };
    expect(report.plan.seed).toBe(1);
    expect(code).toBe(report.outcome.exitCode);
    expect(`${out}\n`).toBe(readFileSync(project.path('json/latest/results.json'), 'utf8'));
  });
});
