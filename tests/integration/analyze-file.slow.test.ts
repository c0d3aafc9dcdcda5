/** Tests `harness check` on history files from other tools. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { formatNames } from 'knossos-ts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type CommandResult, TempProject, program } from './temp-project.ts';

let project: TempProject;
beforeAll(() => void (project = new TempProject()));
afterAll(() => project[Symbol.dispose]());

/** Writes the history file and analyzes it. The project folder appears as F in errors. */
async function analyze(name: string, text: string, ...words: readonly string[]): Promise<CommandResult> {
  writeFileSync(project.path(name), text);
  const result = await project.inProcess('check', project.path(name), ...words);
  return { ...result, err: result.err.replaceAll(project.folder, 'F') };
}

const kv = [
  '{:process 0, :type :invoke, :f :append, :key "0", :value "x"}',
  '{:process 0, :type :ok, :f :append, :key "0", :value "x"}',
  '{:process 1, :type :invoke, :f :get, :key "0", :value nil}',
  '{:process 1, :type :ok, :f :get, :key "0", :value ""}',
].join('\n');

it("detects Porcupine's format", async () => {
  const { code, out } = await analyze('c1.txt', kv, '--model', 'append-string');
  expect(out).toMatch(/^linearizable as append-string: false \(violated on key 0\)\n/);
  expect(out).toContain('├ append "x" ┤\n');
  expect(out).toContain('├ get → "" ┤  ✗\n');
  expect(code).toBe(1);
});

it('sorts events by time if the lines are out of order and have no index', async () => {
  const lines = [
    '{:process 0, :type :invoke, :f :write, :value 1, :time 1766000000000000010}',
    '{:process 0, :type :ok, :f :write, :value 1, :time 1766000000000000040}',
    '{:process 1, :type :invoke, :f :read, :value nil, :time 1766000000000000020}',
    '{:process 1, :type :ok, :f :read, :value nil, :time 1766000000000000030}',
  ].join('\n');
  for (const flags of [[], ['--models', 'all']]) {
    const { code, err } = await analyze('pairs.edn', lines, ...flags);
    expect(err).toContain(
      'Line 3 has time 1766000000000000020, which is earlier than time 1766000000000000040 on line 2',
    );
    expect(code).toBe(0);
  }
});

it("reads Elle's JSON, with multi-key transactions", async () => {
  const json = `[{"index":0,"process":0,"type":"invoke","f":"txn","value":[["append",1,5],["r",2,null]]},
{"index":1,"process":0,"type":"ok","f":"txn","value":[["append",1,5],["r",2,[]]]},
{"index":2,"process":1,"type":"invoke","value":[["r",1,null]]},
{"index":3,"process":1,"type":"ok","value":[["r",1,[5]]]}]`;
  const { code, out } = await analyze('elle.json', json, '--model', 'list-append');
  expect(out).toMatch(/^linearizable as list-append: true \(/);
  expect(code).toBe(0);
});

it('honors --init and --nil-reads-match-anything', async () => {
  const read = (value: string): string =>
    `({:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value ${value}})`;
  expect((await analyze('a.edn', read('0'))).code).toBe(1);
  expect((await analyze('a.edn', read('0'), '--init', '0')).code).toBe(0);
  expect((await analyze('a.edn', read('nil'), '--init', '0')).code).toBe(1);
  // With this flag the result of the read is unknown, which leaves nothing to check.
  expect((await analyze('a.edn', read('nil'), '--init', '0', '--nil-reads-match-anything')).code).toBe(2);
});

it('checks several consistency models with --models', async () => {
  const stale = [
    [0, 'write', '1', '1'],
    [0, 'write', '2', '2'],
    [1, 'read', 'nil', '1'],
  ]
    .flatMap(([process, f, input, output]) => [
      `{:process ${process} :type :invoke :f :${f} :value ${input}}`,
      `{:process ${process} :type :ok :f :${f} :value ${output}}`,
    ])
    .join('\n');
  const all = await analyze('stale.edn', stale, '--models', 'all');
  expect(all.out).toMatch(/^Weakest broken models: linearizable\. Strongest models that hold: sequential\.\n/);
  expect(all.code).toBe(1);
  expect((await analyze('stale.edn', stale, '--models', 'sequential,pram')).code).toBe(0);
  const unknown = await analyze('stale.edn', stale, '--models', 'sequental');
  expect(unknown.err).toMatch(/^Unknown consistency model "sequental"\. Did you mean sequential\? Known: /);
  const json = JSON.parse((await analyze('stale.edn', stale, '--models', 'all', '--json')).out) as unknown;
  expect(json).toMatchObject({ verdicts: { linearizable: { valid: false }, sequential: { valid: true } } });
});

it.each<[readonly string[], string]>([
  [
    ['--models', 'all', '--model', 'bank'],
    '--model bank is an invariant, but a consistency model needs a data type. Remove --model.',
  ],
  [['--format', 'yaml'], `Unknown format "yaml". Known: ${formatNames.join(', ')}.`],
  [['--init', 'zero'], `--init must be JSON, for example 0, null or '"text"'; got zero.`],
  [['--for', 'x'], '--for must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "x".'],
  [
    ['--format', 'jsonl'],
    'F/c1.txt: Line 1: expected a JSON object, found "{:process 0, :type :invoke, :f :append, :key \\"0\\", :value \\"x\\""....',
  ],
])('rejects %j with exit code 254', async (words, message) => {
  expect(await analyze('c1.txt', kv, ...words)).toEqual({ code: 254, out: '', err: message });
});

it('rejects a process that continues after an info, and reports the line', async () => {
  const text = kv.replace('{:process 0, :type :ok', '{:process 0, :type :info').replace('{:process 1', '{:process 0');
  const { code, err } = await analyze('c2.txt', text, '--model', 'append-string');
  expect(err).toMatchInlineSnapshot(
    `"F/c2.txt: Line 3: process 0 acts again after its info; use a new process number after an indeterminate operation."`,
  );
  expect(code).toBe(254);
});

describe('reads the history', () => {
  const verdict = 'linearizable as append-string: false (violated on key 0)';

  it.each([
    ['standard input', 'check - < kv.edn'],
    ['/dev/stdin', 'check /dev/stdin < kv.edn'],
    ['a pipe', 'cat kv.edn | check /dev/stdin'],
    ['process substitution', 'check <(cat kv.edn)'],
  ])('from %s', async (_, command) => {
    writeFileSync(project.path('kv.edn'), kv);
    const start = `check() { "${process.execPath}" "${program}" check "$@" --model append-string; }; ${command}`;
    const { exitCode, stdout, stderr } = await execa('bash', ['-c', start], { cwd: project.folder, reject: false });
    expect([exitCode, stdout.split('\n')[0], stderr]).toEqual([1, verdict, '']);
  });

  it('from a compressed file in a Jepsen run folder', async () => {
    mkdirSync(project.path('jepsen'));
    writeFileSync(project.path('jepsen', 'history.edn.gz'), gzipSync(kv));
    const { code, out } = await project.inProcess('check', 'jepsen', '--model', 'append-string');
    expect([code, out.split('\n')[0]]).toEqual([1, verdict]);
  });

  it('or suggests a subfolder if the folder has none', async () => {
    mkdirSync(project.path('store', 'latest'), { recursive: true });
    const { code, err } = await project.inProcess('check', project.path('store'));
    expect(code).toBe(254);
    expect(err.replaceAll(project.folder, 'F')).toBe(
      'F/store: expected a history, found a folder without history.edn, history.jsonl or history.txt; specify F/store/latest.',
    );
  });
});
