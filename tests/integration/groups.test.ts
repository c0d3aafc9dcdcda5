/** Runs the real nemeses and reports against a fake cluster with three shards and a router. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { kill } from '../../nemeses/kill.ts';
import { partition } from '../../nemeses/partition.ts';
import { pause } from '../../nemeses/pause.ts';
import { summaryText } from '../../reports/console.ts';
import { runSection } from '../../reports/html/run-section.ts';
import { runOperations } from '../../reports/operations/run-operations.ts';
import { annotationRows } from '../../reports/plots/annotations.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { run } from '../../src/run/run.ts';
import { type FakeBehaviour, fakeEnvironment } from '../../src/run/testing/fake-cluster.ts';
import { fakeCatalogue, fakeEnvironmentChoice, ledger } from '../../src/run/testing/fake-test.ts';
import { member } from '../../src/nemesis/testing/view.ts';
import type { RunReport } from '../../src/report/run-report.ts';

const resultsFolder = mkdtempSync(join(tmpdir(), 'groups-'));
afterAll(() => rmSync(resultsFolder, { recursive: true }));

type Statuses = { readonly [node: string]: Inspection };

const healthy: Statuses = {
  n1: member('a', true, 7),
  n2: member('a', false, 7),
  n3: member('a', false, 7),
  n4: member('b', true),
  n5: member('b', false),
  n6: member('<c>', true),
};

async function runSharded(
  nemesis: string,
  changes: (now: number) => Statuses = () => ({}),
  behaviour: FakeBehaviour = {},
): Promise<RunReport> {
  const system = {
    ...ledger,
    roles: ['data', 'router'],
    roleOf: (node: string) => (node === 'n7' ? 'router' : 'data'),
  };
  const { report } = await run({
    test: expand(
      {
        system: 'ledger',
        workload: 'scribble',
        nodeCount: 7,
        timeLimit: 60,
        nemesisInterval: 6,
        rate: 3,
        operationTimeout: 1,
        seed: 7,
        nemesis: nemesis.split(','),
      },
      { ...fakeEnvironmentChoice, faults: new Set(['kill', 'pause', 'partition'] as const) },
      { ...fakeCatalogue, systems: { ledger: system }, nemeses: { kill, pause, partition } },
    ),
    environment: fakeEnvironment({
      inspect: (node, now) => ({
        ok: true,
        value: { role: 'node', groups: [], ...healthy[node], ...changes(now)[node] },
      }),
      ...behaviour,
    }),
    resultsFolder,
    version: '9.9.9',
    program: 'harness',
    limits: { milliseconds: 60_000, bytes: 2 ** 28, workers: 0, onlyClaims: true },
    signal: new AbortController().signal,
  });
  return report;
}

const targets = ({ faults }: RunReport): readonly string[] => faults.map((fault) => fault.targets);

test('three faults on the primary reach three shards, and only shards with replicas are expected to fail over', async () => {
  const report = await runSharded('kill:primary');

  expect(targets(report).slice(0, 3).toSorted()).toEqual([
    'n1 (primary of a)',
    'n4 (primary of b)',
    'n6 (primary of <c>)',
  ]);
  expect(report).toMatchObject({ leaderChanges: 0, outcome: { exitCode: 0 } });
  expect(report.outcome.reasons.join(' ')).toContain('Failover was not tested in a and b:');
});

test('four faults on random nodes reach every shard and the router', async () => {
  const { faults } = await runSharded('pause:one');

  expect(new Set(faults.slice(0, 4).map(({ nodes: [node = ''] }) => healthy[node]?.groups?.[0]?.name)).size).toBe(4);
});

test.each([
  ['kill:router', 'n7', 'groups <c>, a and b'],
  ['partition:n2', 'n2 | n1 (primary of a) n3 n4 n5 n6 n7', 'groups <c> and b'],
  ['pause:group=b', 'n4 (primary of b) n5', 'groups <c> and a'],
])('%s hits only its target, and the report names the other groups', async (nemesis, target, missed) => {
  const report = await runSharded(nemesis);

  expect([...new Set(targets(report))]).toEqual([target]);
  expect(report.outcome.reasons.join(' ')).toContain(`No fault reached the ${missed}.`);
});

test.each([
  ['kill:ruoter', 'Did you mean router?'],
  ['kill:n8', 'kill:n8 targets an unknown node.'],
  ['kill:group=', 'Name the group to target'],
  ['kill:group=bb', 'Unknown group "bb". Did you mean b? Known: <c>, a, b.'],
])('%s is rejected', async (nemesis, message) => {
  await expect(runSharded(nemesis)).rejects.toThrow(message);
});

test('a run is inconclusive if a named target got no fault', async () => {
  const named = ['router', 'data', 'group=a', 'group=b', ...Object.keys(healthy)];
  const { faults, outcome } = await runSharded(named.map((name) => `kill:${name}`).join(','));
  const missed = named.filter((name) => !faults.some(({ variant }) => variant === name));

  expect(outcome.kind).toBe('inconclusive');
  expect(outcome.reasons[0]?.match(/(?<=kill:)\S+/g)?.toSorted()).toEqual(missed.toSorted());
});

test('a cluster is not ready until every group has a leader', async () => {
  const { outcome } = await runSharded('kill:n1', () => ({ n4: member('b', false) }));

  expect(outcome.reasons.join(' ')).toContain('in group b, term 1 has no leader');
});

test.each([
  ['kill:n2', false],
  ['kill:n6', true],
])('under %s, an outage is excused only if a group has no majority', async (nemesis, isExcused) => {
  const { coverage } = await runSharded(nemesis, undefined, { refuses: (_node, _now, active) => active.length > 0 });

  expect(coverage.find(({ name }) => name === 'served during faults')?.met).toBe(isExcused);
});

test('a node that moves to another group and leads an old term causes a warning, and the run still passes', async () => {
  const report = await runSharded('kill:n3', (now) =>
    now < 30e9 ? {} : { n3: member('<c>', true), n6: member('<c>', false) },
  );
  const summary = summaryText(report, { folder: null, colour: false, verbose: true });
  const rows = annotationRows({ ...runOperations(report, []), faults: [], incidents: [], end: 60 });
  const page = String(runSection(report, []));

  expect(report.outcome.exitCode).toBe(0);
  expect(/ {2}groups {2}[^]*term 1 of <c>\./.exec(summary)?.[0]).toMatchInlineSnapshot(`
    "  groups      <c> (n3 n6): 2 faults, 0 leader changes
                  a (n1 n2 n3): 3 faults, 0 leader changes
                  b (n4 n5): no fault, 0 leader changes
      warnings    ! at 30.12 s: n6 and n3 both led term 1 of <c>."
  `);
  expect(rows.map(({ items }) => items.map(({ names }) => names[0]).join(', '))).toEqual([
    'n6 (<c>), n3 (<c>)',
    'n1 (a)',
    'n4 (b)',
  ]);
  expect(page).toContain('router: n7');
  expect(page).toContain('n6 and n3 both led term 1 of &lt;c&gt;.');
  expect(page).not.toContain('<c>');
});
