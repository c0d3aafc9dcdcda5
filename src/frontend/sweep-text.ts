/** Formats the plan and the result of a sweep: its findings, and a table of the sites and their outcomes. */
import { printable } from 'knossos-ts';
import { statusMark } from '../../reports/index.ts';
import type { Scope } from '../campaigns/cases/disk-cases.ts';
import type { CaseEffect } from '../campaigns/sweep/network/message-target.ts';
import {
  type CaseIdentity,
  type CaseOutcome,
  type CaseResult,
  type SweepResults,
  type DiskResult,
  failsSweep,
  isMessageResult,
  isUnstarted,
  listFindings,
} from '../campaigns/sweep/results.ts';
import { nameConnection } from '../campaigns/sweep/network/unread-connections.ts';
import { joinNames, pluralize } from '../core/format.ts';
import { groupBy } from '../core/group-by.ts';
import { describeSite, messageEffects } from '../core/observed/messages.ts';
import { adviseOn, nameExcuse } from '../report/notices.ts';
import { field } from './campaign-text.ts';

const diskColumns = ['kill', 'power', 'ENOSPC', 'EIO', 'short'] as const;

const columnOf: { readonly [Effect in CaseResult['effect']]: (typeof diskColumns)[number] | CaseEffect } = {
  none: 'none',
  reset: 'reset',
  hold: 'hold',
  gateway: 'gateway',
  kill: 'kill',
  power: 'power',
  'power-data': 'power',
  'power-torn': 'power',
  'power-hung': 'power',
  enospc: 'ENOSPC',
  eio: 'EIO',
  short: 'short',
};

type Cell = CaseOutcome | 'unstarted' | 'unconfirmed' | 'harm';

function toCell(one: CaseResult, settings: Pick<SweepResults, 'failOn'>): Cell {
  if (isUnstarted(one)) return 'unstarted';
  if (one.outcome !== 'failed') return one.outcome;
  return !failsSweep(one, settings) ? 'harm' : one.isUnconfirmed === true ? 'unconfirmed' : 'failed';
}

/** The word that the table shows for each outcome of a case, and its meaning. The worst outcome comes first. */
const cells: { readonly [Name in Cell]: readonly [word: string, meaning?: string] } = {
  failed: ['FAIL'],
  unconfirmed: ['alike', 'failed like a case above, but was not run on its own, which --site SITE does'],
  harm: ['harm', 'a guarantee was broken, but only a gateway can cause this fault'],
  crashed: ['crash', 'the node crashed or failed an assertion, but lost no data'],
  refused: ['down', 'the node refused to start again'],
  undecided: ['?', 'no verdict'],
  unstarted: ['start', 'the node refused to start after a fault in its first start, so there was no data to check'],
  missed: ['missed', 'not reached, because the call or message was not repeated'],
  exited: ['exit', 'the node exited, but lost no data'],
  passed: ['ok'],
};

const cellNames = Object.keys(cells) as readonly Cell[];

const scopeNames: { readonly [Name in Scope]: string } = {
  alone: 'in a cluster of one',
  all: 'on every node with this call',
  one: 'on one node',
  majority: 'on a majority',
};

/** These outcomes must be the last ones of `cells`, so that their sites are sorted last. */
const harmless: ReadonlySet<Cell> = new Set(['exited', 'passed']);

/** The longest table that is shown whole without `--verbose`. */
const maxSitesInTable = 30;
const maxRemarks = 8;
const maxSitesOfFinding = 4;

const nameCase = (one: CaseResult): string => (isMessageResult(one) ? one.effect : nameDiskCase(one));

const powerNames: { readonly [Effect in DiskResult['effect']]?: string } = {
  'power-data': 'power (names kept)',
  'power-torn': 'power (write torn)',
  'power-hung': 'power (after a hang)',
};

const nameDiskCase = ({ effect, persists, failsRetry, atStart, scope }: DiskResult): string =>
  `${persists === true ? 'persistent ' : ''}${powerNames[effect] ?? columnOf[effect]}${failsRetry === true ? ' followed by ENOSPC' : ''}${atStart === true ? ' at the first start' : ''} ${scopeNames[scope]}`;

const reactionNames: { readonly [Outcome in CaseOutcome]?: string } = {
  crashed: 'Crash: ',
  refused: 'Refusal to start: ',
};

/** Returns the line with which a finding is announced. */
export function formatFinding(first: CaseResult, settings: Pick<SweepResults, 'failOn'>): string {
  const { like } = first;
  const mark = !failsSweep(first, settings) ? '!' : like?.isTolerated === true ? '~' : statusMark({ exitCode: 1 });
  return `${mark} ${like === undefined ? '' : `Like ${printable(like.name)}: `}${reactionNames[first.outcome] ?? ''}${printable(first.fault ?? first.text)}`;
}

/**
 * Formats each finding of a sweep. `details` is called with the first case that showed the finding, and returns extra
 * lines, such as the path of that case's saved run.
 */
export const formatFindings = (
  results: SweepResults,
  details: (first: CaseResult) => readonly string[],
): readonly string[] =>
  listFindings(results.cases).flatMap(([first, ...others]) => [
    '',
    formatFinding(first, results),
    field(first.outcome === 'failed' ? 'verdict' : 'reaction', printable(first.text)),
    ...details(first),
    ...formatSites([first, ...others]),
  ]);

/** Names the sites of a finding. The table lists them all. */
function formatSites(finding: readonly CaseResult[]): readonly string[] {
  const sites = [...groupBy(finding, ({ siteId }) => siteId).values()];
  const lines = sites.slice(0, maxSitesOfFinding).map((own, index) => {
    const [first] = own;
    const faults = [...new Set(own.map(nameCase))].join(', ');
    const text = `${first.siteId}${first.effect === 'none' ? '' : `; with ${faults}`}`;
    return index === 0 ? field('site', text) : field('also at', `${text}: ${describeTarget(first)}`);
  });
  const more = sites.length - lines.length;
  return more === 0 ? lines : [...lines, field('also at', `${pluralize(more, 'other site')}, which the table shows`)];
}

const describeTarget = (one: CaseIdentity): string =>
  printable(
    'message' in one
      ? describeSite(one.message)
      : `${one.site.call} ${one.site.file || '.'}  ${one.site.functions.slice(0, 3).join(' < ')}`,
  ).trim();

/** Formats a table with a row for each site, and a column for each fault. `cell` describes the cases of one cell. */
function formatTable<Case extends CaseIdentity>(
  sites: readonly (readonly [Case, ...Case[]])[],
  cell: (cases: readonly Case[]) => string,
): readonly string[] {
  const isNetwork = sites.some(([first]) => 'message' in first);
  const isShown = (name: CaseEffect): boolean =>
    (name !== 'gateway' && name !== 'none') || sites.flat().some(({ effect }) => effect === name);
  const columns = isNetwork ? [...messageEffects, 'none' as const].filter(isShown) : diskColumns;
  const rows = sites.map((own) => [
    own[0].siteId,
    ...columns.map((name) => cell(own.filter((one) => columnOf[one.effect] === name)) || '-'),
    describeTarget(own[0]),
  ]);
  return [['site', ...columns, isNetwork ? 'message' : 'call'], ...rows].map((row) =>
    `  ${row.map((text) => text.padEnd(8)).join('')}`.trimEnd(),
  );
}

/** Formats the cases that a sweep would run. */
export const formatPlan = (cases: readonly CaseIdentity[]): readonly string[] => [
  '',
  'Each cell has the numbers of the stages that try this fault at this site.',
  ...formatTable([...groupBy(cases, ({ siteId }) => siteId).values()], (own) =>
    [...new Set(own.map(({ stage }) => stage))].join(),
  ),
];

/**
 * Each cell has the worst outcome of its cases. The sites with the worst outcomes come first. Unless `isVerbose` is set, a
 * long table leaves out the sites whose outcomes are all harmless.
 */
export function formatSiteTable(results: SweepResults, isVerbose: boolean): readonly string[] {
  const { cases } = results;
  const cellOf = (one: CaseResult): Cell => toCell(one, results);
  const severity = (own: readonly CaseResult[]): number =>
    Math.min(...own.map((one) => cellNames.indexOf(cellOf(one))));
  const all = [...groupBy(cases, ({ siteId }) => siteId).values()].toSorted(
    (one, other) => severity(one) - severity(other),
  );
  const isShortened = !isVerbose && all.length > maxSitesInTable;
  const sites = isShortened ? all.filter((own) => own.some((one) => !harmless.has(cellOf(one)))) : all;
  const omitted = describeOmitted(all.slice(sites.length), sites.length > 0);
  if (sites.length === 0) return ['', ...omitted];
  const shown: CaseResult[] = [];
  const table = formatTable(sites, (own) => {
    const worst = own.find((one) => severity([one]) === severity(own));
    if (worst === undefined) return '';
    shown.push(worst);
    return cells[cellOf(worst)][0];
  });
  const legend = cellNames
    .filter((name) => cells[name].length > 1 && shown.some((one) => cellOf(one) === name))
    .map((name) => `${cells[name].join(': ')}. `);
  const remarkable = shown.filter((one) => one.outcome === 'undecided' || isUnstarted(one));
  const remarks = [...groupBy(remarkable, ({ text }) => text.replaceAll(/\d+/g, '')).values()].slice(0, maxRemarks);
  return [
    '',
    ...table,
    `  ${legend.join('')}-: not applicable, or not run.`,
    ...omitted,
    ...(remarks.length === 0 ? [] : ['']),
    ...remarks.map(([one]) => `  ${one.siteId}  ${nameCase(one)}: ${printable(one.text)}`),
  ];
}

function describeOmitted(sites: readonly (readonly CaseResult[])[], hasTable: boolean): readonly string[] {
  if (sites.length === 0) return [];
  const exits = sites.filter((own) => own.some(({ outcome }) => outcome === 'exited')).length;
  const detail = exits === 0 ? '' : ` At ${exits} of them, the node exited, but lost no data.`;
  const count = pluralize(sites.length, hasTable ? 'other site' : 'site');
  return [`  Every case passed at ${count}.${detail} Add --verbose to list all sites.`];
}

/** Returns the paragraphs that say what a sweep has excused or assumed, and what it could not read. */
export function formatCaveats({ cases, unread, failOn = [] }: SweepResults): readonly string[] {
  const excused = cases.flatMap(({ siteId, excuses = [] }) => excuses.map((one) => ({ ...one, siteId })));
  const caveats = Array.from(
    groupBy(excused, nameExcuse),
    ([name, { length, 0: first }]) =>
      `${pluralize(length, 'case')} had ${name}, first at site ${first.siteId}: ${printable(first.text)} ${adviseOn(first.kind)}`,
  );
  if (cases.some(({ effect }) => effect === 'gateway'))
    caveats.push(
      'The column "gateway" assumes that in production a proxy or a load balancer sits between the two services. Without one, no error 504 can arrive.',
    );
  if (unread !== undefined && unread.count > 0) {
    const names = printable(joinNames(unread.connections.map(nameConnection)));
    const advice = failOn.includes('unread') ? '' : ` ${adviseOn('unread')}`;
    caveats.push(
      `harness could not read the ${unread.count === 1 ? 'connection' : 'connections'} from ${names}, and told the messages apart only by their cause, position and size. Different requests may have shared a site, so a rare one may have had no fault. Stage 3 tries more messages of these sites.${advice}`,
    );
  }
  return caveats;
}
