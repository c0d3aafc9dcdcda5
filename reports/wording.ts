/** Formats times, values and operations for reports. Text from the system under test is made printable. */
import { type Operation, printable, type Value, effectsOf, phrase } from 'knossos-ts';
import { formatDuration } from '../src/core/time-format.ts';
import { serviceLabel } from '../src/core/ids.ts';
import { capitalize, formatCount, formatPercentFloor, pluralize } from '../src/core/format.ts';
import { unmarkNumbers } from '../src/core/json.ts';
import { nameFunction } from '../src/core/store-commands.ts';
import { listUnreached } from '../src/core/observed/assertions.ts';
import type {
  Counts,
  DeltaReport,
  FaultReport,
  Losses,
  ModelReport,
  RunPlanSummary,
  RunReport,
} from '../src/report/run-report.ts';
import type { RunSummary } from '../src/report/run-summary.ts';
import { describeWatchCall } from './watch-labels.ts';

/** Formats seeds as `seed 118`, `no seed finished`, `20 seeds from 1` or `20 seeds from 1, 3 of them failed`. */
export function formatSeeds({ first, count: seeds, failed }: RunSummary['seeds']): string {
  if (seeds === 0) return 'no seed finished';
  if (seeds === 1) return `seed ${first}`;
  return `${formatCount(seeds)} seeds from ${first}${failed === 0 ? '' : `, ${formatCount(failed)} of them failed`}`;
}

/**
 * Formats a store's version as `redis 7.0.15` or `mykv (version unknown)`. Empty for systems written for the harness.
 */
export function formatVersion({ system, version }: { system: string; version?: string | null | undefined }): string {
  if (version === undefined) return '';
  return `${printable(system)} ${version === null ? '(version unknown)' : clip(printable(version), 120)}`;
}

/** Returns a line such as `Tested: etcd 3.4.23; redis 7.0.15`, or no lines if no row tested a store. */
export function testedLines(rows: readonly Pick<RunSummary, 'system' | 'version'>[]): readonly string[] {
  const texts = [...new Set(rows.map(formatVersion))].filter((text) => text !== '');
  return texts.length === 0 ? [] : [`Tested: ${texts.join('; ')}`];
}

/**
 * Returns a function that adds the Compose service to the first mention of each node, as in `n1 (db-a)`. The function
 * remembers the nodes across its calls, so each service is named only once. Text in curly quotes, such as the name of a
 * fault, is left unchanged.
 */
export function serviceNamer({ services = {} }: Pick<RunReport, 'services'>): (text: string) => string {
  const unnamed = new Map(Object.entries(services));
  return (text) =>
    text.replaceAll(/“[^”]*”|(?<![\w/:.="-])(n\d+)(?![\w/-]|\.\w)( \([^)]*\))?/g, (whole, node = '', remark = '') => {
      const service = unnamed.get(node);
      unnamed.delete(node);
      if (service === undefined || remark === ` (${serviceLabel(service)})`) return whole;
      return `${node} (${clip(printable(serviceLabel(service)), 40)}${remark === '' ? ')' : `, ${remark.slice(2)}`}`;
    });
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats an ISO 8601 UTC timestamp as `20 Nov 2026, 13:45 UTC`. Other text is only made printable. */
export function formatDate(iso: string): string {
  const [, year, month, date, time] = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}:\d{2})/.exec(iso) ?? [];
  return time === undefined ? printable(iso) : `${Number(date)} ${months[Number(month) - 1]} ${year}, ${time} UTC`;
}

/** Truncates text to `limit` characters. If `limit` is at least 60, also states how many characters were cut. */
export function clip(text: string, limit: number): string {
  if (text.length <= limit) return text;
  const kept = text.slice(0, limit).replace(/[\ud800-\udbff]$/, '');
  return limit < 60 ? `${kept}…` : `${kept}… (${formatCount(text.length - kept.length)} more characters)`;
}

/** No advice is longer than this many characters. */
const maxAdviceLength = 600;

/**
 * Shortens a message that may quote a long error or value. A message ends with its advice, so this keeps the end as
 * well as the first `limit` characters.
 */
export function abridge(text: string, limit: number): string {
  if (text.length <= limit + maxAdviceLength) return text;
  const end = text.slice(-maxAdviceLength).replace(/^[\udc00-\udfff]/, '');
  return `${clip(text.slice(0, -end.length), limit)} …${end}`;
}

const maxMarkedLength = 59;

/** Formats a value as JSON, truncated to `limit` characters. A big integer is shown as its digits. */
export function formatValue(value: Value, limit = 200): string {
  // Clip only long strings at this point. A short string may encode an exact number (see `markNumber`), and
  // `unmarkNumbers` needs it intact.
  const text = typeof value === 'string' && value.length > maxMarkedLength ? clip(value, limit) : value;
  const json = JSON.stringify(text, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
  return clip(printable(typeof value === 'bigint' ? String(value) : unmarkNumbers(json)), limit);
}

/** Formats a key without quotes if it is a plain word, and otherwise as JSON. */
export const formatKey = (key: Value, limit = 60): string =>
  typeof key === 'string' && /^[\w.:/-]+$/.test(key) ? clip(key, limit) : formatValue(key, limit);

export const isTransaction = (operation: Operation): boolean => effectsOf(operation).target === 'transaction';

/** Formats an operation with its result: `read 41`, `write 42`, `cas 3→4`, `cas 3→4 found 7`, `insert 4 found 7`. */
export function formatOperation(operation: Operation, limit = 40): string {
  const watchCall = describeWatchCall(operation);
  if (watchCall !== undefined) return `${operation.f} ${clip(printable(watchCall), 2 * limit)}`;
  const value = (one: Value): string => formatValue(one, isTransaction(operation) ? undefined : limit);
  const label = phrase({ ...operation, f: clip(nameFunction(operation.f), limit) }, 'label', { value, key: formatKey });
  return isTransaction(operation) ? clip(label, limit) : label;
}

const acronyms: ReadonlySet<string> = new Set(['pram']);

/** Formats a model name as a title: `Linearizable`, `PRAM`. */
export const modelTitle = (model: string): string => (acronyms.has(model) ? model.toUpperCase() : capitalize(model));

/**
 * Formats a fault as `partition n1 | n2 n3`. A fault of the liveness phase, which lasts until that phase ends, is
 * labeled with its kind instead of a nemesis.
 */
export const faultName = ({
  nemesis,
  kind,
  targets,
  label = targets,
  nodes,
}: Pick<FaultReport, 'nemesis' | 'kind' | 'targets' | 'label' | 'nodes'>): string =>
  nemesis === 'liveness' ? `${kind} ${nodes.join(' ')}, in the liveness phase` : `${nemesis} ${label}`;

/** Returns the number of operations that succeeded. The history also records a rejected command as `ok`. */
export const countSuccesses = ({ ok, rejected = 0 }: Pick<Counts, 'ok' | 'rejected'>): number => ok - rejected;

/** A run's totals in the unit that suits its workload: operations, commands or races. */
interface CallSummary {
  readonly unit: 'operation' | 'command' | 'race';
  readonly total: number;
  readonly successes: number;
  readonly success: 'ok' | 'accepted' | 'checked';
  /** The number of calls by outcome, such as `14 ok`. */
  readonly outcomes: readonly string[];
  /** Whether the console prints the workload's statistics, such as the number of snapshots compared, even on a pass. */
  readonly needsFigures: boolean;
}

/**
 * Counts a run's calls and their outcomes. For the workload `commands`, it counts commands, but not requests for dumps.
 */
export function summarizeCalls({ counts, commandTally }: Pick<RunReport, 'counts' | 'commandTally'>): CallSummary {
  if (commandTally === undefined)
    return {
      unit: 'operation',
      total: counts.operations,
      successes: countSuccesses(counts),
      success: 'ok',
      outcomes: listOutcomes(counts),
      needsFigures: false,
    };
  const { races } = commandTally.counts;
  if (races !== undefined) {
    const outcomes = [`${formatCount(races.checked)} checked`, `${formatCount(races.discarded)} discarded`];
    const total = races.checked + races.discarded;
    return { unit: 'race', total, successes: races.checked, success: 'checked', outcomes, needsFigures: true };
  }
  const successes = Object.values(commandTally.counts.accepted).reduce((sum, count) => sum + count, 0);
  return {
    unit: 'command',
    total: commandTally.counts.commands,
    successes,
    success: 'accepted',
    outcomes: [`${formatCount(successes)} accepted`, ...describeRejected(counts)],
    needsFigures: true,
  };
}

/** Returns the size of a run, such as `447 operations`. */
export function countCalls(run: Pick<RunReport, 'counts' | 'commandTally'>): string {
  const { total, unit } = summarizeCalls(run);
  return pluralize(total, unit);
}

/** Returns `57 rejected`, or nothing if no command was rejected. */
export const describeRejected = ({ rejected }: Pick<Counts, 'rejected'>): readonly string[] =>
  rejected === undefined ? [] : [`${formatCount(rejected)} rejected`];

/** Lists the number of operations by outcome: `14 ok`, `57 rejected`, `0 fail` and `0 info`. */
export const listOutcomes = (counts: Pick<Counts, 'ok' | 'rejected' | 'fail' | 'info'>): readonly string[] => [
  `${formatCount(countSuccesses(counts))} ok`,
  ...describeRejected(counts),
  `${formatCount(counts.fail)} fail`,
  `${formatCount(counts.info)} info`,
];

/** Counts names in order of first appearance: `partition once, kill 3 times`. */
export function tally(names: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts]
    .map(([name, times]) => `${name} ${times === 1 ? 'once' : `${formatCount(times)} times`}`)
    .join(', ');
}

/**
 * Describes the run's Delta-atomicity in a sentence. In a finite history, a lost write also looks like a late one, so
 * the figure is omitted if the run has `losses`.
 */
export function describeDelta(delta: DeltaReport, losses?: Losses): string {
  if (delta.kind === 'none')
    return 'Stale reads are not the only problem: the history is not linearizable even if reads may be arbitrarily stale (no Delta-atomicity).';
  if (delta.kind === 'unknown')
    return `Delta-atomicity is unknown: the check timed out after ${formatDuration(delta.seconds * 1e9)}.`;
  if (delta.nanoseconds === 0) return 'Delta-atomicity is 0: the history is linearizable.';
  if (losses !== undefined) return 'Acknowledged writes were lost, so no bound on staleness describes this run.';
  return `The history is linearizable if reads may be ${formatDuration(delta.nanoseconds)} stale (Delta-atomicity).`;
}

/** States whether a model is claimed, and whether the claim comes from the system or from `--claim`. */
export function claimStatus({ claimed, judged }: ModelReport, { plan }: Pick<RunReport, 'plan'>): string {
  if (plan.claim !== undefined) return claimed ? 'required by --claim' : 'not required';
  return claimed ? (judged ? 'claimed' : 'claimed but not enforced') : 'not claimed';
}

/** Returns a sentence that lists the default options overridden by the planted bug. Empty if there are none. */
export const describeBugDefaults = ({
  bug,
  bugDefaults = [],
}: Pick<RunPlanSummary, 'bug' | 'bugDefaults'>): readonly string[] =>
  bugDefaults.length === 0 ? [] : [`The bug ${bug} changes the defaults to ${bugDefaults.join(' ')}.`];

/** Formats the fraction of calls that succeeded. A fraction below 1 is never rounded up to `100%`. */
export const formatAvailability = (fraction: number): string => formatPercentFloor(fraction, fraction === 1 ? 0 : 1);

/** Describes the fraction that `--availability` requires. */
export const formatRequirement = (fraction: number): string => `${Number((100 * fraction).toPrecision(12))}% required`;

/** Lists the settings that a pass depends on, such as `w=majority, readConcern=local`. */
export const describeSettings = ({ settings }: RunReport): string | undefined =>
  settings &&
  Object.entries(settings)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');

/**
 * Returns a phrase such as `3 leader changes`. Returns an empty string if the system reports no leader, or if the run
 * had neither faults nor leader changes.
 */
export const describeLeaderChanges = ({ leaderChanges, faults }: RunReport): string =>
  leaderChanges === null || leaderChanges + faults.length === 0 ? '' : pluralize(leaderChanges, 'leader change');

/** Returns the words that follow the name of the node in a label. */
export const describeCrash = ({ assertion }: { readonly assertion?: string }): string =>
  assertion === undefined ? 'crashed' : 'failed an assertion';

/** Counts the program's own assertions that the run has reached, and those that it should have. Undefined if it has none. */
export function describeProperties({ properties }: Pick<RunReport, 'properties'>): string | undefined {
  if (properties === undefined) return undefined;
  const reached = properties.filter(({ seeds }) => seeds > 0).length;
  return `${formatCount(reached)} reached, ${formatCount(listUnreached(properties).length)} unreached`;
}
