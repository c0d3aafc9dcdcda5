/** Tests `harness check FILE --html OUT`. */
import { existsSync, linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unpackOrders } from '../../reports/operations/orders.ts';
import { unpack } from '../../reports/operations/unpack.ts';
import { elements, parseStrictly, textOf } from '../../reports/testing/strict-html.ts';
import { main } from '../../src/main.ts';

let folder: string;
let files = 0;
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'harness-check-html-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function check(...words: readonly string[]): Promise<{ readonly code: number; readonly notes: string }> {
  const notes: string[] = [];
  const code = await main(['check', ...words], {
    print: () => {},
    note: (line) => void notes.push(line),
    colour: false,
  });
  return { code, notes: notes.join('\n').replaceAll(`${folder}/`, '') };
}

type Call = readonly [f: string, input: unknown, output?: unknown];

/** Returns JSON lines for calls that run one after the other. `time` gives the timestamp of each line. */
const lines = (calls: readonly Call[], time?: (line: number) => number): string =>
  calls
    .flatMap(([f, input, output = input], process) => [
      { process, type: 'invoke', f, value: input },
      { process, type: 'ok', f, value: output },
    ])
    .map((event, line) => `${JSON.stringify({ ...event, time: time?.(line) })}\n`)
    .join('');

function write(content: string | Uint8Array): string {
  const path = join(folder, `${files++}.history`);
  writeFileSync(path, content);
  return path;
}

async function pageOf(content: string | Uint8Array, ...words: readonly string[]) {
  const path = write(content);
  const { code } = await check(path, '--html', `${path}.html`, ...words);
  const all = elements(parseStrictly(readFileSync(`${path}.html`, 'utf8')));
  const data = (name: string): string => all.find(({ attributes }) => attributes.has(name))?.text ?? '';
  const { whyNone, orders } = await unpackOrders(data('data-orders'));
  return {
    code,
    headline: textOf(all.find(({ name }) => name === 'h1')!),
    cases: all.filter(({ attributes }) => attributes.has('data-case')).length,
    orders: whyNone ?? orders.map(({ valid, ids, state }) => [valid, ...Array.from(ids, (_, step) => state(step))]),
    run: await unpack(data('data-run')),
  };
}

const stale: readonly Call[] = [
  ['write', 1],
  ['write', 2],
  ['read', null, 1],
];

test('a valid history has its linearization, from the given initial value', async () => {
  expect(
    await pageOf(
      gzipSync(
        lines([
          ['get', null, 0],
          ['put', 1],
        ]),
      ),
      '--init',
      '0',
    ),
  ).toMatchObject({
    code: 0,
    headline: 'The history is linearizable as cas-register.',
    cases: 0,
    orders: [[true, '0', '1']],
  });
});

test('a violated history has its counterexample and its longest legal prefix', async () => {
  expect(await pageOf(lines(stale))).toMatchObject({
    code: 1,
    headline: 'The history is not linearizable as cas-register.',
    cases: 1,
    orders: [[false, '1', '2']],
    run: { isUntimed: true, operations: { invoked: Float64Array.of(1, 3, 5), marked: Uint8Array.of(0, 0, 1) } },
  });
});

test('a violation that the check leaves undecided is not shown as one', async () => {
  const calls: readonly Call[] = [
    ['txn', [['append', 'x', 1]]],
    ['txn', [['r', 'x', null]], [['r', 'x', []]]],
  ];
  expect(await pageOf(lines(calls))).toMatchObject({ code: 2, cases: 0, orders: [['unknown']] });
  expect(await pageOf(lines(calls), '--models', 'strict-serializable')).toMatchObject({
    code: 1,
    headline: 'The history violates strict serializability.',
    cases: 1,
    orders: [[false, 'x: [1]']],
  });
});

test('an invariant and a weak model have no linearization points', async () => {
  expect(
    await pageOf(
      lines([
        ['add', 1],
        ['read', null, [1]],
      ]),
    ),
  ).toMatchObject({
    code: 0,
    orders: 'The history was not checked against a sequential data type.',
  });
  expect(await pageOf(lines(stale), '--models', 'causal')).toMatchObject({
    code: 0,
    headline: 'The history satisfies causal consistency.',
    orders: 'The models that were checked do not require a single order that respects real time.',
  });
});

test('times since 1970 count from the first operation, and lines are sorted as for the check', async () => {
  const sorted = lines(stale, (line) => 1.7e15 + line * 1e8).split(/(?<=\n)/);
  const { run } = await pageOf([...sorted.slice(2), ...sorted.slice(0, 2)].join(''));
  expect([run.isUntimed, [...run.operations.invoked], run.operations.text(0)]).toEqual([
    undefined,
    [0, 0.2, 0.4],
    'write 1',
  ]);
});

test('the page never replaces the history, and needs a writable path', async () => {
  const input = join(folder, 'jepsen', 'history.jsonl');
  const link = join(folder, 'link.html');
  mkdirSync(join(folder, 'jepsen'));
  writeFileSync(input, lines(stale));
  linkSync(input, link);
  const attempts = [
    [input, input],
    [input, link],
    [join(folder, 'jepsen'), input],
    [input, folder],
    [input, join(input, 'page.html')],
  ] as const;
  const results = [];
  for (const [path, output] of attempts) results.push(await check(path, '--html', output));
  expect(results.map(({ code, notes }) => `${code} ${notes.replace(folder, 'FOLDER')}`)).toMatchInlineSnapshot(`
    [
      "254 Cannot write jepsen/history.jsonl: it is the history to check. Choose another file with --html.",
      "254 Cannot write link.html: it is the history to check. Choose another file with --html.",
      "254 Cannot write jepsen/history.jsonl: it is the history to check. Choose another file with --html.",
      "254 Cannot write FOLDER: it is not a file. Choose another one with --html.",
      "254 Cannot write jepsen/history.jsonl/page.html: jepsen/history.jsonl is not a folder. Choose another file with --html.",
    ]
  `);
  expect(readFileSync(input, 'utf8')).toBe(lines(stale));
});

test('a malformed history gets no page', async () => {
  const path = write('{"process": 0, "type": "ok"}\n{"process": 0}\n');
  expect([(await check(path, '--html', `${path}.html`)).code, existsSync(`${path}.html`)]).toEqual([254, false]);
});

test('the page of a claim says what the check assumed, and why it is undecided', async () => {
  const textFor = async (claim: string, ...rows: string[]): Promise<string> => {
    const path = write(['client,op,value,start,end,status', '0,write,1,0,1,ok', ...rows].join('\n'));
    await check(path, '--claim', claim, '--html', `${path}.html`);
    const all = elements(parseStrictly(readFileSync(`${path}.html`, 'utf8')));
    return all.flatMap((element) => (element.name === 'h1' || element.name === 'p' ? textOf(element) : [])).join('\n');
  };
  expect(await textFor('sequential', '0,read,,2,3,timeout', '0,read,1,4,5,ok')).toMatch(
    /^The history satisfies sequential consistency\.\n.*assumed that a client starts a new session/m,
  );
  expect(await textFor('eventual', '1,read,1,2,3,ok')).toContain('The history has no successful final read');
});
