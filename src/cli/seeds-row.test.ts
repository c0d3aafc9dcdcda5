import { expect, test } from 'vitest';
import { briefText } from '../../reports/rows/brief.ts';
import { batchReport } from '../harness/batch.ts';
import { type SeedTotals, noSeeds } from '../harness/seed-totals.ts';
import { rowOf } from '../report/testing/rows.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { type SeedsLeft, rowOfSeeds } from './seeds-row.ts';

const left: SeedsLeft = { count: 10, why: 'Missing: shard 2 of 2.', repeat: 'harness explore --shard 2/2' };

interface Given {
  readonly bug?: string | null;
  readonly left?: SeedsLeft;
  readonly totals?: Partial<SeedTotals>;
  readonly kept?: RunSummary;
}

/** The row of ten seeds that passed, but for what is given. */
function row({ bug = null, totals: more = {}, kept, ...given }: Given): RunSummary {
  const totals = { ...noSeeds, count: 10, first: 1, last: 10, conclusive: 10, ...more };
  const report = batchReport(totals, 10 + (given.left?.count ?? 0), []);
  const identity = rowOf({ bug });
  return rowOfSeeds({ identity, startedAt: '', report, totals, kept: kept ?? null, folders: [], left: null, ...given });
}

const textOf = (given: Given): string => briefText(row(given), 'store').replace(/ +\S+ test .*/, ' ...');

test('seeds that are missing are the next thing to run, whatever the kept run says', () => {
  const kept = rowOf({
    exitCode: 2,
    kind: 'inconclusive',
    brief: 'inconclusive',
    sentence: 'No write succeeded.',
  });
  const text =
    '? raft × partition   inconclusive\n  Only 10 of 20 seeds were run. Missing: shard 2 of 2.\n' +
    '  continue: harness explore --shard 2/2';
  expect([textOf({ left }), textOf({ left, kept })]).toEqual([text, text]);
  expect(row({ left }).seeds).toEqual({ first: 1, count: 10, failed: 0, left: 10 });
});

test('seeds after a failure would have changed nothing', () => {
  const failing = { seed: 4, kind: 'violated', headline: 'Broken.', reasons: ['It broke.'] } as never;
  const failed = row({ left, totals: { failures: [failing], kinds: { ...noSeeds.kinds, violated: 1 } } });
  expect([failed.exitCode, failed.repeat]).toEqual([1, rowOf().repeat]);
  expect(failed.seeds).toEqual({ first: 1, count: 10, failed: 1, wanted: 20 });
});

test('a planted bug that no seed found leaves the row undecided', () => {
  const missed =
    '? raft × partition   bug not found\n  The planted bug stale-read was not found. (10 seeds run)\n  repeat: ...';
  expect(textOf({ bug: 'stale-read' })).toBe(missed);
  expect(textOf({ bug: 'stale-read', kept: rowOf({ exitCode: 2, kind: 'inconclusive' }) })).toBe(missed);
  expect(textOf({})).toBe('✓ raft × partition   passed, 10 seeds, 0 operations');
});
