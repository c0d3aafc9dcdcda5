import { describe, expect, test } from 'vitest';
import { formatJsonLine } from '../formats/json/json-lines.ts';
import { needsRealTime } from '../history/markers.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { run } from './testing/run-command.ts';

type Parts = readonly (readonly [string, string, Value])[];

const asInvocation = (parts: Parts): Value => parts.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);

/** Transaction i runs in process i. Transactions within a group overlap, and the groups run one after the other. */
function history(...groups: readonly (readonly Parts[])[]): readonly HistoryEvent[] {
  const script = new Script(null);
  let first = 0;
  for (const group of groups) {
    for (const [index, parts] of group.entries()) script.invoke(first + index, 'txn', asInvocation(parts));
    for (const [index, parts] of group.entries()) script.ok(first + index, 'txn', parts);
    first += group.length;
  }
  return script.events;
}

const check = (events: readonly HistoryEvent[], models: string, ...flags: string[]) =>
  run(['check', '-', '--models', models, ...flags], events.map((event) => `${formatJsonLine(event)}\n`).join(''));

const codes = (events: readonly HistoryEvent[], names: readonly string[], ...flags: string[]): Promise<number[]> =>
  Promise.all(names.map(async (models) => (await check(events, models, ...flags)).code));

describe.each([
  ['lists', 'append', []],
  ['registers', 'w', null],
] as const)('transactions over %s', (_, write, empty) => {
  const stale = history([[[write, 'x', 1]]], [[['r', 'x', empty]]]);
  const strong = ['linearizable', 'strict-serializable', 'strong-snapshot-isolation'];

  test('the exit code reflects the requested levels', async () => {
    const skew = history([
      [
        ['r', 'x', empty],
        [write, 'y', 1],
      ],
      [
        ['r', 'y', empty],
        [write, 'x', 1],
      ],
    ]);
    const names = ['snapshot-isolation', 'serializable', 'read-committed,serializable', 'sequential,read-committed'];

    expect(await codes(skew, names)).toEqual([0, 1, 1, 1]);
  });

  test('read atomic allows a stale read, but not a fractured one', async () => {
    const both = (value: Value, other: Value, f: string): Parts => [
      [f, 'x', value],
      [f, 'y', other],
    ];
    const fractured = history([both(1, 2, write)], [both(empty === null ? 1 : [1], empty, 'r')]);

    expect(await codes(stale, ['read-atomic', 'read-atomic,sequential'])).toEqual([0, 0]);
    expect(await codes(fractured, ['read-committed', 'read-atomic', 'read-atomic,causal'])).toEqual([0, 1, 1]);
    expect((await check(fractured, 'read-atomic')).out).toContain('fractured-read rules out read-atomic');
  });

  test('the strong levels and linearizability treat a tie alike', async () => {
    const tied = stale.map((event) => ({ ...event, time: (event.index + 1) >> 1 }));

    expect(await codes(tied, strong)).toEqual([0, 0, 0]);
    expect(await codes(tied, strong, '--ties', 'ordered')).toEqual([1, 1, 1]);
    expect(
      await codes(
        tied.map((event) => ({ ...event, process: 0 })),
        strong,
      ),
    ).toEqual([1, 1, 1]);
  });

  test('many ties cause a warning if real time is checked', async () => {
    const tied = stale.map((event) => ({ ...event, time: 5 }));

    const answers = await Promise.all(
      ['all', 'strict-serializable', 'serializable'].map((models) => check(tied, models)),
    );

    expect(answers.map(({ err }) => err.includes('4 of 4 events share a timestamp'))).toEqual([true, true, false]);
  });

  test('no level holds if no transaction succeeded', async () => {
    const { events } = new Script(null).invoke(0, 'txn', [[write, 'x', 1]]).fail(0, 'txn');

    expect(await codes(events, ['read-committed'])).toEqual([2]);
  });

  test('no level is ruled out by timestamps alone if the lines are in a different order', async () => {
    const lines = [0, 2, 3, 1].map((index) => {
      const { time, process, type, f, value } = stale[index]!;
      return `${JSON.stringify({ time, process, type, f, value })}\n`;
    });

    const answers = await Promise.all(strong.map((models) => run(['check', '-', '--models', models], lines.join(''))));

    expect(answers.map(({ code }) => code)).toEqual([2, 2, 2]);
  });
});

test('for single operations, the levels follow from linearizability and sequential consistency', async () => {
  const { events } = new Script().does(0, 'write', 1, null).does(1, 'read', null, null);

  expect(await codes(events, ['serializable', 'strict-serializable', 'strong-read-committed'])).toEqual([0, 1, 2]);
});

test('undecided levels are listed', async () => {
  const events = history(
    [
      [
        ['w', 'y', 1],
        ['w', 'x', 1],
      ],
    ],
    [[['w', 'y', 1]]],
    [[['r', 'x', null]]],
  );

  expect((await check(events, 'all')).out.split('\n').slice(0, 2)).toMatchInlineSnapshot(`
    [
      "Isolation: no level is known to hold. Weakest levels ruled out: strong-snapshot-isolation.",
      "- Undecided: strong-read-committed, strong-read-uncommitted, strong-session-serializable, strong-session-snapshot-isolation, strong-session-read-committed, strong-session-read-uncommitted, serializable, snapshot-isolation, read-committed and read-uncommitted (a value was written twice to the same key, so its writer is ambiguous).",
    ]
  `);
  expect(await check(events, 'serializable')).toMatchInlineSnapshot(`
    {
      "code": 2,
      "err": "",
      "out": "Isolation: serializable is undecided.
    - serializable is undecided: a value was written twice to the same key, so its writer is ambiguous.

    3 operations (jsonl) read in N ms and checked in N ms.
    ",
    }
  `);
});

test('levels hold if only the search finds the history linearizable', async () => {
  const events = history([[['w', 'x', 1]]], [[['w', 'x', 1]]], [[['r', 'x', 1]]]);

  expect(await codes(events, ['snapshot-isolation'])).toEqual([0]);
  expect((await check(events, 'all')).out.split('\n')[0]).toMatchInlineSnapshot(
    `"Isolation: the strongest levels that hold are strict-serializable. Weakest levels ruled out: none."`,
  );
});

test('a read skew is explained for both orders of the writers', async () => {
  const events = history(
    [
      [
        ['w', 'x', 10],
        ['w', 'y', 20],
      ],
    ],
    [
      [
        ['r', 'x', 10],
        ['r', 'y', 18],
      ],
      [
        ['w', 'x', 12],
        ['w', 'y', 18],
      ],
    ],
  );

  expect((await check(events, 'snapshot-isolation')).out).toMatchInlineSnapshot(`
    "Isolation: snapshot-isolation is ruled out.
    - G-single rules out snapshot-isolation. Whichever of two writers comes first, these transactions (numbered by invocation index) form a cycle:
      - #2 comes before #3: the first read 10 from x, written by process 0's transaction #0 (assuming that #0 wrote before #3), and missed the second's write of 12.
      - #3 comes before #2: the second read 18 from y, which the first wrote.
      In the other order:
      - #0 comes before #2: the second read 10 from x, which the first wrote.
      - #2 comes before #0: the first read 18 from y, written by process 2's transaction #3 (assuming that #3 wrote before #0), and missed the second's write of 20.

    3 operations (jsonl) read in N ms and checked in N ms.
    "
  `);
});

test('transactions with versions treat a tie in the same way', async () => {
  const { events } = new Script(null)
    .does(
      0,
      'txn',
      [
        ['c', 'x', 0],
        ['w', 'x', 1],
      ],
      {
        committed: true,
        parts: [
          ['c', 'x', 0],
          ['w', 'x', 1],
        ],
      },
    )
    .does(1, 'txn', [['r', 'x', null]], { committed: true, parts: [['r', 'x', null]] });
  const tied = events.map((event) => ({ ...event, time: (event.index + 1) >> 1 }));

  expect(await codes(tied, ['linearizable', 'strict-serializable'])).toEqual([0, 0]);
  expect(await codes(tied, ['linearizable', 'strict-serializable'], '--ties', 'ordered')).toEqual([1, 1]);
});

test('a strong level is undecided without real time, even if serializability is ruled out', async () => {
  const skew = [
    {
      process: 0,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['w', 'y', 1],
      ],
    },
    {
      process: 1,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'y', null],
        ['w', 'x', 1],
      ],
    },
  ];

  const { code, out } = await run(
    ['check', '-', '--models', 'strong-snapshot-isolation'],
    skew.map((line) => `${JSON.stringify(line)}\n`).join(''),
  );

  expect([code, out.split('\n')[1]]).toEqual([2, `- strong-snapshot-isolation is undecided: ${needsRealTime}.`]);
});
