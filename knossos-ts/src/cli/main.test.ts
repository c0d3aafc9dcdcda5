/** The output of the command line program. */
import { describe, expect, test } from 'vitest';
import { consistencyModels } from '../consistency/models.ts';
import { formatNames } from '../formats/catalogue.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { fileModels } from '../invariants/catalogue.ts';
import { Script } from '../testing/script.ts';
import { writeFile, run, serialize } from './testing/run-command.ts';

const stale = new Script().does(1, 'write', 41, null).does(3, 'write', 42, null).does(7, 'read', null, 41).events;
const good = new Script().does(1, 'write', 41, null).does(3, 'read', null, 41).events;

describe('events with equal timestamps', () => {
  const frozen = stale.map((event) => ({ ...event, time: 0 }));
  const file = (events: readonly HistoryEvent[]): string => writeFile('ties.jsonl', serialize(events, 'jsonl'));

  test('are concurrent, and many of them cause a warning that says what to do', async () => {
    const { code, out, err } = await run(['check', file(frozen), '-m', 'register']);
    expect(err).toMatchInlineSnapshot(
      `"Warning: 6 of 6 events share a timestamp with another event and are treated as concurrent, so some violations may be missed. If the events are listed in the order in which they happened, use --ties ordered; otherwise record more precise timestamps."`,
    );
    expect(out).toContain('linearizable as register: true');
    expect(code).toBe(0);
  });

  test('are ordered as listed with --ties ordered', async () => {
    const { code, err } = await run(['check', file(frozen), '-m', 'register', '--ties', 'ordered']);
    expect(err).toBe('');
    expect(code).toBe(1);
  });

  test('cause no warning if there are few', async () => {
    const script = new Script();
    for (let round = 0; round < 100; round++) script.does(1, 'write', round, null).does(2, 'read', null, round);
    const { err } = await run([
      'check',
      file(script.events.map((one, at) => (at === 7 ? { ...one, time: 7e6 } : one))),
      '-m',
      'register',
    ]);
    expect(err).toBe('');
  });

  test('accept no rule other than concurrent and ordered', async () => {
    const { code, err } = await run(['check', file(frozen), '-m', 'register', '--ties', 'order']);
    expect(err).toMatchInlineSnapshot(`"Unknown tie rule "order". Did you mean ordered? Known: concurrent, ordered."`);
    expect(code).toBe(254);
  });
});

describe('a violated history', () => {
  const sentence = (times: boolean, key: string): string =>
    [
      `linearizable as register: false (${key === '' ? 'violated' : 'violated on key 17'})`,
      times
        ? `Process 7 read 41${key}, N ms after process 3's write of 42 was acknowledged.`
        : `Process 7 read 41${key}, after process 3's write of 42 was acknowledged.`,
      '',
      '  process 1  ├ write 41 ┤',
      '  process 3               ├ write 42 ┤',
      '  process 7                            ├ read → 41 ┤  ✗',
      '',
    ].join('\n') + `\n`;

  test.each(['jsonl', 'edn', 'json'] as const)(
    'in %s prints its sentence and lanes, and exits with 1',
    async (format) => {
      const { code, out, err } = await run([
        'check',
        writeFile('history', serialize(stale, format)),
        '--model',
        'register',
      ]);
      expect(err).toBe('');
      expect(out.startsWith(sentence(true, ' from key 17'))).toBe(true);
      expect(out).toMatch(new RegExp(`3 operations \\(${format}\\) read in N ms and checked in N ms\\.\n$`));
      expect(code).toBe(1);
    },
  );

  test('can be read from standard input', async () => {
    const { code, out } = await run(['check', '-', '-m', 'register'], serialize(stale, 'edn'));
    expect(out.startsWith(sentence(true, ' from key 17'))).toBe(true);
    expect(code).toBe(1);
  });

  test('without timestamps is explained without durations', async () => {
    const alone = stale.map((event) => ({ ...event, key: null }));
    const { code, out } = await run(['check', '-', '-m', 'register'], serialize(alone, 'porcupine-jepsen'));
    expect(out.startsWith(sentence(false, ''))).toBe(true);
    expect(code).toBe(1);
  });

  test('can be printed as JSON, including values that JSON cannot represent', async () => {
    const large = new Script(2n ** 60n).does(1, 'write', 2n ** 63n, null).does(1, 'read', null, 2n ** 62n).events;
    const { code, out } = await run(['check', '-', '-m', 'register', '-o', 'json'], serialize(large, 'jsonl'));
    const analysis = JSON.parse(out.replaceAll('N ms', '0')) as unknown;
    expect(analysis).toMatchObject({
      verdict: { valid: false },
      keys: [{ key: '1152921504606846976', operations: 2 }],
      format: 'jsonl',
      operations: 2,
    });
    expect(code).toBe(1);
  });
});

describe('the consistency models of a history', () => {
  test('are listed one by one, with the violations of the weakest broken models', async () => {
    const { code, out, err } = await run(
      ['check', '-', '--models', 'sequential,pram,linearizable'],
      serialize(stale, 'edn'),
    );
    expect(err).toBe('');
    expect(out).toMatchInlineSnapshot(`
      "Weakest broken models: linearizable. Strongest models that hold: sequential.

        linearizable  broken
        sequential    holds
        pram          holds, since sequential does

      linearizable: Process 7 read 41 from key 17, N ms after process 3's write of 42 was acknowledged.
      - An independent check confirms the violation.

      3 operations (edn) read in N ms and checked in N ms.
      "
    `);
    expect(code).toBe(1);
  });

  test('include the proof of each step of a cycle', async () => {
    const calls = ['0,write,x,1', '1,write,x,2', '0,read,x,2', '1,write,y,1', '2,read,y,1', '2,read,x,1'];
    const rows = calls.map((call, index) => `${call},${10 * index},${10 * index + 5}\n`);
    const history = `client,op,key,value,start_ms,end_ms\n${rows.join('')}`;
    expect((await run(['check', '-', '--models', 'sequential'], history)).out).toMatchInlineSnapshot(`
      "Sequential consistency is broken.

      sequential: Processes 0 and 2 disagree about the order of two writes to key x: for process 0, the write of 1 came before the write of 2; for process 2, it came after.
      1. Process 0 ran its write of 1 to x before its read of 2 from x.
      2. Process 1 ran its write of 2 to x before its write of 1 to y.
      3. Process 1's write of 1 to y precedes process 2's read of 1 from y, which saw it.
      4. Process 2 ran its read of 1 from y before its read of 1 from x.
      5. Process 0's write of 1 to x precedes process 1's write of 2 to x, because process 0's read of 2 from x comes after the former (step 1), but saw the latter.
      6. Process 1's write of 2 to x precedes process 0's write of 1 to x, because process 2's read of 1 from x comes after the former (steps 2, 3 and 4), but saw the latter.
      - Steps 5 and 6 contradict each other, so no order of these operations explains their results.
      - An independent check confirms the violation.

      6 operations (csv) read in N ms and checked in N ms.
      "
    `);
  });

  test('are all listed, except regular, with --models all', async () => {
    const { out } = await run(['check', '-', '--models', 'all'], serialize(stale, 'edn'));
    const listed = consistencyModels.filter((model) => new RegExp(`^  ${model} +(holds|broken)`, 'm').test(out));
    expect(listed).toEqual(consistencyModels.filter((model) => model !== 'regular'));
  });

  test('can be selected, and a broken one shows the steps of its cycle', async () => {
    const back = new Script().does(1, 'write', 1, null).does(1, 'write', 2, null);
    const { code, out } = await run(
      ['check', '-', '--models', 'monotonic-reads,pram'],
      serialize(back.does(2, 'read', null, 2).does(2, 'read', null, 1).events, 'jsonl'),
    );
    expect(out).toContain('  pram             broken, since monotonic-reads is\n  monotonic-reads  broken\n');
    expect(out).toContain('1. Process 1 ran its write of 1 to 17 before its write of 2 to 17.');
    expect(out).not.toContain('linearizable');
    expect(code).toBe(1);
    expect((await run(['check', '-', '--models', 'sequential'], serialize(stale, 'jsonl'))).code).toBe(0);
  });

  test('can be printed as JSON, by name', async () => {
    const { out } = await run(['check', '-', '--models', 'all', '-o', 'json'], serialize(stale, 'jsonl'));
    expect(JSON.parse(out.replaceAll('N ms', '0'))).toMatchObject({
      holds: ['sequential'],
      verdicts: { linearizable: { valid: false }, pram: { valid: true, impliedBy: 'sequential' } },
    });
  });

  test('are unknown if nothing was read, or if time ran out', async () => {
    const empty = await run(['check', '-', '--models', 'all']);
    expect(empty.out).toContain('nothing was checked: the history has no operations');
    expect(empty.code).toBe(2);
    const long = new Script();
    for (let value = 0; value < 2_000; value++) long.does(1, 'write', value, null);
    const late = await run(['check', '-', '--models', 'causal', '--for', '0'], serialize(long.events, 'jsonl'));
    expect(late.out).toContain('Causal consistency is unknown: stopped while reading the file, after 2,000 events');
    expect(late.code).toBe(2);
  });
});

describe('options', () => {
  test('--init is the initial value of every key', async () => {
    const seen = serialize(new Script().does(1, 'read', null, 0).events, 'jsonl');
    expect((await run(['check', '-', '-m', 'register'], seen)).code).toBe(1);
    expect((await run(['check', '-', '-m', 'register', '--init', '0'], seen)).code).toBe(0);
    expect((await run(['check', '-', '-m', 'register', '--init', 'nil'], seen)).code).toBe(1);
  });

  test('--init may be negative, with or without =', async () => {
    const seen = serialize(new Script().does(1, 'read', null, -5).events, 'jsonl');
    expect((await run(['check', '-', '-m', 'counter', '--init', '-5'], seen)).code).toBe(0);
    expect((await run(['check', '-', '-m', 'counter', '--init=-5'], seen)).code).toBe(0);
    expect((await run(['check', '-', '-m', 'counter', '--init', '-4'], seen)).code).toBe(1);
  });

  test('--nil-reads-match-anything follows the convention of Knossos', async () => {
    const seen =
      '{:process 0 :type :invoke :f :write :value 1}{:process 0 :type :ok :f :write :value 1}' +
      '{:process 0 :type :invoke :f :read :value nil}{:process 0 :type :ok :f :read :value nil}' +
      '{:process 0 :type :invoke :f :read :value nil}{:process 0 :type :ok :f :read :value 1}';
    expect((await run(['check', '-', '-m', 'register', '--init', '0'], seen)).code).toBe(1);
    expect((await run(['check', '-', '-m', 'register', '--init', '0', '--nil-reads-match-anything'], seen)).code).toBe(
      0,
    );
  });

  test('--no-independent reads a pair as a value', async () => {
    const pairs = [
      '{:process 0 :type :invoke :f :write :value [1 2]}',
      '{:process 0 :type :ok :f :write :value [1 2]}',
      '{:process 0 :type :invoke :f :read :value [1 nil]}',
      '{:process 0 :type :ok :f :read :value [1 2]}',
    ].join('\n');
    expect((await run(['check', '-', '-m', 'register'], pairs)).out).toContain('(passed on key ');
    expect((await run(['check', '-', '-m', 'register', '--no-independent'], pairs)).out).toContain('true (passed)');
  });
});

test('convert translates every format into every other', async () => {
  // Plume's format has only transactions.
  for (const format of formatNames.filter((name) => name !== 'plume')) {
    const events = format === 'porcupine-jepsen' ? good.map((event) => ({ ...event, key: null })) : good;
    const { code, out } = await run(['convert', '-', '--to', format], serialize(events, 'jsonl'));
    expect(out.replaceAll('N ms', '')).toBe(serialize(events, format));
    expect(code).toBe(0);
  }
});

test('help lists every data type, model and format, and exits with 0', async () => {
  const { code, out } = await run(['--help']);
  for (const name of [...fileModels, ...formatNames]) expect(out).toContain(name);
  expect(code).toBe(0);
  expect((await run([])).out).toBe(out);
  expect((await run(['--version'])).out).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test.each([
  ['--model', 'register'],
  ['--models', 'all'],
  ['--model', 'register', '--output', 'json'],
])('names in a history cannot control the terminal or add a line: %s %s %s %s', async (...flags) => {
  const nasty = '\u001b[2J\u009bHx\nlinearizable as register: true';
  const events: HistoryEvent[] = new Script()
    .does(1, 'write', nasty, null)
    .does(2, 'read', null, 'y'.repeat(5_000))
    .events.map((event) => ({ ...event, key: nasty, node: nasty }));
  const { code, out, err } = await run(['check', writeFile('nasty.jsonl', serialize(events, 'jsonl')), ...flags]);
  expect(code).toBe(1);
  // eslint-disable-next-line no-control-regex -- control characters must be absent
  expect(`${out}${err}`).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]|^linearizable as register: true/m);
  expect(out.length).toBeLessThan(20_000);
});
