/** Tests that `harness matrix` resumes after an interruption. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runFolders } from '../../src/run/results/run-folders.ts';
import type { CommandRecord } from '../../src/report/run-summary.ts';
import { TempProject, hangLimit, program } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const words = (text: string): readonly string[] => ['matrix', '--env', 'sim', '--seed', '1', ...text.split(' ')];

const readRecord = (store: string): CommandRecord => {
  const [name = ''] = readdirSync(project.path(store, 'records'));
  return JSON.parse(readFileSync(project.path(store, 'records', name), 'utf8')) as CommandRecord;
};
const titles = ({ rows }: Pick<CommandRecord, 'rows'>): readonly string[] => rows.map(({ title }) => title);

// Many short runs, so that a cell takes long enough to be interrupted.
const three = '--system raft --nemesis kill,pause,partition --seeds 30 --time-limit 3 --nemesis-interval 1';

describe('an interrupted matrix', () => {
  it('prints its table, and resumes with the remaining cells', async () => {
    const store = ['--store', 'night'];
    const first = await project.interrupted('✓', ...words(`${three} --reporter brief`), ...store);
    expect(first.code).toBe(2);
    expect(first.out).toMatch(/^3 cells: 1 passed, 0 failed, 0 undecided, 2 not run\.$/m);
    expect(first.out).toMatch(/^ {4}The matrix was interrupted\.\n {4}\S*harness matrix --resume --store night$/m);
    // The interrupted cell leaves no run folder.
    expect(runFolders(project.path('night'))).toHaveLength(1);
    const other = await project.harness('matrix', '--resume', '--seeds', '2', ...store);
    expect([other.code, other.err]).toEqual([254, expect.stringContaining('has --seeds 30, not --seeds 2.')]);
    const second = await project.harness('matrix', '--resume', ...store);
    expect(second.out.split('\n').at(-1)).toBe('3 cells: 3 passed, 0 failed, 0 undecided.');
    expect(second.code).toBe(0);
    expect(titles(readRecord('night'))).toEqual(['raft × kill', 'raft × pause', 'raft × partition']);
    const third = await project.harness('matrix', '--resume', ...store);
    expect(third.code).toBe(254);
  });

  it('loses at most one cell if it is killed', async () => {
    const running = execa(process.execPath, [program, ...words(`${three} --store dead`)], {
      cwd: project.folder,
      reject: false,
      timeout: hangLimit,
    });
    // The folder exists before the first record has its final name.
    await expect
      .poll(() => readdirSync(project.path('dead', 'records')))
      .toContainEqual(expect.stringMatching(/^[^.].*\.json$/));
    running.kill('SIGKILL');
    await running;
    const before = readRecord('dead');
    expect(before.rows.length).toBeGreaterThan(0);
    const { code, err } = await project.harness('matrix', '--resume', '--store', 'dead');
    expect([code, err]).toEqual([0, expect.any(String)]);
    expect(readRecord('dead').rows.slice(0, before.rows.length)).toEqual(before.rows);
    expect(titles(readRecord('dead'))).toHaveLength(3);
    expect(readdirSync(join(project.folder, 'dead', 'records'))).toHaveLength(1);
  });
});
