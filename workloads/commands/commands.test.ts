import { describe, expect, test } from 'vitest';
import type { PropertyViolation } from '../../src/generators/workload.ts';
import {
  type Step,
  changed,
  command,
  difference,
  diverged,
  dump,
  internal,
  judge,
  rejected,
  second,
  start,
  stop,
  stopAll,
  timedOut,
} from '../testing/command-histories.ts';

const down = { end: 'deadline', nodes: ['n1'], absent: [{ node: 'n2', error: 'refused', isRefused: true }] };

describe('the rules', () => {
  test.each([
    ['data changed (list items)', [stop(), changed]],
    ['data changed (list items)', [changed]],
    ['data changed (list items)', [timedOut, stopAll, dump('[1]'), stop(), changed]],
    ['rejected command took effect (list items)', [rejected(true), changed]],
    ['replicas differ (list items)', [command(), dump('[1]', { end: 'caught-up', ...diverged })]],
    ['data changed without a write (list items)', [command('neutral'), changed]],
    ['internal error (page of is corrupt)', [internal]],
    ['internal error (corrupt)', [dump('[1]', { end: 'unsettled', internal: { node: 'n2', error: 'corrupt' } })]],
    ['failed integrity check', [dump('[1]', { verified: { n1: null, n2: 'a wrong count' } })]],
    ['node stopped serving', [stop(), dump('[1]', down)]],
    ['unanswered command (push)', [{ ...timedOut, seconds: 15 }]],
  ])('find %s', (name, steps) => {
    expect(judge([...start, ...steps])).toMatchObject({ valid: false, violation: { name } });
  });

  test.each([
    ['between the dumps before and after “stop n1”, but', [stop(), changed]],
    ['between two dumps, but', [changed]],
  ])('say that no command was accepted %s', (text, steps) => {
    expect(judge([...start, ...steps])).toMatchObject({ violation: { sentence: expect.stringContaining(text) } });
  });

  test.each([
    ['a restart that keeps the data', [stop(), dump('[1]')]],
    ['a change after an accepted command', [command(), stop(), changed]],
    ['a change after a rejected command that is not atomic', [rejected(false), changed]],
    ['a command that takes effect two quiet points after its timeout', [timedOut, dump('[1]'), dump('[1]'), changed]],
    ['a forwarded command that outlives its node', [timedOut, stop(), dump('[1]'), changed]],
    ['a loss in a fault that the claims do not cover', [stop({ isCovered: false }), changed]],
    ['an internal error after a disk fault', [dump('[1]'), stop({ mayDelay: true }), internal]],
    ['a timeout before the store has recovered', [stop(), { ...timedOut, seconds: 15 }]],
  ])('allow %s', (_, steps) => {
    expect(judge([...start, ...steps]).valid).toBe(true);
  });

  test.each([
    ['replicas that are still catching up', [stop(), dump('[1]', { end: 'unsettled', ...diverged })], {}],
    ['a node that may stay down', [stop(), dump('[1]', down)], { mayStayDown: () => true }],
    ['an integrity check that only throws', [dump('[1]', { verified: {}, verifyError: 'no such call' })], {}],
    [
      'a last integrity check that throws',
      [dump('[1]', { verified: { n1: null } }), dump('[1]', { verified: {}, verifyError: 'no' })],
      {},
    ],
    ['too few accepted commands', [stop(), dump('[1]')], { isScript: false }],
  ])('are undecided about %s', (_, steps, context) => {
    expect(judge([...start, ...steps], context).valid).toBe('unknown');
  });

  test('name every anomaly of a run', () => {
    const result = judge([...start, stop(), changed, dump('[2]', { verified: { n1: 'a wrong count' } })]);
    expect(result).toMatchObject({ violation: { otherNames: ['failed integrity check'] } });
  });
});

test('a run is inconclusive if commands were sent during its only fault', () => {
  const commands = Array.from({ length: 30 }, () => command());
  expect(judge([dump('[]'), stop(), ...commands, dump('[1]'), dump('[1]')], { isScript: false })).toMatchObject({
    valid: 'unknown',
    summary: expect.stringContaining('from before a fault'),
  });
});

test('a run is inconclusive if the store need not survive its only fault, and names that fault', () => {
  const commands = Array.from({ length: 30 }, () => command());
  const steps = [dump('[]'), ...commands, dump('[1]'), stop({ isCovered: false }), changed];
  expect(judge(steps, { isScript: false })).toMatchObject({
    valid: 'unknown',
    summary: expect.stringContaining('no dump was compared after “stop n1”'),
  });
});

test.each([
  [true, 'n2 answered, but refused its dump'],
  [false, 'n2 gave no dump'],
])('a missing dump after a fault says whether the node answered (%s)', (hasAnswered, text) => {
  const absent = [{ ...down.absent[0], hasAnswered }];
  expect(judge([...start, stop(), dump('[1]', { ...down, absent })])).toMatchObject({
    violation: { sentence: expect.stringContaining(text) },
  });
});

test('a run in which no command changes the dump is inconclusive', () => {
  const steps = [dump('[]'), ...Array.from({ length: 30 }, () => command()), dump('[]')];
  expect(judge(steps, { isScript: false })).toMatchObject({
    valid: 'unknown',
    summary: expect.stringContaining('no command changed the dump'),
  });
});

test.each([
  [{ mistake: 'dump must return JSON' }, "The store's dump must return JSON."],
  [{ end: 'unsettled', changing: difference }, "The store's dump never settled"],
  [{ end: 'caught-up', ...diverged }, 'The dumps differ before the first command'],
])('a bad hook is a usage error: %j', (point, message) => {
  expect(() => judge([dump('[]', point), command()])).toThrow(message);
});

test('a short script lists its commands, its faults and its quiet points', () => {
  expect(judge([...start, rejected(true), stop(), changed]).steps?.lines).toEqual([
    'n1> push a 1',
    '(read all data)',
    'n1> push a 1 (rejected: no)',
    '(stop n1)',
    '(start n1)',
    '(read all data)',
  ]);
});

test('the tally counts the accepted commands, and suspects those before the failure that name its object', () => {
  const pop = command('accepted', { input: 'pop ab' });
  const sort = command({ rejected: 'no', isAtomic: false }, { input: 'sort a' });
  const firstRound = [dump('[]'), command(), { ...dump('[1]'), input: { event: 'quiet' } }, dump('[1]')];
  const later = command('accepted', { input: 'rename a b' });
  const { tally } = judge([...firstRound, command(), pop, sort, dump('[1]'), stop(), changed, later, changed]);
  expect(tally).toMatchObject({
    counts: { commands: 5, accepted: { push: 2, pop: 1, rename: 1 } },
    bursts: { push: 2, pop: 1, sort: 1 },
    suspects: ['push', 'sort'],
  });
});

test.each([
  ['a command that a crash has left unanswered', { ...timedOut, seconds: 15 }, 301 * second],
  ['a node that is down after its crash', dump('[1]', down), 250 * second],
  ['a command that was open when the run was cut off', { ...timedOut, seconds: Infinity }, Infinity],
])('%s breaks no rule', (_, step, crashedAt) => {
  expect(judge([...start, step], { crashedAt }).valid).not.toBe(false);
});

test('a pass names a kind of command that the store has always rejected', () => {
  const trims = Array.from({ length: 10 }, () => ({ ...rejected(false), input: 'trim a' }));
  const { figures } = judge([...start, ...trims, rejected(false), dump('[1]')]);
  expect(figures?.lines).toContain('Commands that were always rejected: trim (no).');
});

describe('another writer', () => {
  const again = dump('[3]', { changes: [{ ...difference, values: ['[2]', '[3]'] }] });

  test('is suggested if the data keeps changing between idle dumps', () => {
    expect(judge([...start, stop(), changed, again, changed])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/kept changing.*list “a”.*Another writer/),
    });
  });

  test('may still explain one change between idle dumps, so that change does not end the run', () => {
    expect(judge([...start, changed])).toMatchObject({ valid: false, violation: { isProvisional: true } });
    expect(judge([...start, stop(), changed])).not.toHaveProperty('violation.isProvisional');
  });

  test('is no excuse for data that changes at every fault', () => {
    expect(judge([...start, stop(), changed, dump('[2]'), stop(), again, stop(), changed]).valid).toBe(false);
  });
});

describe('a node that answers, but refuses its dump', () => {
  const absent = [{ node: 'n1', error: 'no column "size"', isRefused: true, hasAnswered: true }];
  const refused = dump('[1]', { end: 'deadline', nodes: [], absent });
  const texts = ['push a 1', 'drop column size', 'push a 2'];

  test('is blamed with the command that fits its error, and not with an earlier fault', () => {
    const commands = texts.map((input) => command('accepted', { input }));
    const { violation } = judge([...start, stop(), dump('[1]'), ...commands, refused]) as {
      violation: PropertyViolation;
    };
    expect(violation.sentence).toMatch(/no column "size".*“drop column size”/);
    expect(violation.others).toMatchObject([{ input: 'drop column size' }]);
  });

  test("is not blamed for a command of a user's file", () => {
    const commands = texts.map((text, line) =>
      command('accepted', { input: { fileLine: `a:${line}`, command: text } }),
    );
    expect(judge([...start, ...commands, refused])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/drop column size.*no column "size"/),
    });
    expect(judge([...start, ...commands, dump('[1]'), stop(), refused]).valid).toBe(false);
  });
});

describe('what a dump has skipped', () => {
  const unread = { type: '"table"', rows: '{"unreadable":true}' };
  const judgeDigests = (digests: object) => judge([dump('', { digests }), stop(), dump('', { digests })]);

  test('is listed by a pass', () => {
    const { valid, figures } = judgeDigests({ t: unread, u: { ...unread, rows: '[]' }, lock: null });
    expect([valid, figures?.lines.slice(2)]).toEqual([
      true,
      [
        'Objects that some comparisons skipped, because they could have expired: lock.',
        'Facets that were skipped, because the store refused to return them: rows of t.',
      ],
    ]);
  });

  test('makes the run inconclusive if no table was readable', () => {
    expect(judgeDigests({ t: unread })).toMatchObject({
      valid: 'unknown',
      summary: expect.stringContaining('rows of every object'),
    });
  });
});

const violationOf = (steps: readonly Step[]) =>
  (judge([...start, ...steps]) as { violation: PropertyViolation }).violation;

test('a reply changes no ruling', () => {
  const neutral = command({ result: 'neutral', reply: '{"rejected":"no"}' });
  expect(violationOf([neutral, changed]).name).toBe('data changed without a write (list items)');
  expect(judge([...start, command({ result: 'accepted', reply: '1' }), stop(), changed]).valid).toBe(true);
});

describe('the sentence', () => {
  test('names only the part that differs', () => {
    const differences = [
      difference,
      { object: 'a', type: 'list', values: [null, '{"items":[1]}'] },
      { ...difference, part: { kind: 'order', path: '[3]', values: ['1', '2'] } },
      { ...difference, part: { kind: 'elements', path: '', side: 0, first: '7', count: 3 } },
      { ...difference, part: { kind: 'elements', path: '', side: 1, first: '7', count: 1 } },
    ];
    const points = differences.flatMap((one) => [
      dump('[2]', { changes: [one] }),
      dump('[1]', { end: 'caught-up', differences: [{ ...one, nodes: ['n1', 'n2'] }] }),
    ]);
    expect(points.map((point) => violationOf([point]).sentence.split(', but ')[1])).toMatchInlineSnapshot(`
      [
        "“items” of the list “a” changed from [1] to [2].",
        "“items” of the list “a” is [1] on n1 and [2] on n2.",
        "the list “a” appeared.",
        "the list “a” exists on n2 and not on n1.",
        "“items[3]” of the list “a” changed from 1 to 2 (the same elements in another order).",
        "“items[3]” of the list “a” is 1 on n1 and 2 on n2 (the same elements in another order).",
        "the list “a” lost 7 and 2 more elements from “items”.",
        "the list “a” has 7 and 2 more elements in “items” on n1 and not on n2.",
        "the list “a” gained 7 in “items”.",
        "the list “a” has 7 in “items” on n2 and not on n1.",
      ]
    `);
  });

  test('has the whole error, and its brief form only the first line', () => {
    const error = `corrupt page\n${'frame '.repeat(500)}`;
    const { sentence, brief } = violationOf([command({ rejected: error, isAtomic: false, isInternal: true })]);
    expect([sentence, brief]).toEqual([
      `n1 answered “push a 1” with an internal error: ${error}`,
      'n1 answered “push a 1” with an internal error: corrupt page...',
    ]);
  });

  test('of a long error has a symptom that depends only on its start', () => {
    const error = `bad value "${'x'.repeat(400)}" found later`;
    const nameOf = (text: string) => violationOf([command({ rejected: text, isAtomic: false, isInternal: true })]).name;
    expect(nameOf(error)).toBe(nameOf(error.slice(0, 400)));
  });
});

describe('the evidence', () => {
  const send = (input: string, output: unknown = 'accepted') => command(output, { input });
  const filler = Array.from({ length: 12 }, () => send('push b 1'));

  function listSteps(steps: readonly Step[], context = {}) {
    const { breach, finding } = judge([dump('[]'), ...steps], { isScript: false, ...context }).evidence ?? {};
    return (breach ?? finding)?.steps.map((step) =>
      step.type === 'command'
        ? [step.text, step.suspicion ?? []].flat().join(': ')
        : step.type === 'dump'
          ? 'dump'
          : step.label,
    );
  }

  test('of a change has the commands that name the object, the fault and both dumps', () => {
    const commands = [send('push a 1'), send('push a 2'), send('sort a'), ...filler];
    expect(listSteps([...commands, dump('[1]'), stop(), changed])).toEqual([
      'push a 1',
      'push a 2: it is the last push that names a',
      'sort a: it is the last sort that names a',
      'dump',
      'stop n1',
      'start n1',
      'dump',
    ]);
  });

  test('of a shrunk script also suspects a last command that names no object', () => {
    expect(listSteps([send('push a 1'), send('compact'), dump('[1]'), stop(), changed], { isScript: true })).toEqual([
      'push a 1: it is the last command that names a',
      'compact: it was the last command',
      'dump',
      'stop n1',
      'start n1',
      'dump',
    ]);
  });

  test('of a lost element suspects the command that names it', () => {
    const part = { kind: 'elements', path: '', side: 0, first: '"7"', count: 1 };
    const lost = dump('[2]', { changes: [{ ...difference, object: 'a (database 1)', part }] });
    expect(listSteps([send('push a 7'), send('push a 8'), ...filler, dump('[1]'), lost])?.slice(0, 2)).toEqual([
      'push a 7: it is the last command that names a (database 1) and "7"',
      'push a 8',
    ]);
  });

  test('of a crash suspects the command without a reply, and has no later one', () => {
    const steps = [send('push a 1'), { ...timedOut, input: 'pop a' }, send('push b 1')];
    expect(listSteps(steps, { findingAt: 200.5 * second })).toEqual(['push a 1', 'pop a: it got no reply']);
  });

  test('has every difference, and joins the replicas that deviate alike', () => {
    const on = (node: string, object: string) => ({ ...difference, object, nodes: ['n1', node] });
    const point = {
      end: 'caught-up',
      differences: [on('n2', 'a'), on('n3', 'a'), on('n4', 'a')],
      further: [on('n4', 'b')],
    };
    expect(judge([...start, dump('[1]', point)]).evidence?.breach?.comparisons).toMatchObject([
      { replicas: { first: 'n1', others: ['n2', 'n3'] }, objects: [{ name: 'a' }] },
      { replicas: { first: 'n1', others: ['n4'] }, objects: [{ name: 'a' }, { name: 'b' }] },
    ]);
  });
});
