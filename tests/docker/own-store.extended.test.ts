/** Tests a user-defined store in containers. It does not run as root, and its command changes after a restart. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from '../integration/temp-project.ts';
import { whyNoEngine } from './engine.ts';

const readReport = (project: TempProject): RunReport =>
  JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;

function expectConfirmedFaults({ faults }: RunReport): void {
  expect(faults).not.toEqual([]);
  expect(faults.filter(({ proof, healed }) => !proof.held || !healed.held)).toEqual([]);
}

describe('a store in containers', needs(whyNoEngine), () => {
  it('can write to its folder without being root, and gets a new command for each incarnation', async () => {
    using project = new TempProject();
    await project.harness('init');
    const edit = (file: string, from: string, to: string): void => {
      const text = readFileSync(project.path(file), 'utf8');
      expect(text).toContain(from);
      writeFileSync(project.path(file), text.replace(from, to));
    };
    edit('harness.config.mjs', "name: 'mystore',", "name: 'mystore', user: '1000',");
    edit('harness.config.mjs', 'all[0].client]', 'all[0].client, me.folder, `life ${me.life}`]');
    edit(
      'store.mjs',
      'const data = new Map();',
      `const data = new Map();
       const [folder, life] = process.argv.slice(4);
       (await import('node:fs')).writeFileSync(folder + '/mine', life);
       console.log(life, 'as', process.getuid());`,
    );
    // The example keeps its data in memory and loses it when killed, so the run does not pass.
    const run = 'test --env docker --nemesis kill:all --time-limit 8 --nemesis-interval 2 --seed 1';
    expect(await project.harness(...run.split(' '))).toMatchObject({ code: expect.toBeOneOf([1, 2]) });
    expect(readReport(project).findings).toEqual([]);
    expectConfirmedFaults(readReport(project));
    const nodes = project.path('store', 'latest', 'nodes');
    const logs = readdirSync(nodes).map((name) => readFileSync(`${nodes}/${name}/node.log`, 'utf8'));
    for (const log of logs) {
      expect(log).toContain('life 1 as 1000');
      expect(log).toContain('life 2 as 1000');
    }
  });
  it('supports delays and rate limits, although it has no peer port and does not respond to probes', async () => {
    using project = new TempProject();
    await project.harness('init');
    const run = 'test --env docker --nemesis packets --time-limit 8 --nemesis-interval 2 --seed 1';
    expect(await project.harness(...run.split(' '))).toMatchObject({ code: 0 });
    expectConfirmedFaults(readReport(project));
  });
});
