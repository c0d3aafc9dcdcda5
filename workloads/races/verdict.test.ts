import { expect, test } from 'vitest';
import { noSupport } from '../commands/commands.ts';
import { dump } from '../testing/command-histories.ts';
import { judgeRaces } from './verdict.ts';

const race = { setup: [], sessions: [['add'], ['add']] };
const support = { ...noSupport, races: { syntax: {} } };
const toReplies = (values: number[]) => values.map((value) => ({ value: String(value) }));
const toData = (count: number) => ({ counter: { count: String(count) } });

/** Two increments, of which `hits` runs have lost one. */
function call(stage: string, hits: number, more = {}) {
  const spans = [
    [0, 2],
    [1, 3],
  ];
  const results = [
    { replies: toReplies(hits > 0 ? [1, 1] : [1, 2]), spans, data: toData(hits > 0 ? 1 : 2), count: hits || 20 },
  ];
  const serialRuns = [0, 1].map((first) => ({
    order: [first, 1 - first],
    replies: toReplies([1, 2]),
    data: toData(2),
  }));
  const record = { model: 'serializable', runs: 20, results, serialRuns, ...more };
  return { f: 'runCommand', input: { race, stage }, output: { result: 'accepted', record } };
}

function judge(calls: object[], faults: object[] = []) {
  const operations = [dump('[]', { since: 0 }), ...calls].map((one, id) =>
    Object.assign(
      { id, type: 'ok', called: 2 * id, returned: 2 * id + 1, invokedAt: 2 * id, completedAt: 2 * id + 1 },
      one,
    ),
  );
  const run = { nodes: ['n1'], faults, crashedAt: Infinity, isScript: false, timeout: 100 };
  return judgeRaces(support as never, operations as never, run as never);
}

const passing = Array.from({ length: 20 }, () => call('search', 0));
const suspect = [...passing, call('search', 1)];

test.each([
  ['enough explained races', passing, true],
  ['too few races', passing.slice(1), 'unknown'],
  ['a confirmed race', [...suspect, call('confirm', 10)], false],
  ['a race that recurs too rarely', [...suspect, call('confirm', 2)], 'unknown'],
  ['a race that never recurs', [...suspect, call('confirm', 0)], 'unknown'],
  ['a race without a confirmation', suspect, 'unknown'],
  ['a confirmation that ran out of time', [...suspect, call('confirm', 10, { isCutShort: true })], 'unknown'],
  ['a race whose serial runs vary', [...suspect, call('confirm', 10, { variation: 'a reply varied' })], true],
  [
    'a race after an unknown outcome',
    [...passing, { ...call('search', 0), type: 'info' }, call('confirm', 10), { ...call('search', 0), type: 'info' }],
    'unknown',
  ],
])('%s', (_, calls, valid) => {
  expect(judge(calls).valid).toBe(valid);
});

test('a search must not take a run with many discarded races for one that was only short', () => {
  const { summary, tally } = judge([call('search', 0, { variation: 'a reply was 1, and then 2' })]);
  expect([summary, tally]).toEqual([
    expect.stringContaining('1, and then 2'),
    expect.not.objectContaining({ isShort: true }),
  ]);
});

test('a race during a fault is not judged', () => {
  const fault = { label: 'kill n1', begunAt: 42, endedAt: 43, isCovered: true, restarted: [] };
  expect(judge([...passing, call('confirm', 10)], [fault]).valid).toBe(true);
});

/** An increment that was cut off, and has left `count`. Each call takes the times 2 * id and 2 * id + 1. */
function cutOff(count: number) {
  const serialRuns = [[], [0], [1], [0, 1], [1, 0]].map((order) => ({
    order,
    replies: toReplies(order.map((_, at) => at + 1)),
    data: toData(order.length),
  }));
  const results = [
    {
      replies: [{ unknown: 'reset' }, { value: '1' }],
      spans: [
        [0, 9],
        [1, 2],
      ],
      data: toData(count),
      count: 1,
    },
  ];
  return call('fault', 0, { runs: 1, results, serialRuns, interruption: 'error' });
}

function control(more = {}) {
  const { input, ...rest } = call('orders', 0, {
    results: [],
    serialRuns: cutOff(0).output.record.serialRuns,
    ...more,
  });
  return { ...rest, input: { ...input, runs: 20 } };
}

const lost = [cutOff(0), cutOff(0), cutOff(0)];

test.each([
  ['a whole and an absent command', [cutOff(1), cutOff(2)], {}, true],
  ['an acknowledged command that is lost three times', [...lost, control()], {}, false],
  ['one that is lost twice', [...lost.slice(1), control()], {}, 'unknown'],
  ['one whose serial runs ran out of time', [...lost, control({ runs: 19 })], {}, 'unknown'],
  ['one whose serial runs took two calls', [...lost, control({ runs: 19 }), control({ runs: 5 })], {}, false],
  [
    'one whose serial runs vary in a later call',
    [...lost, control(), control({ variation: 'a reply varied' })],
    {},
    'unknown',
  ],
  ['one whose serial runs are not repeated', lost, {}, 'unknown'],
  ['one whose serial runs vary', [cutOff(1), ...lost, control({ variation: 'a reply varied' })], {}, 'unknown'],
  ['one that is lost in faults that the store need not survive', [...lost, control()], { isCovered: false }, 'unknown'],
  ['one that an earlier command without a reply may have undone', [...lost, control()], { restarted: [] }, 'unknown'],
])('during faults, %s', (_, calls, more, valid) => {
  const faults = calls.flatMap(({ input }, index) => {
    const begunAt = 2 * (passing.length + 1 + index) + 0.2;
    const fault = {
      label: 'kill n1',
      begunAt,
      healingAt: begunAt,
      endedAt: begunAt + 0.5,
      isCovered: true,
      restarted: ['n1'],
    };
    return input.stage === 'fault' ? Object.assign(fault, more) : [];
  });
  expect(judge([...passing, ...calls], faults).valid).toBe(valid);
});

test('an interruption is not blamed on a hook', () => {
  const open = { ...call('search', 0), type: 'info', completedAt: Infinity };
  expect(judge([...passing, open]).summary).toBe('the run ended during a race');
});

/** Turns the second increment into a refusal or an error, which the serial runs do not give. */
function withReply(stage: string, reply: object) {
  const [result] = call(stage, 0).output.record.results;
  const serialRuns = cutOff(0).output.record.serialRuns;
  const results = [{ ...result, replies: [{ value: '1' }, reply], data: toData(1), unexcused: [1] }];
  return call(stage, 0, { results, serialRuns, ...('unknown' in reply && { interruption: 'error' }) });
}

test.each([
  [{ refused: 'not found' }, 'was refused with “not found”', 'refused: not found'],
  [{ unknown: '500' }, 'failed with “500”', 'unknown: 500'],
])('the reply %j, which only a race gives, is inconclusive and shown', (reply, outcome, shown) => {
  expect(judge([...passing, withReply('search', reply), withReply('confirm', reply)])).toMatchObject({
    valid: 'unknown',
    summary: `in the race “A: add | B: add”, the command add ${outcome}, which no serial order explains. If the store may abort a command because of a concurrent one, throw Aborted from the client for that error. If it must not, return the error as the reply, so that such a race fails the run`,
    tally: { unexplained: [{ kind: 'race-refusal' }] },
    evidence: { refusal: { steps: [{ reply: '1' }, { reply: shown }], orders: { length: 2 } } },
  });
});

test.each([
  [0, { kind: 'race' }],
  [2, { kind: 'race', anomaly: 'no serial order (add | add)' }],
])('a race that recurs %i times is identified as %j', (hits, identity) => {
  expect(judge([...passing, call('search', 1), call('confirm', hits)]).tally).toHaveProperty('unexplained', [identity]);
});

test('a refusal does not hide a rare race', () => {
  const refused = ['search', 'confirm'].map((stage) => withReply(stage, { refused: 'not found' }));
  expect(judge([...passing, ...refused, call('search', 1), call('confirm', 0)])).toMatchObject({
    summary: expect.stringContaining('Also unexplained: no serial order (add | add)'),
    tally: { unexplained: [{ kind: 'race-refusal' }, { kind: 'race' }] },
  });
});

test.each([
  [
    'a violation after a refusal counts',
    [withReply('search', { refused: '' }), ...suspect, call('confirm', 10)],
    false,
  ],
  ['one after an error does not', [withReply('search', { unknown: '' }), ...suspect, call('confirm', 10)], 'unknown'],
  [
    'a refusal does not count if the serial runs vary',
    [...passing, withReply('search', { refused: '' }), call('confirm', 0, { variation: 'a reply varied' })],
    true,
  ],
  [
    'a suspect whose data was only late does not count',
    [...suspect, call('confirm', 0, { results: [], lateMs: 300 })],
    true,
  ],
])('%s', (_, calls, valid) => {
  expect(judge(calls).valid).toBe(valid);
});

/** Returns `count` races of the command `join`. */
const joins = (count: number, more: object, fields = {}) =>
  Array.from({ length: count }, () => ({
    ...call('search', 0, more),
    input: { race: { setup: [], sessions: [['join'], ['join']], ...fields }, stage: 'search' },
  }));
const varied = { variation: 'a reply was 1, and then 2' };
const allRefused = {
  ...varied,
  results: [],
  serialRuns: [{ order: [0, 1], replies: [{ refused: '' }, { refused: '' }] }],
};

test.each([
  ['was discarded in all of five races', joins(5, varied), 'unknown'],
  ['was discarded in all of four races', joins(4, varied), true],
  ['was judged once', [...joins(5, varied), ...joins(1, {})], true],
  ['was never accepted', joins(5, allRefused), true],
  ['is exempt from serial orders', joins(5, varied, { skipsOrders: true }), true],
])('a kind of command that %s', (_, calls, valid) => {
  expect(judge([...passing, ...calls]).valid).toBe(valid);
});

test('a pass lists the kinds that are exempt', () => {
  expect(judge([...passing, ...joins(1, {}, { skipsOrders: true })]).figures?.lines).toContain(
    'These kinds of command raced only where no serial order is promised: join.',
  );
});
