/** Formats the cost and the result of a sweep: its findings, and a table of the sites and their outcomes. */
import { printable } from 'knossos-ts';
import { statusMark } from '../../reports/index.ts';
import type { SweepOptions } from '../campaigns/options.ts';
import type { Scope } from '../campaigns/sweep/cases.ts';
import {
  type CaseOutcome,
  type CaseResult,
  type SweepResults,
  type DiskResult,
  failsSweep,
  isMessageResult,
  isUnstarted,
  listFindings,
} from '../campaigns/sweep/results.ts';
import type { StageCost } from '../campaigns/sweep/sweep.ts';
import { pluralize } from '../core/format.ts';
import { groupBy } from '../core/group-by.ts';
import { type MessageEffect, describeSite, messageEffects } from '../core/messages.ts';
import { formatEstimate } from '../core/time-format.ts';
import { field } from './campaign-text.ts';

const diskColumns = ['kill', 'power', 'ENOSPC', 'EIO', 'short'] as const;

const columnOf: { readonly [Effect in CaseResult['effect']]: (typeof diskColumns)[number] | MessageEffect } = {
  reset: 'reset',
  hold: 'hold',
  kill: 'kill',
  power: 'power',
  'power-data': 'power',
  enospc: 'ENOSPC',
  eio: 'EIO',
  short: 'short',
};

type Cell = CaseOutcome | 'unstarted';

const cellOf = (one: CaseResult): Cell => (isUnstarted(one) ? 'unstarted' : one.outcome);

/** The word that the table shows for each outcome of a case, and its meaning. The worst outcome comes first. */
const cells: { readonly [Name in Cell]: readonly [word: string, meaning?: string] } = {
  failed: ['FAIL'],
  crashed: ['crash', 'the node crashed, but lost no data'],
  refused: ['down', 'the node refused to start again'],
  undecided: ['?', 'no verdict'],
  unstarted: ['start', 'the node refused to start after a fault in its first start, so there was no data to check'],
  missed: ['missed', 'the call or message was not repeated'],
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

const maxRemarks = 8;

const nameCase = (one: CaseResult): string => (isMessageResult(one) ? one.effect : nameDiskCase(one));

const nameDiskCase = ({ effect, persists, failsRetry, atStart, scope }: DiskResult): string =>
  `${persists === true ? 'persistent ' : ''}${effect === 'power-data' ? 'power (names kept)' : columnOf[effect]}${failsRetry === true ? ' followed by ENOSPC' : ''}${atStart === true ? ' at the first start' : ''} ${scopeNames[scope]}`;

const stageNames = {
  disk: ['every call site', 'more faults, previous calls and sets of nodes', 'the first start'],
  network: ['every kind of message', 'more messages of each kind, and more faults at handshakes'],
};

export function formatCosts(stages: readonly StageCost[], options: SweepOptions): string {
  const lines = stages.map(({ stage, cases, sites, seconds, isSkipped }) => {
    const cost =
      cases === 0
        ? 'no case in this shard'
        : `${pluralize(cases, 'case')} at ${pluralize(sites, 'site')}, about ${formatEstimate(seconds)}`;
    return field(`stage ${stage}`, `${stageNames[options.kind][stage - 1]}: ${cost}${isSkipped ? ' (skipped)' : ''}`);
  });
  if (options.kind === 'disk' && stages.some(({ isPrepared }) => isPrepared))
    lines.push(
      'The store is installed once. Stages 1 and 2 start from copies of its data folders, and stage 3 from empty ones.',
    );
  const [first, second] = stages.filter(({ isSkipped }) => !isSkipped);
  const advice = second === undefined ? '' : ` To stop after it, add --stages ${first?.stage}.`;
  const limit = options.for === undefined ? advice : ` The sweep ends after ${options.for.text}.`;
  return first === undefined
    ? ''
    : [...lines, `Running stage ${first.stage}, the most promising cases first.${limit}`].join('\n');
}

const reactionNames: { readonly [Outcome in CaseOutcome]?: string } = {
  crashed: 'Crash: ',
  refused: 'Refusal to start: ',
};

/** Returns the line with which a finding is announced. */
export function formatFinding(first: CaseResult, settings: Pick<SweepResults, 'failOn'>): string {
  const mark = failsSweep(first, settings) ? statusMark({ exitCode: 1 }) : '!';
  return `${mark} ${reactionNames[first.outcome] ?? ''}${printable(first.fault ?? first.text)}`;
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
    field('site', `${first.siteId}; with ${[...new Set([first, ...others].map(nameCase))].join(', ')}`),
  ]);

const findWorst = (cases: readonly CaseResult[]): CaseResult | undefined =>
  cellNames.flatMap((name) => cases.find((one) => cellOf(one) === name) ?? [])[0];

const severity = (own: readonly CaseResult[]): number => Math.min(...own.map((one) => cellNames.indexOf(cellOf(one))));

const describeCall = ({ site }: DiskResult): string =>
  `${site.call} ${site.file || '.'}  ${site.functions.slice(0, 3).join(' < ')}`;

/** Each cell has the worst outcome of its cases. The sites with the worst outcomes come first. */
export function formatSiteTable(cases: readonly CaseResult[]): readonly string[] {
  const sites = [...groupBy(cases, ({ siteId }) => siteId).values()].toSorted(
    (one, other) => severity(one) - severity(other),
  );
  const isNetwork = cases.some(isMessageResult);
  const columns = isNetwork ? messageEffects : diskColumns;
  const worst = sites.map((own) =>
    columns.map((name) => findWorst(own.filter((one) => columnOf[one.effect] === name))),
  );
  const rows = sites.map(([first], index) => [
    first.siteId,
    ...(worst[index] ?? []).map((one) => (one === undefined ? '-' : cells[cellOf(one)][0])),
    printable(isMessageResult(first) ? describeSite(first.message) : describeCall(first)).trim(),
  ]);
  const shown = worst.flat().filter((one) => one !== undefined);
  const legend = cellNames
    .filter((name) => cells[name].length > 1 && shown.some((one) => cellOf(one) === name))
    .map((name) => `${cells[name].join(': ')}. `);
  const remarkable = shown.filter((one) => one.outcome === 'undecided' || isUnstarted(one));
  const remarks = [...groupBy(remarkable, ({ text }) => text.replaceAll(/\d+/g, '')).values()].slice(0, maxRemarks);
  return [
    '',
    ...[['site', ...columns, isNetwork ? 'message' : 'call'], ...rows].map((row) =>
      `  ${row.map((cell) => cell.padEnd(8)).join('')}`.trimEnd(),
    ),
    `  ${legend.join('')}-: not applicable, or not run.`,
    ...(remarks.length === 0 ? [] : ['']),
    ...remarks.map(([one]) => `  ${one.siteId}  ${nameCase(one)}: ${printable(one.text)}`),
  ];
}
