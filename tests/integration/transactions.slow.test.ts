/** Transactions from the command line: correct runs, violations, analysis, and systems that do not support them. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Workplace } from './harness-program.ts';

let place: Workplace;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place[Symbol.dispose]());

const bank = ['--env', 'sim', '--system', 'two-phase-commit', '--workload', 'txn-bank', '--seed', '1'];

it('two-phase-commit keeps its promise of transactions, and the total is reported', async () => {
  const { code, out } = await place.harness('test', ...bank, '--nemesis', 'partition,kill', '--time-limit', '10');

  expect(out).toContain('✓ Two-phase-commit passed: the history is strict serializable.');
  expect(out).toMatch(/The total balance was 500 in all [\d,]+ reads of all accounts\./u);
  expect(code).toBe(0);
});

it('half of a transaction is found, and analyze says the same of the recorded run', async () => {
  const words = [
    '--nemesis',
    'kill',
    '--bug',
    'vote-not-logged',
    '--seeds',
    '30',
    '--time-limit',
    '10',
    '--store',
    'bad',
  ];
  const run = await place.harness('test', ...bank, ...words);
  const again = await place.harness('analyze', '--store', 'bad');
  const because = (out: string): string => /^ +incident +(.*)/mu.exec(out)?.[1] ?? 'nothing';

  expect(run.out).toContain('✗ Two-phase-commit with the bug vote-not-logged violated strict serializability.');
  expect(because(run.out)).toContain('transaction #');
  expect(because(again.out)).toBe(because(run.out));
  expect([run.code, again.code]).toEqual([1, 1]);
});

it('systems without transactions or inserts are refused for workloads that use them', async () => {
  const refusals = await Promise.all(
    [
      ['quorum', 'txn-bank'],
      ['raft', 'insert'],
    ].map(async ([system = '', workload = '']) =>
      place.harness('test', '--system', system, '--workload', workload, '--env', 'sim'),
    ),
  );

  expect(refusals.map(({ code, err }) => [code, err.trim()])).toMatchInlineSnapshot(`
    [
      [
        254,
        "The workload txn-bank uses txn, which quorum does not support (it supports read, write). Choose another workload.",
      ],
      [
        254,
        "The workload insert uses insert, which raft does not support (it supports read, write, cas, txn over list-append and key-value, add, elements, increment, count, enqueue, dequeue, drain, acquire, release). Choose another workload.",
      ],
    ]
  `);
});

it('the workloads are listed with what they decide', async () => {
  const details = async (name: string): Promise<string> => (await place.harness('list', name)).out;

  expect(await details('insert')).toContain('Can check: linearizable\n');
  expect(await details('txn-bank')).toContain('Can check: strict-serializable, session-serializable, serializable\n');
  expect(await details('two-phase-commit')).toContain('Claims by default: linearizable, strict-serializable\n');
});
