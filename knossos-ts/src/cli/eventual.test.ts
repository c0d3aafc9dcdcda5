/** Checks files for eventual consistency, in the forms in which users record them. */
import { expect, test } from 'vitest';
import { run } from './testing/run-command.ts';

type Fields = { readonly [name: string]: unknown };

/** Each call is `client,node,op,value`. The calls start a second apart, and the reads are final. */
function toCsv(calls: readonly string[], nodeField: string = 'node'): string {
  const rows = calls.map((call, index) => `${call},x,${index},${index}.5,${call.includes(',read,')}`);
  return [`client,${nodeField},op,value,key,start_s,end_s,final`, ...rows].join('\n');
}

/** Returns the two events of each call. */
const toEvents = (calls: readonly Fields[]): readonly Fields[] =>
  calls
    .flatMap((call) =>
      call['process'] === 'nemesis'
        ? { ...call, type: 'info' }
        : [
            { ...call, type: 'invoke' },
            { ...call, type: 'ok' },
          ],
    )
    .map((event, index) => ({ value: null, ...event, time: index * 1e9 }));

const toJson = (events: readonly Fields[]): string => events.map((event) => JSON.stringify(event)).join('\n');

async function check(text: string, ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--models', 'eventual', ...flags], text);
  return { code, verdict: out.split('\n')[0], err };
}

/** Two nodes have diverged, and both clients read both. */
const visits = ['0,1,write,a', '1,2,write,b', '0,1,read,a', '0,2,read,b', '1,1,read,a', '1,2,read,b'];

test.each([true, { host: 'n1' }])('a field replica with the value %j names no node', async (replica) => {
  const events = ['invoke', 'ok'].flatMap((type, index) => [
    { index, time: index, process: 0, type, f: 'read', key: 'x', value: null, replica },
  ]);
  const { code, out } = await run(['check', '-'], events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  expect(code).not.toBe(254);
  expect(out).not.toContain('was read as the node');
});

test.each(['node', 'replica', 'replica_id', 'servedBy'])('numbers in the field %s are replicas', async (field) => {
  const events = toEvents(
    visits.map((call) => {
      const [process, node, f, value] = call.split(',');
      return { process: Number(process), [field]: Number(node), f, key: 'x', value, final: f === 'read' };
    }),
  );
  const indexed = events.map((event, index) => ({ index, ...event }));
  const results = [
    await check(toCsv(visits, field)),
    await check(toJson(events), '--format', 'json'),
    await check(toJson(events.toReversed()), '--format', 'json'),
    await check(toJson(indexed), '--format', 'jsonl'),
  ];
  for (const { code, verdict, err } of results) {
    expect([code, verdict]).toEqual([1, expect.stringContaining('node 1 ended with "a" and node 2 with "b"')]);
    expect(err.includes(`The field "${field}" was read as the node`)).toBe(field !== 'node');
  }
});

test('processes that may have read several replicas do not pass', async () => {
  const unknown = {
    code: 2,
    verdict:
      "Eventual consistency is unknown: process 0's final reads of key x differ, and may come from different replicas; record the replica of each read in the field node.",
    err: '',
  };
  expect(await check(toCsv(visits, 'region'))).toEqual(unknown);
  expect(await check(toCsv(visits, 'replica'), '--ignore-fields', 'replica')).toEqual(unknown);
});

test('the verdict says what it took for the replicas', async () => {
  const verdicts = [];
  for (const [field, last] of [
    ['node', 'a'],
    ['region', 'a'],
    ['region', 'b'],
  ]) {
    const calls = ['0,n1,write,b', '0,n1,write,a', '0,n1,read,a', `1,n2,read,${last}`];
    verdicts.push((await check(toCsv(calls, field))).verdict);
  }
  expect(verdicts).toMatchInlineSnapshot(`
    [
      "Eventual consistency holds: 2 replicas (n1, n2) agree on 1 key.",
      "Eventual consistency holds: 2 replicas (process 0, process 1) agree on 1 key; some reads name no node, so each of their processes was counted as a replica.",
      "Eventual consistency is broken. Replicas diverged on key x: process 0 ended with "a" and process 1 with "b". The replicas had N ms to converge. Note that some reads name no node, so each of their processes was counted as a replica.",
    ]
  `);
});

test.each<[string, number, readonly string[], string?, string?]>([
  ['a register that stores nothing', 2, ['write,1'], ''],
  ['a list that stores nothing', 2, ['append,1'], '[]'],
  ['a register that was deleted', 0, ['write,1', 'delete,'], ''],
  ['a register whose delete overtook a later write', 0, ['delete,', 'write,1'], ''],
  ['an inserted value', 0, ['put-if-absent,1'], '1'],
  ['a value that was never inserted', 1, ['put-if-absent,1'], '2'],
  ['a text with its parts in another order', 0, ['append,a', 'append,ab', 'append,bc'], 'abcab'],
  ['a text that was replaced', 0, ['append,a', 'put,b', 'append,c'], 'bc'],
  ['a text with an invented end', 1, ['append,ab', 'append,cd'], 'abc'],
  ['a set with removals, read in different orders', 0, ['add,1', 'add,2', 'add,3', 'remove,3'], '"[1,2]"', '"[2,1]"'],
  ['a set that was emptied', 0, ['add,1', 'remove,1'], '[]'],
  ['a set whose removal reached one replica', 1, ['add,1', 'remove,1'], '[1]', '[]'],
  ['a set with removals and an invented element', 1, ['add,1', 'remove,1'], '[2]'],
  ['a set that lost an element which was never removed', 1, ['add,1', 'add,2', 'remove,1'], '[]'],
])('%s has the exit code %i', async (_, code, updates, first = '', second = first) => {
  const calls = [...updates.map((update) => `0,n1,${update}`), `0,n1,read,${first}`, `1,n2,read,${second}`];
  expect(await check(toCsv(calls))).toMatchObject({ code });
});

test('a set may lose the initial elements that were removed', async () => {
  const text = toCsv(['0,n1,add,3', '0,n1,remove,1', '0,n1,read,"[2,3]"', '1,n2,read,"[2,3]"']);
  expect(await check(text, '--init', '[1,2]')).toMatchObject({ code: 0 });
});

test('a text is checked alike if its data type is named', async () => {
  const text = toCsv(['0,n1,append,ab', '0,n1,read,abz', '1,n2,read,abz']);
  expect(await check(text, '--model', 'append-string')).toEqual(await check(text));
});

test.each([
  [0, 'w', 2, 2],
  [1, 'w', 1, 2],
  [1, 'w', 3, 3],
  [0, 'append', [2, 1], [2, 1]],
  [1, 'append', [1, 2], [2, 1]],
])('transactions have the exit code %i if they %s 1 and 2, and read %j and %j', async (code, f, ...finals) => {
  const writes = [1, 2].map((value) => ({
    process: value,
    node: `n${value}`,
    value: [
      [f, 'x', value],
      [f, 'y', value],
    ],
  }));
  const reads = finals.map((value, process) => ({
    process,
    node: `n${process + 1}`,
    value: [
      ['r', 'x', finals[0]],
      ['r', 'y', value],
    ],
    final: true,
  }));
  const events = toEvents([...writes, ...reads].map((call) => ({ ...call, f: 'txn' })));
  expect(await check(toJson(events))).toMatchObject({ code });
});

test.each([
  [2, 'start-partition'],
  [2, 'start'],
  [2, 'pause,start-partition,stop-partition'],
  [1, 'start-partition,stop-partition'],
  [1, 'start,stop'],
  [1, 'kill,start'],
])('differing final reads have the exit code %i after %s', async (code, actions) => {
  const history = (f: string, finals: readonly unknown[]): string =>
    toJson(
      toEvents([
        { process: 0, node: 'n1', f, key: 'x', value: 1 },
        ...actions.split(',').map((action) => ({ process: 'nemesis', f: action })),
        ...finals.map((value, process) => ({
          process,
          node: `n${process + 1}`,
          f: 'read',
          key: 'x',
          value,
          final: true,
        })),
      ]),
    );
  const results = [
    await run(['check', '-', '--models', 'eventual'], history('write', [1, null])),
    await run(['check', '-', '--models', 'eventual'], history('add', [[1], []])),
    await run(['check', '-'], history('add', [1, 0])),
  ];
  for (const result of results) expect([result.code, result.out.includes('had not ended')]).toEqual([code, code === 2]);
});

test('the sum of increments is not suggested as the initial value', async () => {
  const calls = ['0,n1,incr,', '1,n2,incr,', '0,n1,read,2', '1,n2,read,1'];
  expect(await check(toCsv(calls))).toMatchObject({ code: 1, err: '' });
});

test('the name final-read marks the final reads of a set', async () => {
  const calls = ['0,n1,add,1', '0,n1,final-read,[1]', '1,n2,final-read,[]'];
  expect(await check(toCsv(calls), '--model', 'set')).toMatchObject({ code: 1 });
});
