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
