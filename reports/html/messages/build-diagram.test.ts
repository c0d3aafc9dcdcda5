import { expect, test } from 'vitest';
import type { RunReport } from '../../../src/report/run-report.ts';
import { crashed, diverged, stuck } from '../../testing/incident-runs.ts';
import { traced } from '../../testing/traced-run.ts';
import { buildDiagram } from './build-diagram.ts';
import { type Diagram, details } from './diagram.ts';
import { summarizeBody } from './message-text.ts';
import { findRepeats } from './repeats.ts';

const { run, history } = traced();
const trace = run.messageTrace!;

test('hides only heartbeats that repeat the content and the fate of the previous one', () => {
  const { messages } = buildDiagram(run, trace, history);
  const changes = messages.filter(({ detail, to }) => detail === details.changes && to === 'n2');
  expect(changes.map(({ sentAt, type, fate }) => `${sentAt / 1e6} ${type} ${fate}`)).toEqual([
    '110 append delivered',
    '510 append cut',
  ]);
});

test('the first heartbeat during an operation is not a repeat', () => {
  const heartbeats = trace.messages.filter(({ to, type, fate }) => to === 'n2' && type === 'append' && fate === 'cut');
  const repeats = findRepeats(heartbeats, [{ from: 600e6, to: 800e6 }]);
  expect(heartbeats.filter(({ id }) => !repeats.has(id)).map(({ sentAt }) => sentAt)).toEqual([510e6, 610e6]);
});

test('a repeat that the story refers to, and a message that the failure depends on, are always shown', () => {
  const repeat = trace.messages.find(({ sentAt }) => sentAt === 960e6)!;
  const story = [{ ...trace.story[1]!, messages: [repeat.id] }];
  const { messages } = buildDiagram(run, { ...trace, story }, history);
  const shown = messages.filter(({ detail, from }) => detail === details.story && from !== 'n3');
  expect(shown.map(({ sentAt, type }) => `${sentAt / 1e6} ${type}`)).toEqual([
    '703 append',
    '960 append',
    '960 append',
    '1100 read',
    '1101 read_ok',
  ]);
});

test('the story shows a reply with its request, and a broadcast with all of its recipients', () => {
  const story = [{ ...trace.story[1]!, messages: [3] }];
  const { messages } = buildDiagram({ ...run, incidents: [] }, { ...trace, story }, history);
  const shown = messages.filter(({ detail, sentAt }) => detail === details.story && sentAt < 700e6);
  expect(shown.map(({ from, to, type }) => `${from} ${to} ${type}`)).toEqual([
    'n1 n2 append',
    'n1 n3 append',
    'n2 n1 append-reply',
  ]);
});

test('clients that the story does not name share a lane if there are many', () => {
  const more = Array.from({ length: 9 }, (_, index) => ({
    ...trace.messages[0]!,
    id: 1000 + index,
    from: `c${10 + index}`,
  }));
  const { lanes, messages } = buildDiagram(run, { ...trace, messages: [...more, ...trace.messages] }, history);
  expect(lanes.map(({ name, clock }) => `${name}${clock}`)).toEqual([
    'others',
    'process 0',
    'process 1',
    'n1',
    'n2',
    'n3−40.0 ms',
  ]);
  expect(messages[8]?.lanes).toEqual([0, 3]);
});

test('marks the failure of every kind of incident', () => {
  const failures = ({ lanes, events }: Diagram): readonly string[] =>
    events
      .filter(({ kind }) => kind === 'failure')
      .map(({ lane, label }) => `${lanes[lane ?? -1]?.name ?? 'all'} ${label}`);
  const whole = { window: { from: 0, to: 100e9 }, messages: [], leftOut: 0, story: [] };
  const runs: readonly { run: RunReport; history: typeof history }[] = [traced(), crashed(), diverged(), stuck()];
  expect(runs.map((one) => failures(buildDiagram(one.run, whole, one.history)))).toMatchInlineSnapshot(`
    [
      [
        "process 0 k3: read 5",
      ],
      [
        "n5 crashed",
      ],
      [
        "n1 holds 105",
        "n2 holds 105",
      ],
      [
        "all stalled",
      ],
    ]
  `);
});

test.each([
  ['{"type":"append","term":2,"entries":[{"key":"k1","value":null}]}', 'term=2 entries=[{key=k1 value=null}]'],
  ['{"type":"write","a":"7","b":"null","c":"x y"}', 'a="7" b="null" c="x y"'],
  ['{"type":"append","entr…', '{"type":"append","entr…'],
])('summarizes %s', (body, summary) => {
  expect(summarizeBody(body)).toBe(summary);
});

test('marks the lanes of Byzantine nodes, and shows the clock offsets of the incident', () => {
  const incidents = run.incidents.map((one) => ({ ...one, clockOffsets: [{ node: 'n1', by: -8e6 }] }));
  const { lanes } = buildDiagram({ ...run, incidents, byzantine: ['n2'] }, trace, history);
  expect(lanes.filter(({ isByzantine }) => isByzantine).map(({ name }) => name)).toEqual(['n2']);
  expect(lanes.flatMap(({ name, clock }) => (clock === '' ? [] : `${name} ${clock}`)).join()).toMatchInlineSnapshot(
    `"n1 −8.00 ms"`,
  );
});

test('opens at the first step with a fault or an operation, or at the key step if that comes first', () => {
  const routine = { ...trace.story[0]!, operations: [], faults: [] };
  const opening = (...start: typeof trace.story) => {
    const { firstSentence, keySentence } = buildDiagram(run, { ...trace, story: [...start, ...trace.story] }, history);
    return [firstSentence, keySentence];
  };
  expect(opening(routine, routine)[0]).toBe(2);
  expect(opening(routine, { ...routine, isDecisive: true })).toEqual([1, 1]);
});
