/** End-to-end tests on local processes. The runs are short, because other tests cover finding bugs. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TempProject, hangLimit } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const program = fileURLToPath(new URL('../../bin/harness', import.meta.url));
const words = [
  'test',
  '--system',
  'raft',
  '--env',
  'local',
  '--node-count',
  '3',
  '--nemesis-interval',
  '1',
  '--seed',
  '1',
];

interface Results {
  readonly outcome: { readonly kind: string; readonly exitCode: number; readonly reasons: readonly string[] };
  readonly counts: { readonly ok: number; readonly okDuringFaults: number };
  readonly faults: readonly {
    readonly proof: { readonly held: boolean };
    readonly healed: { readonly held: boolean };
  }[];
}

const readResults = (store: string): Results =>
  JSON.parse(readFileSync(project.path(store, 'latest/results.json'), 'utf8')) as Results;

describe('a run on local processes', () => {
  it('confirms and heals a slow link before quorum churn, and stores the pattern', async () => {
    const faults = ['--nemesis', 'packets,pause', '--fault-pattern', 'churn'];
    const { out } = await project.harness(
      ...words,
      ...faults,
      '--time-limit',
      '10',
      '--rate',
      '30',
      '--store',
      'churn',
    );
    expect(out).toMatch(/all confirmed and healed: .*packets/);
    expect(readFileSync(project.path('churn', 'latest/test.json'), 'utf8')).toContain('"name": "churn"');
  });

  it('of correct Raft under partitions passes, and all faults are confirmed and healed', async () => {
    const { code, out } = await project.harness(
      ...words,
      '--nemesis',
      'partition',
      '--time-limit',
      '10',
      '--store',
      'cut',
    );
    expect(out).toContain('✓ Raft passed: the history is linearizable.');
    expect(code).toBe(0);
    const { counts, faults } = readResults('cut');
    expect(counts.ok).toBeGreaterThan(100);
    expect(counts.okDuringFaults).toBeGreaterThan(0);
    expect(faults.length).toBeGreaterThan(1);
    expect(faults.every(({ proof, healed }) => proof.held && healed.held)).toBe(true);
  });

  it('heals, stops and checks the history so far when it is interrupted', async () => {
    const running = execa(
      process.execPath,
      [program, ...words, '--nemesis', 'pause', '--time-limit', '60', '--store', 'stop'],
      {
        cwd: project.folder,
        reject: false,
        timeout: hangLimit,
        env: { NO_COLOR: '1' },
      },
    );
    const hasFault = (): boolean => {
      try {
        return readFileSync(project.path('stop/latest/history.jsonl'), 'utf8').includes('"mark":"begun"');
      } catch {
        return false;
      }
    };
    await expect.poll(hasFault).toBe(true);
    running.kill('SIGINT');
    const { exitCode, stdout, stderr } = await running;
    expect(stderr).toContain('Interrupted: healing the faults, stopping the nodes, then checking the history so far.');
    expect(stdout).toContain('The run was interrupted before its time limit. Run it again.');
    expect(exitCode).toBe(2);
    const { faults } = readResults('stop');
    expect(faults.length).toBeGreaterThan(0);
    expect(faults.every(({ healed }) => healed.held)).toBe(true);
  });

  it('leaves a history that can be analyzed when it is killed', async () => {
    const running = execa(process.execPath, [program, ...words, '--time-limit', '60', '--store', 'killed'], {
      cwd: project.folder,
      reject: false,
      timeout: hangLimit,
      env: { NO_COLOR: '1' },
    });
    const history = (): string => {
      try {
        return readFileSync(project.path('killed/latest/history.jsonl'), 'utf8');
      } catch {
        return '';
      }
    };
    await expect.poll(() => history().split('\n').length).toBeGreaterThan(100);
    running.kill('SIGKILL');
    await running;
    const { code, out } = await project.inProcess('check', 'killed/latest');
    expect(out).toContain('The run was cut short: its history has no end mark. Run it again.');
    expect(out).toMatch(/models {6}✓ linearizable/);
    expect(code).toBe(2);
  });
});
