/** The verdicts on a store in which one node does not recover with the others. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { replaceText, simulate } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import type { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const isolate = (node: string) => ({
  kind: 'partition',
  cut: ['n1', 'n2', 'n3'].flatMap((other) =>
    other === node
      ? []
      : [
          [node, other],
          [other, node],
        ],
  ),
});

const faults = {
  follower: isolate('n3'),
  leader: isolate('n1'),
  laterLeader: isolate('n1'),
  clock: { kind: 'clock', nodes: ['n3'], skew: { type: 'bump', by: 3600e9 } },
  clocks: { kind: 'clock', nodes: ['n1', 'n2', 'n3'], skew: { type: 'bump', by: 3600e9 } },
};

interface Case {
  readonly system: 'declared' | 'undeclared';
  /** See replicated.py. */
  readonly mistake: string;
  readonly faults?: readonly (keyof typeof faults)[];
  readonly more?: string;
}

async function run(
  project: TempProject,
  { system, mistake, faults: names = ['follower'], more = '' }: Case,
  recoveryTime = 10,
): Promise<RunReport> {
  const scheduled = names.map((name) => ({
    fault: faults[name],
    ...(name === 'laterLeader' ? { begunAt: 1.8e9, endAt: 2.8e9 } : { begunAt: 0.5e9, endAt: 1.5e9 }),
  }));
  writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults: scheduled }));
  // Only a run that has seen a new leader gets a tour, and the polls may take 0.7 s to see one.
  const timeLimit = names.includes('laterLeader') ? 3.5 : 3;
  const load = `--time-limit ${timeLimit} --rate 15 --attempt-timeout 0.3 --operation-timeout 0.6 --recovery-time ${recoveryTime} --seed 1`;
  const flags = `--config replicated.mjs --system ${system} --set mistake=${mistake},keys=2 --schedule faults.json`;
  return (await simulate(project, `${flags} ${load} ${more}`.trim())).report;
}

const listCutLeaders = (report: RunReport): readonly string[] =>
  report.faults.flatMap(({ variant, nodes }) => (variant === 'tour' ? nodes : []));

it.each([
  ['stops applying', 'apply', { kind: 'divergence', nodes: ['n3'] }, ['n1', 'n2']],
  ['cannot follow', 'follow', { kind: 'liveness', nodes: ['n3'] }, ['n1']],
])('a store with the declarations fails if a node %s', async (_name, mistake, finding, cutLeaders) => {
  using project = smallStores();
  const report = await run(project, { system: 'declared', mistake }, 4);
  expect([report.findings, listCutLeaders(report)]).toMatchObject([[finding], cutLeaders]);
  expect(report.outcome.reasons[0]).toContain('The log of n3 repeats');
});

it.each<[string, Case, string[]]>([
  ['catches up within the recovery time', { system: 'declared', mistake: 'slow' }, ['n1', 'n2']],
  ['has a node that fails every peek', { system: 'declared', mistake: 'hide' }, ['n1', 'n2']],
  [
    'is correct after a clock fault',
    { system: 'declared', mistake: 'none', faults: ['follower', 'clock'] },
    ['n1', 'n2'],
  ],
  [
    'never elects a node, but declares nothing',
    { system: 'undeclared', mistake: 'elect', faults: ['leader'] },
    ['n2', 'n1'],
  ],
])('a store passes if it %s', async (_name, given, cutLeaders) => {
  using project = smallStores();
  const report = await run(project, given);
  expect([report.outcome.kind, listCutLeaders(report)]).toEqual(['valid', cutLeaders]);
});

const waits = { mistake: 'wait', faults: ['clock'] } as const;

it.each<[string, Case]>([
  ['a stall', { ...waits, system: 'declared', faults: ['clock', 'laterLeader'] }],
  ['a difference between replicas', { ...waits, system: 'declared' }],
  ['a violation of eventual consistency', { ...waits, system: 'undeclared', more: '--claim eventual' }],
])('%s that needs a clock fault is excused, also when the saved run is checked again', async (_name, given) => {
  using project = smallStores();
  const report = await run(project, given, 4);
  const text = expect.stringMatching(/n3 was set back by .* no clock faults passed/);
  const excuses = expect.arrayContaining([{ kind: 'clock-delay', text }]);
  const expected = { outcome: { exitCode: 0 }, findings: [], excuses };
  expect(report).toMatchObject(expected);
  expect(report.checks).toContainEqual({ name: 'final-reads' });
  expect(JSON.parse((await project.inProcess('check', '--json')).out)).toMatchObject(expected);
});

it('a store that a clock fault disables for good is inconclusive', async () => {
  using project = smallStores();
  replaceText(project, 'replicated.py', 'if me == "n3"', 'if True');
  const { outcome, checks = [] } = await run(project, { ...waits, system: 'undeclared', faults: ['clocks'] }, 4);
  expect([outcome.kind, checks[0]]).toEqual(['inconclusive', { name: 'final-reads', gap: expect.any(String) }]);
});

it.each<[string, Case]>([
  ['with --fail-on clock', { ...waits, system: 'declared', more: '--fail-on clock' }],
  ['if it does not need the clock fault', { system: 'declared', mistake: 'apply', faults: ['follower', 'clock'] }],
])('a difference between replicas after a clock fault fails the run %s', async (_name, given) => {
  using project = smallStores();
  const { findings, excuses } = await run(project, given, 4);
  expect([findings, excuses]).toMatchObject([[{ kind: 'divergence', nodes: ['n3'] }], undefined]);
});

it('a run is undecided, and says why, if only its control run crashes', async () => {
  using project = smallStores();
  const crash = 'assert mistake != "wait" or latest > time.time() + 60 or message["version"][1] < 35';
  replaceText(project, 'replicated.py', '    if mistake == "follow"', `    ${crash}\n    if mistake == "follow"`);
  const { outcome } = await run(project, { ...waits, system: 'declared' }, 4);
  expect([outcome.kind, outcome.reasons.join()]).toEqual(['unknown', expect.stringContaining('failed in another way')]);
});

it('the tour reads the differing keys from a stuck node once it leads, although nothing is declared', async () => {
  using project = smallStores();
  const report = await run(project, { system: 'undeclared', mistake: 'serve', faults: ['follower', 'laterLeader'] });
  expect(report.outcome.kind).toBe('violated');
  const events = readFileSync(project.path('store/latest/history.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const tour = events.findIndex(({ value }) => value?.variant === 'tour');
  const heal = events.findIndex(({ value }) => value?.phase === 'heal');
  const answered = events
    .slice(tour, heal)
    .filter(({ type, key, node }) => type === 'ok' && node === 'n3' && ['k1', 'k2'].includes(key));
  expect(new Set(answered.map(({ f }) => f))).toEqual(new Set(['read']));
});

it('a stall in the tour shrinks to a script that fails until the store is fixed', async () => {
  using project = smallStores();
  await run(project, { system: 'declared', mistake: 'lead' }, 4);
  await project.inProcess('shrink');
  copyFileSync(project.path('store/latest/script.json'), project.path('script.json'));
  const replay = async (): Promise<RunReport> =>
    JSON.parse((await project.inProcess('replay', 'script.json', '--json')).out) as RunReport;

  const failed = await replay();
  expect(failed.findings).toMatchObject([{ kind: 'liveness', nodes: ['n3', expect.any(String)] }]);
  expect(new Set(failed.faults.map(({ variant }) => variant))).toEqual(new Set(['tour']));

  replaceText(project, 'replicated.py', 'if me == "n3"', 'if False');
  expect((await replay()).outcome.kind).toBe('valid');
});
