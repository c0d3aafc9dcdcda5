import { expect, test } from 'vitest';
import { traced } from '../../../testing/traced-run.ts';
import { buildDiagram } from '../../messages/build-diagram.ts';
import { details } from '../../messages/diagram.ts';
import { font, layOutColumns, measureRows, placeRows, wrap } from './layout.ts';
import { type Filter, arrangeRows } from './rows.ts';

const { run, history } = traced();
const diagram = buildDiagram(run, run.messageTrace!, history);
const story: Filter = { detail: details.story, hiddenTypes: new Set(), showsLogs: true };
const all = arrangeRows(diagram, { ...story, detail: details.all });

test('orders the rows by time, puts causes before effects, and gives a broadcast one row', () => {
  const rows = arrangeRows(diagram, story);
  const captions = measureRows(rows, layOutColumns(diagram, rows, 900)).map(({ caption }, index) => {
    const sentence = rows.sentenceRows.indexOf(index);
    return `${sentence === -1 ? '' : `(${sentence + 1}) `}${caption.lead}${caption.rest}`.trim();
  });
  expect(captions.filter((text) => text !== '')).toMatchInlineSnapshot(`
    [
      "n1 is leader, term 1",
      "n2 is follower, term 1",
      "n3 is follower, term 1",
      "89.0 ms later",
      "(1) Process 0 invokes write 5 on key k3",
      "write process 0 → n1",
      "append n1 → n2, n3 (late)",
      "append-reply n2 → n1",
      "write_ok n1 → process 0",
      "347 ms later · 28 messages hidden",
      "n3 receives n1's late append after 350 ms",
      "(2) partition n1 | n2 n3",
      "200 ms later · 8 messages hidden",
      "(3) n2 is candidate, term 2",
      "vote n2 → n1 (cut), n3",
      "n3 is follower, term 2",
      "vote-reply n3 → n2, n2 (duplicate)",
      "n2 is leader, term 2",
      "append n2 → n3 (lost)",
      "n2 receives n3's duplicate vote-reply after 9.00 ms",
      "190 ms later · 8 messages hidden",
      "(4) Process 1 invokes write 7 on key k3",
      "write process 1 → n2",
      "append n2 → n3",
      "append-reply n3 → n2",
      "write_ok n2 → process 1",
      "196 ms later · 6 messages hidden",
      "(5) Process 0 invokes read on key k3",
      "read process 0 → n1",
      "n1: read k3 = 5 as leader in term 1",
      "read_ok n1 → process 0",
      "Process 0 completes read 5 on key k3 (offending operation)",
    ]
  `);
});

test('an arrow ends below its start, at the arrival of its own message', () => {
  expect(all.arrows).toHaveLength(diagram.messages.length);
  for (const { message, start, end } of all.arrows) {
    expect([all.rows[start]?.at, all.rows[end ?? -1]?.at ?? null]).toEqual([message.sentAt, message.receivedAt]);
    expect(end ?? Infinity).toBeGreaterThan(start);
  }
});

test('filters hide message types and log lines', () => {
  const { rows, arrows } = arrangeRows(diagram, {
    ...story,
    hiddenTypes: new Set(['append', 'append-reply']),
    showsLogs: false,
  });
  expect(new Set(arrows.map(({ message }) => message.type))).toEqual(
    new Set(['write', 'write_ok', 'vote', 'vote-reply', 'read', 'read_ok']),
  );
  expect(rows.filter((row) => row.kind === 'event' && row.event.kind === 'log')).toEqual([]);
});

test('a narrow diagram gives up its captions before its lanes, and scrolls sideways only as a last resort', () => {
  const summarize = (available: number): readonly unknown[] => {
    const { width, captionLength } = layOutColumns(diagram, all, available);
    return [width, captionLength > 0];
  };
  expect([900, 350, 100].map(summarize)).toEqual([
    [900, true],
    [350, false],
    [166, false],
  ]);
});

test.each([0.05, 0.3, 0.7, 1, 3])('at zoom %d, texts do not overlap and the failure keeps its text', (zoom) => {
  const placed = placeRows(measureRows(all, layOutColumns(diagram, all, 900)), zoom, null).filter(
    ({ lines }) => lines > 0,
  );
  for (const [index, { y, lines }] of placed.entries()) {
    expect(placed[index + 1]?.y ?? Infinity).toBeGreaterThanOrEqual(y + lines * font.lineHeight - 0.01);
  }
  expect(placed.filter(({ row }) => row.kind === 'event' && row.event.kind === 'failure')).toHaveLength(1);
});

test('wraps after spaces, splits long words, and marks omitted text', () => {
  expect(wrap('term=2 commit=10 round=3', 12, 3)).toEqual(['term=2 commi', 't=10 round=3']);
  expect(wrap('commit=10 term=2 round=3', 12, 2)).toEqual(['commit=10 ', 'term=2 roun…']);
});

test('a sentence is marked at its own instant, and never above the previous sentence', () => {
  const sentenceTimes = [104e6, 500e6, 702e6, 904e6, 1102e6];
  const { rows, sentenceRows } = arrangeRows({ ...diagram, sentenceTimes }, story);
  expect(sentenceRows.map((row) => Math.round(rows[row]!.at / 1e6) * 1e6)).toEqual(sentenceTimes);
  const reversed = arrangeRows({ ...diagram, sentenceTimes: sentenceTimes.toReversed() }, story).sentenceRows;
  expect(reversed).toEqual(reversed.toSorted((one, other) => one - other));
});

test('an operation that takes no time ends after it starts', () => {
  const instant = history.map((event) => (event.time === 104e6 ? { ...event, time: 100e6 } : event));
  const { rows } = arrangeRows(buildDiagram(run, run.messageTrace!, instant), story);
  const kinds = rows.flatMap((row) => (row.kind === 'event' && row.at === 100e6 ? [row.event.kind] : []));
  expect(kinds).toEqual(['invoke', 'return']);
});
