/** Tests the nightly workflow and its script without GitHub Actions. */
import { accessSync, constants, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { stores } from '../../systems/stores/index.ts';
import { systems } from '../../systems/index.ts';
import { TempProject } from './temp-project.ts';

const root = join(import.meta.dirname, '..', '..');

interface Step {
  readonly id?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly if?: string;
  readonly with?: { readonly [name: string]: string | number };
}

interface Workflow {
  readonly on: { readonly schedule: readonly { readonly cron: string }[] };
  readonly jobs: {
    readonly plan: { readonly outputs: object; readonly steps: readonly Step[] };
    readonly systems: { readonly steps: readonly Step[] };
    readonly etcd: { readonly steps: readonly Step[] };
    readonly mongodb: { readonly steps: readonly Step[] };
    readonly stores: object;
  };
}

const text = readFileSync(join(root, '.github/workflows/nightly.yml'), 'utf8');
const workflow = parse(text) as Workflow;
const { steps } = workflow.jobs.systems;

/** Runs the script that chooses the jobs, and returns its outputs. */
function plan(night: number, isFull: boolean): { readonly [name: string]: unknown } {
  using project = new TempProject();
  const script = workflow.jobs.plan.steps.find(({ id }) => id === 'plan')?.run ?? '';
  const env = { GITHUB_OUTPUT: project.path('output'), GITHUB_RUN_NUMBER: String(night), IS_FULL: String(isFull) };
  execaSync('bash', ['-e', '-c', script], { cwd: root, env });
  const lines = readFileSync(project.path('output'), 'utf8').trim().split('\n');
  return Object.fromEntries(
    lines.map((line) => line.split('=')).map(([name, value = '']) => [name, JSON.parse(value)]),
  );
}

const systemNames = Object.keys(systems);
const storeNames = Object.keys(stores).filter((name) => name !== 'mongodb');

test('in a full run, every system and store has its own job, and a failing job does not cancel the others', () => {
  const outputs = plan(1, true);
  expect(outputs).toEqual({ systems: systemNames, stores: storeNames, weekly: true, full: true });
  expect(workflow.jobs.plan.outputs).toEqual(
    Object.fromEntries(Object.keys(outputs).map((name) => [name, `\${{ steps.plan.outputs.${name} }}`])),
  );
  for (const [job, axis] of [
    ['systems', 'system'],
    ['stores', 'store'],
  ] as const)
    expect(workflow.jobs[job]).toMatchObject({
      needs: 'plan',
      strategy: { 'fail-fast': false, matrix: { [axis]: `\${{ fromJSON(needs.plan.outputs.${job}) }}` } },
    });
  expect(workflow.on.schedule.map(({ cron }) => cron.split(' '))).toEqual([['17', '2', '*', '*', '*']]);
});

test('in other runs, the systems and stores take turns', () => {
  const cycle = 2 * 7 * systemNames.length * storeNames.length;
  expect([0, 1, 2].map((night) => plan(cycle + night, false))).toEqual([
    { systems: [systemNames[0]], stores: [storeNames[0]], weekly: true, full: false },
    { systems: [systemNames[1]], stores: [], weekly: false, full: false },
    { systems: [systemNames[2]], stores: [storeNames[1]], weekly: false, full: false },
  ]);
});

test('MongoDB has a job of its own', () => {
  // Without root, the job would skip every case with a partition.
  expect(workflow.jobs.mongodb.steps).toContainEqual({
    run: expect.stringMatching(/^sudo .* npm run bench:stores -- --store mongodb --env local /) as string,
  });
});

test('the job that explores etcd allows user namespaces first', () => {
  const commands = workflow.jobs.etcd.steps.flatMap(({ run }) => run ?? []);
  expect(commands.slice(-5)).toEqual([
    'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0',
    './bin/harness doctor --system etcd',
    expect.stringMatching(
      /^\.\/bin\/harness explore --system etcd --nemesis all .* --failures \.ci\/failures\/etcd-3\.4\.23$/,
    ),
    expect.stringContaining('explore --system etcd --workload commands --set avoid=kv/txn'),
    expect.stringMatching(/etcd=3\.4\.16\n.* explore --system etcd .* --failures \.ci\/failures\/etcd-3\.4\.16\n$/s),
  ]);
});

test('a job runs the commands in the README and the guide for contributors', () => {
  const commands = steps.flatMap(({ run }) => run ?? []);
  expect(commands).toEqual([
    'npm ci',
    '.ci/nightly ${{ matrix.system }}',
    expect.stringMatching(/^\.\/bin\/harness explore /),
  ]);
  const guide = readFileSync(join(root, 'CONTRIBUTING.md'), 'utf8');
  expect(readFileSync(join(root, 'README.md'), 'utf8')).toContain('npm ci');
  expect(guide).toContain('.ci/nightly quorum');
  accessSync(join(root, '.ci/nightly'), constants.X_OK);
});

test('the reports are uploaded without duplicates, even after a failure', () => {
  const [upload] = steps.filter(({ uses = '' }) => uses.startsWith('actions/upload-artifact@'));
  const path = 'store\n!store/latest\n!store/*/latest\n';
  expect(upload).toMatchObject({ if: 'always()', with: { path, name: '${{ env.HARNESS_ARTIFACT }}' } });
});

test('the script prints its usage, and fails if nothing was run', () => {
  const runScript = (...words: readonly string[]) => runWithStore(join(root, 'store'), ...words);
  const runWithStore = (store: string, ...words: readonly string[]) =>
    execaSync(join(root, '.ci/nightly'), words, { reject: false, env: { STORE: store } });
  const noArguments = runScript();
  expect([noArguments.exitCode, noArguments.stderr]).toEqual([254, 'Usage: .ci/nightly SYSTEM [NEMESIS...]']);
  const unknown = runScript('abacus', 'kill');
  expect(unknown.exitCode).toBe(1);
  expect(unknown.stdout).toMatch(
    /FAIL {2}abacus: harness matrix ended without a result: exit 254\nabacus: 0 passed, 1 failed, 0 not supported here$/,
  );
  // An unwritable results folder counts as a failure, not as an unsupported nemesis.
  expect(runWithStore('/dev/null/store', 'quorum', 'kill').stdout).toMatch(
    /quorum: 0 passed, 1 failed, 0 not supported here$/,
  );
});

describe('the script', () => {
  /** Runs the script with a fake harness that prints its arguments and writes the given records. */
  function nightly(
    words: readonly string[],
    records: { readonly matrix: object; readonly explore?: object },
    env: { readonly [name: string]: string } = {},
  ) {
    using project = new TempProject();
    cpSync(join(root, '.ci/nightly'), project.path('.ci/nightly'));
    mkdirSync(project.path('bin'));
    for (const [command, record] of Object.entries(records))
      writeFileSync(project.path(`${command}.json`), JSON.stringify(record));
    const program =
      '#!/bin/sh\necho "calls: $*"\nfor word; do :; done\ncp "$1.json" "${word#--json=}"\n' +
      '[ "$1" != matrix ] || exit "${MATRIX_EXIT:-0}"\n';
    writeFileSync(project.path('bin/harness'), program, { mode: 0o755 });
    const { exitCode, stdout } = execaSync(project.path('.ci/nightly'), words, { reject: false, env });
    return { exitCode, calls: stdout.match(/(?<=^calls: ).*(?= --json=)/gm), total: stdout.split('\n').at(-1) };
  }

  const cells = (codes: readonly number[], skipped: number, left: number) => ({
    rows: codes.map((exitCode) => ({ exitCode })),
    skipped: Array.from({ length: skipped }, () => ({})),
    gaps: Array.from({ length: left }, () => ({ brief: 'not run' })),
  });

  test('tests all nemeses, then many seeds, and adds them up', () => {
    const records = { matrix: cells([0, 0], 1, 0), explore: { rows: [{ exitCode: 0 }], skipped: [] } };
    expect(nightly(['raft'], records, { STORE: 'kept', HISTORY: 'nights' })).toEqual({
      exitCode: 0,
      calls: [
        'matrix --system raft --env docker --time-limit 30 --store kept --past-results nights',
        'explore --system raft --nemesis all --seeds 400 --check-determinism 100 --keep-going --store kept --past-results nights',
      ],
      total: 'raft: 3 passed, 0 failed, 1 not supported here',
    });
  });

  test('tests each given nemesis once, and combines comma-separated ones', () => {
    const { calls } = nightly(['raft', 'kill', 'partition:ring,kill', 'kill'], { matrix: cells([0, 0], 0, 0) });
    const words = 'matrix --system raft --nemesis kill,partition:ring+kill --env docker --time-limit 30 --store store';
    expect(calls).toEqual([words]);
  });

  test('fails if every cell in containers was skipped, although the simulation passed', () => {
    const records = { matrix: cells([], 3, 0), explore: cells([0], 0, 0) };
    expect(nightly(['raft'], records, { MATRIX_EXIT: '2' })).toMatchObject({
      exitCode: 1,
      total: 'raft: 1 passed, 0 failed, 3 not supported here',
    });
  });

  test.each([
    ['a claim was violated', cells([0, 1], 0, 0), 'raft: 1 passed, 1 failed, 0 not supported here'],
    ['a run was inconclusive', cells([0, 2], 0, 0), 'raft: 1 passed, 1 failed, 0 not supported here'],
    ['the time limit was reached', cells([0], 0, 2), 'raft: 1 passed, 2 failed, 0 not supported here'],
    ['nothing could be run', cells([], 1, 0), 'raft: 0 passed, 0 failed, 1 not supported here'],
  ])('fails if %s', (_, matrix, total) => {
    expect(nightly(['raft', 'kill'], { matrix })).toMatchObject({ exitCode: 1, total });
  });
});
