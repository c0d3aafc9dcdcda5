import { expect, it } from 'vitest';
import type { CaseOutcome, DiskResult } from '../campaigns/sweep/results.ts';
import { formatSiteTable } from './sweep-text.ts';

/** Formats a sweep with one site for each of `outcomes`, after `passed` sites whose case has passed. */
function format(passed: number, outcomes: readonly CaseOutcome[], isVerbose = false): readonly string[] {
  const cases = [...Array.from({ length: passed }, () => 'passed' as const), ...outcomes].map(
    (outcome, index): DiskResult => ({
      siteId: `s${index}`,
      site: { call: 'write', file: 'log', functions: [] },
      scope: 'one',
      effect: 'eio',
      outcome,
      kind: 'valid',
      fault: null,
      text: '',
    }),
  );
  return formatSiteTable({ cases, planned: cases.length, isOutOfTime: false, stages: [] }, isVerbose);
}

const countRows = (lines: readonly string[]): number => lines.filter((line) => line.endsWith('write log')).length;

it('a long table shows only the sites that need a look', () => {
  expect(format(40, ['exited', 'missed', 'crashed'])).toEqual([
    '',
    '  site    kill    power   ENOSPC  EIO     short   call',
    '  s42     -       -       -       crash   -       write log',
    '  s41     -       -       -       missed  -       write log',
    '  crash: the node crashed or failed an assertion, but lost no data. missed: not reached, because the call or message was not repeated. -: not applicable, or not run.',
    '  Every case passed at 41 other sites. At 1 of them, the node exited, but lost no data. Add --verbose to list all sites.',
  ]);
});

it('a long table of passes becomes one line', () => {
  expect(format(31, [])).toEqual(['', '  Every case passed at 31 sites. Add --verbose to list all sites.']);
});

it('a short table, and any table with --verbose, shows every site', () => {
  expect([format(30, []), format(40, ['crashed'], true)].map(countRows)).toEqual([30, 41]);
});
