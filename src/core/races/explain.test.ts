import { describe, expect, test } from 'vitest';
import { explain, indexRuns, ruleOnRace } from './explain.ts';
import type { RaceData, RaceModel, Reply, Serial, SerialRun } from '../race.ts';

type Values = Record<string, number>;
/** A command of a toy store. It may change the values, and throws to refuse. */
type Command = (values: Values) => unknown;

const toData = (values: Values): RaceData => ({
  row: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)])),
});
const toReply = (value: unknown): Reply =>
  value instanceof Error ? { refused: value.message } : { value: JSON.stringify(value ?? null) };

function runSerially(commands: readonly Command[], serial: Serial): SerialRun {
  const start = Object.entries(serial.start?.['row'] ?? { x: 0, y: 0 });
  const values = Object.fromEntries(start.map(([name, value]) => [name, Number(value)]));
  const replies = serial.order.map((index) => toReply(commands[index]!(values)));
  return { ...serial, replies, data: toData(values) };
}

/** Makes the serial runs that `explain` asks for. By default, all commands overlap. */
function judge(
  model: RaceModel,
  sessions: Command[][],
  replies: unknown[],
  values: Values,
  spans?: [number, number][],
) {
  const race = { setup: [], sessions: sessions.map((commands) => commands.map(() => null)) };
  const run = {
    replies: replies.map(toReply),
    spans: spans ?? replies.map((_, at) => [at, 10 + at] as const),
    data: toData(values),
    unexcused: [...replies.keys()].filter((at) => replies[at] === rejection),
  };
  const serialRuns: SerialRun[] = [];
  for (let count = 0; count < 100; count++) {
    const explanation = explain(race, model, run, indexRuns(serialRuns));
    if (explanation.kind !== 'needs') return { kind: explanation.kind, race, run, serialRuns };
    serialRuns.push(runSerially(sessions.flat(), explanation.serial));
  }
  throw new Error('too many serial runs');
}

const increment: Command = (values) => ++values['x']!;
const read: Command = ({ x, y }) => [x, y];
const refusal = new Error('deadlock');
/** Unlike `refusal`, this is not an abort. */
const rejection = new Error('not found');

describe('serial orders', () => {
  test.each([
    ['two increments in either order', [2, 1], 2, 'explained'],
    ['a lost update', [1, 1], 1, 'unexplained'],
    ['a refused command without an effect', [refusal, 1], 1, 'explained'],
    ['a refused command with an effect', [refusal, 1], 2, 'unexplained'],
  ])('%s', (_, replies, x, kind) => {
    expect(judge('serializable', [[increment], [increment]], replies, { x, y: 0 }).kind).toBe(kind);
  });

  test('a command that is always refused after half of its work is explained', () => {
    const half: Command = (values) => (values['y']!++, refusal);
    expect(judge('serializable', [[half], [increment]], [refusal, 1], { x: 1, y: 1 }).kind).toBe('explained');
  });

  test.each([
    ['linearizable', 'unexplained'],
    ['serializable', 'explained'],
  ] as const)('a stale read in another session, under %s, is %s', (model, kind) => {
    const spans: [number, number][] = [
      [0, 1],
      [2, 3],
    ];
    expect(judge(model, [[increment], [read]], [1, [0, 0]], { x: 1, y: 0 }, spans).kind).toBe(kind);
  });

  test('a session must see its own write', () => {
    const sessions = [[increment, read], [read]];
    expect(judge('serializable', sessions, [1, [0, 0], [0, 0]], { x: 1, y: 0 }).kind).toBe('unexplained');
  });

  test('a result that the likeliest order explains needs one serial run', () => {
    expect(judge('linearizable', [[increment], [increment]], [1, 2], { x: 2, y: 0 }).serialRuns).toHaveLength(1);
  });
});

describe.each(['serializable', 'snapshot-isolation'] as const)('under %s, a refusal that is not an abort', (model) => {
  const readX: Command = ({ x }) => (x === 0 ? rejection : x);
  const readOld: Command = ({ x }) => (x === 0 ? x : rejection);

  test.each([
    ['is explained if it comes first', readX, 1, 'explained'],
    ['is explained if it comes last', readOld, 1, 'explained'],
    ['is reported if only the race gives it', read, 1, 'refused'],
    ['does not hide wrong data', read, 2, 'unexplained'],
  ])('%s', (_, command, x, kind) => {
    expect(judge(model, [[increment], [command]], [1, rejection], { x, y: 0 }).kind).toBe(kind);
  });
});

describe('snapshot isolation', () => {
  const setX: Command = (values) => (values['x'] = values['y']! + 1);
  const setY: Command = (values) => (values['y'] = values['x']! + 1);

  test.each([
    ['snapshot-isolation', 'explained'],
    ['serializable', 'unexplained'],
  ] as const)('a write skew that a third session reads, under %s, is %s', (model, kind) => {
    expect(judge(model, [[setX], [setY], [read]], [1, 1, [1, 1]], { x: 1, y: 1 }).kind).toBe(kind);
  });

  test('two commits that change the same value are unexplained', () => {
    expect(judge('snapshot-isolation', [[increment], [increment]], [1, 1], { x: 1, y: 0 }).kind).toBe('unexplained');
  });

  test('a long fork is unexplained', () => {
    const sessions = [[setX], [setY], [read], [read]];
    expect(judge('snapshot-isolation', sessions, [1, 1, [1, 0], [0, 1]], { x: 1, y: 1 }).kind).toBe('unexplained');
  });

  test('a command that is refused on its snapshot leaves the race undecided', () => {
    const needsX: Command = ({ x }) => (x === 0 ? refusal : x);
    expect(judge('snapshot-isolation', [[increment], [needsX]], [1, 0], { x: 1, y: 0 }).kind).toBe('undecidable');
  });
});

describe('a lost update', () => {
  const { race, run, serialRuns } = judge('serializable', [[increment], [increment]], [1, 1], { x: 1, y: 0 });
  const record = { model: 'serializable', runs: 20, results: [{ ...run, count: 10 }], serialRuns } as const;

  test.each([
    ['is confirmed by ten hits', {}, { isConfirmed: true, isDiscarded: false }],
    ['is not confirmed by nine', { results: [{ ...run, count: 9 }] }, { isConfirmed: false, hits: 9 }],
    ['is not confirmed by too few runs', { runs: 19 }, { isConfirmed: false }],
    ['is not confirmed if the time was up', { isCutShort: true as const }, { isConfirmed: false, hits: 10 }],
    ['is discarded if an order has varied', { variation: 'a reply varied' }, { hits: 0, isDiscarded: true }],
    ['is discarded if an order has not run', { serialRuns: serialRuns.slice(1) }, { hits: 0, isDiscarded: true }],
  ])('%s', (_, change, ruling) => {
    expect(ruleOnRace(race, { ...record, ...change })).toMatchObject(ruling);
  });
});
