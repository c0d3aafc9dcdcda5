import { expect, test } from 'vitest';
import { briefText } from '../../../reports/rows/brief.ts';
import { batchReport } from './batch.ts';
import { type SeedTotals, emptyTotals } from './seed-totals.ts';
import { rowOf } from '../../report/testing/rows.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { type RemainingSeeds, campaignRow } from './campaign-row.ts';

const left: RemainingSeeds = { count: 10, why: 'Missing: shard 2 of 2.', repeat: 'harness explore --shard 2/2' };

interface Overrides {
  readonly bug?: string | null;
  readonly left?: RemainingSeeds;
  readonly totals?: Partial<SeedTotals>;
  readonly kept?: RunSummary;
  readonly wanted?: number;
}

/** Returns the row for ten passing seeds, with the given overrides. */
function row({ bug = null, totals: more = {}, kept, wanted = 10, ...given }: Overrides): RunSummary {
  const totals = { ...emptyTotals, count: 10, first: 1, last: 10, conclusive: 10, ...more };
  const report = batchReport(totals, wanted + (given.left?.count ?? 0), []);
  const identity = rowOf({ bug });
  return campaignRow({
    identity,
    startedAt: '',
    seconds: 1.5,
    report,
    totals,
    kept: kept ?? null,
    folders: [],
    left: null,
    ...given,
  });
}

const render = (given: Overrides): string => briefText(row(given), 'store').replace(/ +\S+ test .*/, ' ...');

test('missing seeds take precedence over the verdict of the saved run', () => {
  const kept = rowOf({
    exitCode: 2,
    kind: 'inconclusive',
    brief: 'inconclusive',
    sentence: 'No write succeeded.',
  });
  const text =
    '? raft × partition   inconclusive\n  Only 10 of 20 seeds were run. Missing: shard 2 of 2.\n' +
    '  continue: harness explore --shard 2/2';
  expect([render({ left }), render({ left, kept })]).toEqual([text, text]);
  expect(row({ left }).seeds).toEqual({ first: 1, count: 10, failed: 0, left: 10 });
});

test('a failed row does not ask for the remaining seeds to be run', () => {
  const failing = { seed: 4, kind: 'violated', headline: 'Broken.', reasons: ['It broke.'] } as never;
  const failed = row({ left, totals: { failures: [failing], kinds: { ...emptyTotals.kinds, violated: 1 } } });
  expect([failed.exitCode, failed.repeat]).toEqual([1, rowOf().repeat]);
  expect(failed.seeds).toEqual({ first: 1, count: 10, failed: 1, wanted: 20 });
});

test('the row is undecided if no seed found the planted bug', () => {
  const missed =
    '? raft × partition   bug not found\n  The planted bug stale-read was not found. (10 seeds run)\n  repeat: ...';
  expect(render({ bug: 'stale-read' })).toBe(missed);
  expect(render({ bug: 'stale-read', kept: rowOf({ exitCode: 2, kind: 'inconclusive' }) })).toBe(missed);
  expect(render({})).toBe('✓ raft × partition   passed, 10 seeds, 0 operations');
});

test('the duration is wall-clock time, not the virtual time of the seeds', () => {
  expect(row({ totals: { figures: { ...emptyTotals.figures, worked: 200 } } }).seconds).toBe(1.5);
});

test('a pass has the warnings of its saved run, and also its write outage if that run is the only one', () => {
  const kept = rowOf({ notes: ['Little was tested.'], figures: { ...rowOf().figures, writeOutage: 5e8 } });
  const rows = [1, 10].map((count) => row({ kept, totals: { count, conclusive: count }, wanted: count }));
  expect(rows.map(({ notes, figures }) => [notes, figures.writeOutage])).toEqual([
    [['Little was tested.'], 5e8],
    [['Seed 1: Little was tested.'], undefined],
  ]);
});
