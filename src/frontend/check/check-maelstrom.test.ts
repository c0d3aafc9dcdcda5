import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RunReport } from '../../report/run-report.ts';
import type { CheckArguments } from '../options/check-flags.ts';
import { showCheck } from './check.ts';

// Loads the modules of the command here, so that the first test does not have to.
await import('./check-maelstrom.ts');

const root = mkdtempSync(join(tmpdir(), 'maelstrom-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes a folder as Maelstrom does, with one event per millisecond, and checks it. */
async function check(workload: string, events: readonly string[], options: CheckArguments = {}, pausesAt = Infinity) {
  const path = join(root, workload, '20240101T000000.000Z');
  mkdirSync(join(path, 'node-logs'), { recursive: true });
  const lines = events.map(
    (event, index) => `{:index ${index}, :time ${index * 1e6 + (index >= pausesAt ? 10e9 : 0)}, ${event}}\n`,
  );
  writeFileSync(join(path, 'history.edn'), lines.join(''));
  let output = '';
  const terminal = { print: (text: string) => void (output += text), note: () => {}, colour: false };
  const { exitCode } = await showCheck({ json: true, ...options }, terminal, { path, flags: {} });
  return { exitCode, ...(JSON.parse(output) as Partial<RunReport>) };
}

const operation = (process: number, f: string, input: string, result = input, type = 'ok'): readonly string[] => [
  `:type :invoke, :process ${process}, :f :${f}, :value ${input}`,
  `:type :${type}, :process ${process}, :f :${f}, :value ${result}`,
];

const nemesis = (f: string, ...values: readonly string[]): readonly string[] =>
  values.map((value) => `:type :info, :process :nemesis, :f :${f}, :value ${value}`);

const repeat = (count: number, events: readonly string[]): readonly string[] =>
  Array.from({ length: count }, () => events).flat();

const healthy = [
  ...operation(0, 'write', '[0 1]'),
  ...operation(1, 'read', '[0 nil]', '[0 1]'),
  ...operation(0, 'cas', '[0 [1 0]]'),
];

test('a missing key after an acknowledged write is a stale read, with the partition that was active', async () => {
  const { exitCode, outcome, faults, counts } = await check('lin-kv', [
    ...healthy,
    ...nemesis('start-partition', ':one', '[:isolated {"n0" #{"n1" "n2"}, "n1" #{"n0"}, "n2" #{"n0"}}]'),
    ...operation(0, 'write', '[0 3]', '[0 3], :error :net-timeout', 'info'),
    ...operation(1, 'read', '[0 nil]', '[0 nil], :error [:key-does-not-exist "not found"]', 'fail'),
    ...nemesis('stop-partition', 'nil', ':network-healed'),
  ]);
  expect([exitCode, outcome?.headline]).toEqual([1, 'The program violated linearizability: stale read.']);
  expect(counts).toEqual({ operations: 5, ok: 4, fail: 0, info: 1, okDuringFaults: 1 });
  expect(faults).toMatchObject([{ kind: 'partition', targets: 'n0 | n1 n2', begunAt: 6e6, endedAt: 13e6 }]);
});

test('a program may refuse most calls if enough of them succeed', async () => {
  const refused = repeat(50, operation(2, 'read', '[0 nil]', '[0 nil], :error [:temporarily-unavailable nil]', 'fail'));
  expect((await check('lin-kv', [...refused, ...repeat(7, healthy)])).exitCode).toBe(0);
  expect((await check('lin-kv', [...refused, ...repeat(6, healthy)])).outcome?.reasons).toEqual([
    'read succeeded only 6 of 56 times while no fault was active. Most frequent error: temporarily-unavailable. Run longer.',
  ]);
  expect((await check('lin-kv', refused)).outcome?.reasons[0]).toBe(
    'read never succeeded. Most frequent error: temporarily-unavailable.',
  );
});

const writes = [...operation(0, 'txn', '[[:w 1 1]]'), ...operation(1, 'txn', '[[:w 1 2]]')];

test('a stale read violates the default claim, but not read committed', async () => {
  const events = [...writes, ...operation(0, 'txn', '[[:r 1 nil]]', '[[:r 1 1]]')];
  expect((await check('txn-rw-register', events)).exitCode).toBe(1);
  expect((await check('txn-rw-register', events, { claim: 'read-committed' })).exitCode).toBe(0);
});

test('a program that stores nothing does not pass read committed', async () => {
  const events = [...writes, ...operation(0, 'txn', '[[:r 1 nil]]')];
  expect((await check('txn-rw-register', events, { claim: 'read-committed' })).outcome?.reasons[0]).toBe(
    "No transaction read another transaction's write, so isolation was not tested. Check that writes are stored.",
  );
});

test('a reply that does not match its transaction is a finding, and its process continues', async () => {
  const { exitCode, findings, counts } = await check('txn-list-append', [
    ...operation(0, 'txn', '[[:append 1 1]]', '[]'),
    ...operation(0, 'txn', '[[:r 1 nil]]', '[[:r 1 [1]]]'),
  ]);
  expect([exitCode, counts?.ok, counts?.info]).toEqual([1, 1, 1]);
  expect(findings?.map(({ text }) => text)).toEqual([
    'The txn_ok in line 2 is malformed: the field "txn" must have 1 element, as in the request, but has 0.',
  ]);
});

test('an operation of another workload is refused with its line', async () => {
  await expect(check('lin-kv', [...healthy, ...operation(0, 'add', '3')])).rejects.toThrow(
    'Line 7: the workload lin-kv has no operation :add with the value 3.',
  );
});

test('--model turns the detection of the workload off, and conflicts with --workload', async () => {
  expect(await check('lin-kv', healthy, { model: 'cas-register' })).toMatchObject({
    exitCode: 0,
    model: 'cas-register',
  });
  await expect(check('lin-kv', healthy, { model: 'cas-register', workload: 'lin-kv' })).rejects.toThrow(
    '--workload and --model cannot be used together. Remove one of them.',
  );
});

const final = (process: number, result: string): readonly string[] =>
  operation(process, 'read', 'nil, :final? true', `${result}, :final? true`);

test.for([
  ['echo', operation(0, 'echo', '"a"', '{:type "echo_ok", :echo "a"}'), 'passed: the history satisfies echo integrity'],
  ['echo', operation(0, 'echo', '"a"', '{:type "echo_ok", :echo "b"}'), 'violated echo integrity: wrong reply'],
  [
    'unique-ids',
    ['9223372036854775801', '9223372036854775802'].flatMap((id) => operation(0, 'generate', 'nil', id)),
    'passed: the history satisfies uniqueness',
  ],
  ['g-set', [...operation(0, 'add', '0'), ...final(0, 'nil')], 'violated eventual consistency: lost element'],
  ['g-counter', [...operation(0, 'add', '2'), ...final(0, '2')], 'passed: the history satisfies eventual consistency'],
  ['pn-counter', [...operation(0, 'add', '-2'), ...final(0, '2')], 'violated eventual consistency: wrong final count'],
] as const)('a history of %s is checked against its own property', async ([workload, events, verdict]) => {
  expect((await check(workload, events)).outcome?.headline).toBe(`The program ${verdict}.`);
});

test('a missing broadcast is an incident from its broadcast to the final read, with figures', async () => {
  const events = [...operation(0, 'broadcast', '0'), ...final(1, '[]'), ...final(0, '[0]')];
  const { exitCode, incidents, workloadFigures } = await check('broadcast', events);
  expect(exitCode).toBe(1);
  expect(incidents).toMatchObject([{ anomaly: 'missing message', keys: [], window: { from: 0, to: 3e6 } }]);
  expect(workloadFigures?.values).toMatchObject({ attempted: 1, stable: 1, stale: 1, lost: 0 });
});

test('a read of 0 from a missing register gets a hint, and another unwritten value does not', async () => {
  const hint = async (value: number) => {
    const events = operation(0, 'txn', '[[:r 1 nil]]', `[[:r 1 ${value}]]`);
    return (await check('txn-rw-register', events)).incidents?.[0]?.likelyCause;
  };

  expect([await hint(0), await hint(7)]).toEqual([expect.stringContaining('must return null, not 0'), undefined]);
});

test('history.txt is read with --workload, and that flag is suggested if no model fits', async () => {
  const path = join(root, 'history.txt');
  writeFileSync(
    path,
    [0, 1].map((process) => `${process}\t:invoke\t:generate\tnil\n${process}\t:ok\t:generate\t7\n`).join(''),
  );
  const notes: string[] = [];
  const terminal = { print: () => {}, note: (text: string) => void notes.push(text), colour: false };

  expect(await showCheck({}, terminal, { path, flags: {} })).toMatchObject({ exitCode: 2 });
  expect(notes.at(-1)).toBe('If Maelstrom recorded this history, use --workload unique-ids.');
  expect(await showCheck({ workload: 'unique-ids' }, terminal, { path, flags: {} })).toMatchObject({ exitCode: 1 });
});

test("a claim may have Elle's name, and a pass names the lost commits", async () => {
  const events = [
    ...operation(0, 'txn', '[[:append 1 1]]'),
    ...operation(1, 'txn', '[[:append 1 2]]'),
    ...operation(2, 'txn', '[[:r 1 nil]]', '[[:r 1 [2]]]'),
  ];
  const { exitCode, outcome } = await check('txn-list-append', events, { claim: 'PL-2.99' });
  expect([exitCode, outcome?.reasons]).toMatchInlineSnapshot(`
    [
      0,
      [
        "Lost commits: no read shows 1 acknowledged append of 1 transaction: 1 to key k1 (#1). Later reads of the same keys succeeded, so the store lost these writes or served stale reads. Serializability allows that, but strict serializability does not.",
        "repeatable-read has Adya's meaning (PL-2.99), which equals serializable in a history without predicate reads. Vendors' levels of that name are weaker: for PostgreSQL's, check snapshot-isolation; for MySQL's, read-committed.",
        "Checked against --claim repeatable-read instead of the claims of the program.",
      ],
    ]
  `);
  await expect(check('txn-list-append', events, { claim: 'monotonic-atomic-view' })).rejects.toThrow(
    'The nearest levels are read-committed (weaker) and read-atomic (stronger).',
  );
});

test('a final phase without flags is inferred, but not inside a partition', async () => {
  const add = operation(0, 'add', '1');
  const read = operation(1, 'read', 'nil', '[]');
  const partition = nemesis('start-partition', ':one', '[:isolated {"n0" #{"n1"}, "n1" #{"n0"}}]');
  const { exitCode, outcome } = await check('g-set', [...add, ...read], {}, 2);
  expect([exitCode, outcome?.reasons.at(-1)]).toMatchInlineSnapshot(`
    [
      1,
      "No operation is marked as final, so the final phase was inferred from the pause before it.",
    ]
  `);
  expect((await check('g-set', [...partition, ...add, ...read], {}, 4)).exitCode).toBe(2);
});

test.for([
  ['g-set', 'add', '[]', '[1]'],
  ['broadcast', 'broadcast', '[]', '[1]'],
  ['pn-counter', 'add', '0', '1'],
] as const)(
  'in %s, an inferred final read proves no loss if a later read is complete',
  async ([name, f, ...values]) => {
    const stale = operation(1, 'read', 'nil', values[0]);
    const complete = operation(2, 'read', 'nil', values[1]);
    const exitCodes: number[] = [];
    for (const reads of [
      [...stale, ...complete],
      [...complete, ...stale],
      [stale[0]!, ...complete, stale[1]!],
    ])
      exitCodes.push((await check(name, [...operation(0, f, '1'), ...reads], {}, 2)).exitCode);
    expect(exitCodes).toEqual([2, 1, 1]);
  },
);

test('the keys of a log may be integers', async () => {
  const { exitCode } = await check('kafka', [
    ...operation(0, 'send', '[[:send 1 10]]', '[[:send 1 [0 10]]]'),
    ...operation(0, 'send', '[[:send 1 11]]', '[[:send 1 [0 11]]]'),
  ]);
  expect(exitCode).toBe(1);
});
