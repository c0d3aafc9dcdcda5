/** End-to-end tests of transactions: passing runs, violations, analysis, and unsupported systems. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => void (project = new TempProject()));
afterAll(() => project[Symbol.dispose]());

const bank = ['--env', 'sim', '--system', 'two-phase-commit', '--workload', 'txn-bank'];

it('two-phase-commit is strict serializable, and the total balance is reported', async () => {
  const { code, out } = await project.inProcess(
    'test',
    ...bank,
    '--nemesis',
    'partition,kill',
    '--time-limit',
    '10',
    '--seed',
    '1',
  );

  expect(out).toContain('✓ Two-phase-commit passed: the history is strict serializable.');
  expect(out).toMatch(/The total balance was 500 in all [\d,]+ reads of all accounts\./u);
  expect(code).toBe(0);
});

it('a partially applied transaction is found, and check reports the same incident', async () => {
  const words = [
    '--nemesis',
    'kill',
    '--bug',
    'vote-not-logged',
    '--seed',
    '12',
    '--seeds',
    '30',
    '--time-limit',
    '10',
    '--store',
    'bad',
  ];
  const run = await project.harness('test', ...bank, ...words);
  const again = await project.inProcess('check', '--store', 'bad');
  const parseIncident = (out: string): string => /^ +incident +(.*)/mu.exec(out)?.[1] ?? 'nothing';

  expect(run.out).toContain('✗ Two-phase-commit with the bug vote-not-logged violated strict serializability: ');
  expect(parseIncident(run.out)).toContain('transaction #');
  expect(parseIncident(again.out)).toBe(parseIncident(run.out));
  expect([run.code, again.code]).toEqual([1, 1]);
});

it('a workload is rejected if the system does not support its operations', async () => {
  const refusals = await Promise.all(
    [
      ['quorum', 'txn-bank'],
      ['raft', 'insert'],
    ].map(async ([system = '', workload = '']) =>
      project.harness('test', '--system', system, '--workload', workload, '--env', 'sim'),
    ),
  );

  expect(refusals).toMatchObject([
    { code: 254, err: expect.stringContaining('uses txn') },
    { code: 254, err: expect.stringContaining('uses insert') },
  ]);
});

it('harness list shows the models that each workload can check', async () => {
  const details = async (name: string): Promise<string> => (await project.inProcess('list', name)).out;

  expect(await details('insert')).toContain('Can check: linearizable, sequential\n');
  expect(await details('txn-bank')).toContain('Can check: strict-serializable, session-serializable, serializable\n');
  expect(await details('two-phase-commit')).toContain('Claims by default: linearizable, strict-serializable\n');
});
