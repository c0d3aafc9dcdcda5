/** Formats the result of a sweep: its failures by call site, and a table of the sites and their outcomes. */
import { printable } from 'knossos-ts';
import { statusMark } from '../../reports/index.ts';
import type { Scope } from '../campaigns/sweep/cases.ts';
import { type CaseOutcome, type CaseResult, caseOutcomes, groupFailedCases } from '../campaigns/sweep/results.ts';
import type { CallEffect } from '../core/disk-calls.ts';
import { groupBy } from '../core/group-by.ts';
import { field } from './campaign-text.ts';

const columns = ['kill', 'power', 'ENOSPC', 'EIO', 'short'] as const;

const columnOf: { readonly [Effect in CallEffect]: (typeof columns)[number] } = {
  kill: 'kill',
  power: 'power',
  'power-data': 'power',
  enospc: 'ENOSPC',
  eio: 'EIO',
  short: 'short',
};

const cells: { readonly [Outcome in CaseOutcome]: readonly [word: string, meaning?: string] } = {
  failed: ['FAIL'],
  crashed: ['crash', 'the node crashed, but lost no data'],
  refused: ['down', 'the node refused to start again'],
  undecided: ['?', 'no verdict'],
  missed: ['missed', 'the call was not repeated'],
  exited: ['exit', 'the node exited, but lost no data'],
  passed: ['ok'],
};

const scopeNames: { readonly [Name in Scope]: string } = {
  alone: 'in a cluster of one',
  all: 'on every node with this call',
  one: 'on one node',
  majority: 'on a majority',
};

const maxRemarks = 8;

const nameCase = ({ effect, persists, atStart, scope }: CaseResult): string =>
  `${persists === true ? 'persistent ' : ''}${effect === 'power-data' ? effect : columnOf[effect]}${atStart === true ? ' at the first start' : ''} ${scopeNames[scope]}`;

/** Returns the line with which a failed case is announced. */
export const formatFailedCase = ({ fault, text }: CaseResult): string =>
  `${statusMark({ exitCode: 1 })} ${printable(fault ?? text)}`;

/** `details` returns the lines on a site's first failure, such as the path of its saved run. */
export const formatFailedSites = (
  cases: readonly CaseResult[],
  details: (first: CaseResult) => readonly string[],
): readonly string[] =>
  groupFailedCases(cases).flatMap(([first, ...others]) => [
    '',
    formatFailedCase(first),
    field('verdict', printable(first.text)),
    ...details(first),
    field('site', `${first.siteId}; failed with ${[...new Set([first, ...others].map(nameCase))].join(', ')}`),
  ]);

const findWorst = (cases: readonly CaseResult[]): CaseResult | undefined =>
  caseOutcomes.flatMap((outcome) => cases.find((one) => one.outcome === outcome) ?? [])[0];

const severity = (own: readonly CaseResult[]): number => caseOutcomes.indexOf(findWorst(own)?.outcome ?? 'passed');

/** Each cell has the worst outcome of its cases. The sites with the worst outcomes come first. */
export function formatSiteTable(cases: readonly CaseResult[]): readonly string[] {
  const sites = [...groupBy(cases, ({ siteId }) => siteId).values()].toSorted(
    (one, other) => severity(one) - severity(other),
  );
  const worst = sites.map((own) =>
    columns.map((name) => findWorst(own.filter((one) => columnOf[one.effect] === name))),
  );
  const rows = sites.map(([{ siteId, site }], index) => [
    siteId,
    ...(worst[index] ?? []).map((one) => (one === undefined ? '-' : cells[one.outcome][0])),
    printable(`${site.call} ${site.file || '.'}  ${site.functions.slice(0, 3).join(' < ')}`).trim(),
  ]);
  const shown = worst.flat().filter((one) => one !== undefined);
  const legend = caseOutcomes
    .filter((outcome) => cells[outcome].length > 1 && shown.some((one) => one.outcome === outcome))
    .map((outcome) => `${cells[outcome].join(': ')}. `);
  const remarkable = shown.filter(({ outcome }) => ['crashed', 'refused', 'undecided'].includes(outcome));
  const remarks = [...groupBy(remarkable, ({ text }) => text.replaceAll(/\d+/g, '')).values()].slice(0, maxRemarks);
  return [
    '',
    ...[['site', ...columns, 'call'], ...rows].map((row) =>
      `  ${row.map((cell) => cell.padEnd(8)).join('')}`.trimEnd(),
    ),
    `  ${legend.join('')}-: not applicable, or not run.`,
    ...(remarks.length === 0 ? [] : ['']),
    ...remarks.map(([one]) => `  ${one.siteId}  ${nameCase(one)}: ${printable(one.text)}`),
  ];
}
