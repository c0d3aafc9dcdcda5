/** A file with shuffled lines gets the same verdict as its ordered events, or `unknown`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { FormatName } from '../formats/format.ts';
import { formatHistory } from '../formats/catalogue.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { must } from '../testing/legal-order.ts';
import { randomHistory } from '../testing/random-history.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { pick, seeded, type Random } from '../testing/seeded.ts';
import { checkFile } from './check-file.ts';
import type { FileOptions } from './file-options.ts';

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-test-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const tried: readonly DataTypeName[] = ['cas-register', 'set', 'fifo-queue', 'counter', 'list-append'];

/**
 * Converts operations to events with as few processes as possible. A process is reused until one of its operations is
 * indeterminate.
 */
function eventsOf(operations: readonly Operation[]): HistoryEvent[] {
  const ends = operations.flatMap((operation, number) => [
    { at: operation.called, isInvocation: true, operation, number },
    { at: operation.returned, isInvocation: false, operation, number },
  ]);
  const idle: number[] = [];
  const processes = new Map<number, number>();
  let clients = 0;
  return ends
    .toSorted((one, other) => one.at - other.at || Number(other.isInvocation) - Number(one.isInvocation))
    .filter(({ at }) => at < Infinity)
    .map(({ isInvocation, operation, number }, index) => {
      const { f, key, input, output, type } = operation;
      const process = isInvocation ? (idle.pop() ?? clients++) : (processes.get(number) ?? 0);
      processes.set(number, process);
      if (!isInvocation && type !== 'info') idle.push(process);
      const event = { index, time: 1_766_000_000_000_000_000 + index * 1_000, process, f, key };
      return isInvocation ? { ...event, type: 'invoke', value: input } : { ...event, type, value: output };
    });
}

const shuffled = <T>(random: Random, from: readonly T[]): T[] =>
  from
    .map((one) => ({ one, place: random() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ one }) => one);

/** The orders in which lines may be written. */
const writers: { readonly [how: string]: (random: Random, events: readonly HistoryEvent[]) => number[] } = {
  'in random order': (random, events) => shuffled(random, [...events.keys()]),
  'when operations return': (_, events) =>
    events.flatMap(({ process, type }, at) => {
      const invoked = events.findLastIndex((event, index) => index < at && event.process === process);
      if (type !== 'invoke') return [invoked, at];
      return events.some((event, index) => index > at && event.process === process) ? [] : [at];
    }),
  'client by client': (_, events) =>
    [...events.keys()].toSorted((a, b) => Number(events[a]?.process) - Number(events[b]?.process) || a - b),
};

/** One event per line, even if the format is a single list. */
const linesOf = (events: readonly HistoryEvent[], format: FormatName): string[] =>
  [...formatHistory(events, format)].map((line) => `${line.slice(line.indexOf('{'), line.lastIndexOf('}') + 1)}\n`);

async function verdictOf(lines: readonly string[], options: FileOptions): Promise<string> {
  const path = join(folder, 'history');
  writeFileSync(path, lines.join(''));
  const { verdict } = await checkFile(path, { ...options, workers: 0 });
  return String(verdict.valid);
}

/** Checks the reordered file with and without indices, and returns the verdicts. */
async function tryLines(how: string, seed: number): Promise<string> {
  const random = seeded(seed);
  const dataType = pick(random, tried);
  const { initial, operations } = randomHistory(dataType, random);
  const events = eventsOf(operations);
  const format = pick(random, ['edn', 'json', 'jsonl'] as const);
  const lines = linesOf(events, format);
  const moved = writers[how]?.(random, events).map((index) => lines[index] ?? '') ?? [];
  const judge = (some: readonly string[]): Promise<string> =>
    verdictOf(some, { model: dataType, initial, bytesAtOnce });
  const bytesAtOnce = pick(random, [2 ** 26, 600]);
  const what = `seed ${seed}, ${dataType} in ${format}`;
  const ordered = await judge(lines);
  const sorted = await judge(moved);
  must(sorted === ordered, () => `${what}: ${ordered} in order, and ${sorted} with lines ${how}`);
  if (format === 'jsonl') return ordered;
  const timed = await judge(moved.map((line) => line.replace(/:index \d+, |"index":\d+,/, '')));
  must(
    timed === ordered || (timed === 'unknown' && ordered === 'false'),
    () => `${what}: ${ordered}, by time ${timed}`,
  );
  return `${ordered}, by time ${timed}`;
}

test.each(Object.keys(writers))('lines that are written %s', async (how) => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= sampleSize(15, 50, 1_000); seed++) outcomes.add(await tryLines(how, seed));
  expect([...outcomes]).toEqual(expect.arrayContaining(['true, by time true', 'false, by time false']));
});
