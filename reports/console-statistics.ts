/** The rows of `--verbose`, which add all statistics of a run to its summary. */
import { traitsOf } from '../src/core/environment-traits.ts';
import { formatDuration, formatElapsed, formatTime } from '../src/core/time-format.ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import { nameFunction } from '../src/core/store-commands.ts';
import { computeFigures } from '../src/report/figures.ts';
import type { Incident } from '../src/report/incident.ts';
import { coverageLabel, describeTiming } from '../src/report/labels.ts';
import type { FaultReport, RunReport } from '../src/report/run-report.ts';
import { alignColumns } from './align-columns.ts';
import { describeClockError, formatOffsets } from './clock-error.ts';
import { describeExtent, findCause } from './failure-summary.ts';
import { listMeasured } from './rows/fault-figures.ts';
import { impactCell, impactColumns, listFaultRows } from './fault-impact.ts';
import { describeGroup, groupName, lostWriteLines } from './groups.ts';
import { getMessageNotes } from './message-notes.ts';
import { notableModels } from './notable-models.ts';
import { describeTotalLoss } from './run-totals.ts';
import { shrinkageLines, shrinkageRow } from './shrinkage.ts';
import {
  countSuccesses,
  describeBugDefaults,
  describeDelta,
  describeProperties,
  describeSettings,
  formatAvailability,
  formatRequirement,
  faultName,
  formatVersion,
  listOutcomes,
} from './wording.ts';
import {
  type Paint,
  commandLines,
  requestRows,
  stackLines,
  figureLines,
  caveatLines,
  type Row,
  sanitize,
  sanitizeMessage,
  listFirst,
  condense,
  modelLine,
  outageLines,
  optionalLine,
  replicaLines,
  errorLines,
  faultLines,
  warningLines,
  nameOutput,
  outputLines,
  incidentLines,
} from './console-rows.ts';

export function detailRows(run: RunReport, paint: Paint): readonly Row[] {
  const [first] = run.incidents;
  const cause = first && findCause(first, run);
  return [
    ['tested', versionLines(run)],
    ...(run.shrunk === undefined ? [] : [[shrinkageRow(run.shrunk)[0], shrinkageLines(run.shrunk)] as const]),
    ['options', describeBugDefaults(run.plan).map((line) => sanitize(line))],
    ['settings', optionalLine(describeSettings(run))],
    ['models', modelLines(run, paint)],
    ['staleness', stalenessLines(run)],
    ['replicas', replicaLines(run)],
    ['ring', optionalLine(run.brokenRing?.summary)],
    ['figures', figureLines(run)],
    ['assertions', optionalLine(describeProperties(run))],
    ['commands', commandLines(run)],
    ['operations', operationLines(run)],
    ['errors', errorLines(run)],
    ['available', availabilityLines(run)],
    ['messages', [...messageLines(run), ...getMessageNotes(run)]],
    ['counters', (run.figures ?? []).map((figure) => sanitize(figure))],
    ['Byzantine', byzantineLines(run)],
    ['served', servedLines(run)],
    ['faults', faultLines(run, paint)],
    ['by fault', impactLines(run)],
    ['groups', groupLines(run)],
    ['upgrade', upgradeLines(run)],
    ['warnings', [...caveatLines(run), ...warningLines(run, paint)]],
    ['coverage', coverageLines(run, paint)],
    [run.outcome.exitCode === 1 ? 'incident' : 'example', incidentLines(run)],
    ['extent', optionalLine(first && describeExtent(first, run))],
    ['lost', [...optionalLine(describeTotalLoss(run)), ...lostWriteLines(findLoss(run) ?? {}, 2).slice(1)]],
    ['outage', outageLines(run)],
    ['clocks', clockLines(run)],
    [nameOutput(run), outputLines(run)],
    ['stacks', stackLines(run)],
    ...requestRows(run),
    ['key step', cause?.label === 'key step' ? optionalLine(cause.text) : []],
    ['cause', optionalLine(first?.cause)],
    ['hint', hintLines(run)],
  ];
}

function versionLines({ plan: { system }, versions: { store: version } }: RunReport): readonly string[] {
  if (version === undefined) return [];
  const hint = version === null ? ': add a `version` function to its definition to report it' : '';
  return [`${formatVersion({ system, version })}${hint}`];
}

function modelLines(run: RunReport, paint: Paint): readonly string[] {
  const { shown, rest } = notableModels(run);
  const width = Math.max(...shown.map(({ model }) => sanitize(model, 24).length));
  return [
    ...shown.map((model) => modelLine(model, run, width, paint)),
    ...(rest === '' ? [] : [paint('quiet', sanitize(rest))]),
  ];
}

/** Describes the stale reads. Returns no lines if there were none. */
function stalenessLines({ staleness, losses }: RunReport): readonly string[] {
  if (staleness === undefined || staleness.stale === 0) return [];
  const { reads, stale, writes, age, delta } = staleness;
  // Omit an age of 0 if the read missed writes. The age is only a lower bound, and is 0 for a read that starts at the
  // instant at which a newer write is acknowledged.
  const lag = (at: 'p50' | 'p99' | 'max'): string =>
    `${pluralize(writes[at], 'write')}${writes[at] > 0 && age[at] === 0 ? '' : ` and ${formatDuration(age[at])}`}`;
  return [
    `${formatCount(stale)} of ${pluralize(reads, 'read')} ${stale === 1 ? 'was' : 'were'} stale, by up to ${lag('max')}`,
    ...(writes.p99 === 0 && age.p99 === 0 ? [] : [`lag of all reads: p50 ${lag('p50')}, p99 ${lag('p99')}`]),
    describeDelta(delta, losses),
  ];
}

function operationLines({ plan, counts, functions, durations, timing, leaderChanges }: RunReport): readonly string[] {
  const split = listOutcomes(counts).join(', ');
  const each = functions
    .map(
      (one) =>
        `${sanitize(nameFunction(one.f))} ${formatCount(countSuccesses(one))} of ${formatCount(one.operations)} ok`,
    )
    .join(', ');
  const leaders = leaderChanges === null ? '' : `; ${pluralize(leaderChanges, 'leader change')}`;
  const took = `ran for ${formatDuration(durations.run * 1e9)}${traitsOf(plan.environment).hasVirtualTime ? ' of virtual time' : ''}, checked in ${formatDuration(durations.check * 1e9)}${leaders}`;
  return [
    `${formatCount(counts.operations)} total: ${split}`,
    ...(each === '' ? [] : [each]),
    took,
    ...(timing === undefined ? [] : [`store timing: ${describeTiming(timing)}`]),
  ];
}

function availabilityLines({ availability }: RunReport): readonly string[] {
  if (availability === undefined) return [];
  const { okFraction, required } = availability;
  return [
    `${formatAvailability(okFraction)} of all calls in the run succeeded${required === null ? '' : `; ${formatRequirement(required)}`}`,
  ];
}

const servedLines = (run: RunReport): readonly string[] =>
  listMeasured(computeFigures(run)).map(
    ({ name, value, details, meaning }) =>
      `${name} ${value}${details.length === 0 ? '' : ` (${details.join(', ')})`}: ${meaning}`,
  );

function messageLines({ messages }: RunReport): readonly string[] {
  if (messages === undefined) return [];
  const { all, servers, clients, perOperation } = messages;
  return [
    `${formatCount(all)} sent: ${formatCount(servers)} between servers, ${formatCount(clients)} with clients`,
    ...(perOperation === null
      ? []
      : [`per operation: ${perOperation.servers.toFixed(2)} between servers, ${perOperation.all.toFixed(2)} in all`]),
  ];
}

const maxImpactRows = 30;

/** Returns the table of what happened during and after each fault of a store. */
function impactLines(run: RunReport): readonly string[] {
  const faults = listFaultRows(run);
  const { versions } = run;
  const columns = impactColumns(faults);
  if (versions.store === undefined || columns.length === 0) return [];
  const cellsOf = (fault: FaultReport): readonly string[] => [
    sanitize(faultName(fault), 44),
    formatElapsed(fault.begunAt),
    fault.endedAt === null ? 'rest' : formatElapsed(fault.endedAt - fault.begunAt),
    ...columns.map((column) => sanitize(impactCell(column, fault), 48)),
  ];
  const header = ['during and after', 'from', 'for', ...columns.map(({ title }) => title.toLowerCase())];
  const [title = '', ...lines] = alignColumns([header, ...faults.slice(0, maxImpactRows).map(cellsOf)]);
  return [title, ...listFirst(faults, maxImpactRows, (fault) => lines[faults.indexOf(fault)] ?? '', run)];
}

const groupLines = (run: RunReport): readonly string[] =>
  listFirst(
    run.groups ?? [],
    6,
    (group) => sanitize(`${groupName(group.name)} (${group.nodes.join(' ')}): ${describeGroup(group)}`),
    run,
  );

/** Lists each version with its nodes, and the time of each upgrade. */
const upgradeLines = ({ nodeVersions = [] }: RunReport): readonly string[] =>
  [...new Set(nodeVersions.map(({ version }) => version))].map((version) => {
    const own = nodeVersions.filter((one) => one.version === version);
    const nodes = own.map(({ node, since }) => (since === 0 ? node : `${node} from ${formatTime(since)}`));
    return sanitize(`${version}: ${nodes.toSorted().join(', ')}`);
  });

/** Returns the first incident with lost writes. */
const findLoss = (run: RunReport): Incident | undefined =>
  run.incidents.find(({ lostWrites }) => lostWrites !== undefined);

function coverageLines(run: RunReport, paint: Paint): readonly string[] {
  const { coverage } = run;
  const unmet = coverage.filter(({ met }) => !met);
  if (unmet.length === 0) return [];
  const lines = listFirst(
    unmet,
    4,
    ({ name, text }) => `${paint('open', '?')} ${sanitize(coverageLabel(name))}: ${sanitizeMessage(condense(text))}`,
    run,
  );
  return [`${unmet.length} of ${pluralize(coverage.length, 'requirement')} not met`, ...lines];
}

const byzantineLines = ({ byzantine, plan }: RunReport): readonly string[] =>
  optionalLine(byzantine && `${byzantine.join(' ')} (${byzantine.length} of ${pluralize(plan.nodes.length, 'node')})`);

function clockLines(run: RunReport): readonly string[] {
  const offsets = run.incidents[0]?.clockOffsets;
  return [
    ...optionalLine(offsets && `during the anomaly: ${formatOffsets(offsets)}`),
    ...optionalLine(run.clockError && describeClockError(run.clockError)),
  ];
}

function hintLines(run: RunReport): readonly string[] {
  const hint = run.incidents[0]?.likelyCause;
  return hint === undefined ? [] : [sanitizeMessage(hint, 600), '(this run did not verify the hint)'];
}
