/**
 * Transactions in a file are checked while they are read. The result must equal the result for the same events in
 * memory.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkModelsSync } from '../consistency/check-models.ts';
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import { formatJsonLine } from '../formats/json/json-lines.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { overlappingCalls } from '../history/markers.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { pick, seeded } from '../testing/seeded.ts';
import { tinyHistory } from '../transactions/isolation/testing/tiny-histories.ts';
import { checkModelsFile } from './check-models-file.ts';

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-test-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const changes: readonly ((events: readonly HistoryEvent[]) => readonly HistoryEvent[])[] = [
  (events) => events,
  (events) => events,
  (events) => events.map((event) => ({ ...event, time: event.index >> 1 })),
  (events) => [
    ...events,
    { ...events.at(-1)!, index: events.length, process: 'nemesis', type: 'info', f: overlappingCalls, value: null },
  ],
];

const resultOf = ({ verdicts, holds, breaks, transactions }: ModelsAnalysis) => ({
  verdicts,
  holds,
  breaks,
  transactions: { ...transactions, milliseconds: 0 },
});

test.each(['list', 'register'] as const)(
  '%s transactions get the same result from a file as from memory',
  async (shape) => {
    const path = join(folder, 'history.jsonl');
    for (let seed = 1; seed <= sampleSize(100, 400, 20_000); seed++) {
      const random = seeded(seed);
      const { events: drawn } = tinyHistory(random, shape);
      // A file stays undecided unless a read succeeds. For lists, that read must come after the first append was
      // invoked.
      const firstAppend = drawn.findIndex(({ value }) => JSON.stringify(value).includes('"append"'));
      const later = drawn.slice(Math.max(0, firstAppend));
      if (!later.some(({ type, value }) => type === 'ok' && JSON.stringify(value).includes('"r"'))) continue;
      const events = pick(random, changes)(drawn);
      const options = { models: 'all', workers: 0, initial: pick(random, [null, null, null, 0]) } as const;
      writeFileSync(path, events.map((event) => `${formatJsonLine(event)}\n`).join(''));

      const found = await checkModelsFile(path, options);

      expect({ seed, ...resultOf(found) }).toEqual({ seed, ...resultOf(checkModelsSync(events, options)) });
    }
  },
);
