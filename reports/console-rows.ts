/** The rows and the formatting that the short summary of a run shares with that of `--verbose`. */
import { printable } from 'knossos-ts';
import type { EvidenceStep } from '../src/core/command-evidence.ts';
import { formatDuration, formatTime } from '../src/core/time-format.ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import { describeCaveat } from '../src/report/caveats.ts';
import { qualifyHolding } from '../src/report/checks.ts';
import type { Incident } from '../src/report/incident.ts';
import { modelNoun } from '../src/report/labels.ts';
import type { ModelReport, RunReport } from '../src/report/run-report.ts';
import { describeChoice, describeShrinking, findCommandEvidence, listCommands } from './command-evidence.ts';
import { formatRaceLines } from './race-text.ts';
import { groupName } from './groups.ts';
import { endedBefore, findDivergence, getIncidentFaults, incidentTime, isNeeded } from './incidents.ts';
import { formatRequest, requestCaveat } from './request-lines.ts';
import { describeOtherIncidents, describeOtherKind, describeOutages, maxOutageText } from './run-totals.ts';
import { abridge, clip, tally, faultName, claimStatus } from './wording.ts';

export type Tone = 'good' | 'bad' | 'open' | 'quiet' | 'strong';
export type Paint = (tone: Tone, text: string) => string;

/** The number of characters at which an incident is cut. A stall needs room for the log lines that it quotes. */
export const maxIncidentText = 900;

const maxCommandLines = 20;

/** The limits of the abridged list of commands, which the console prints if a run has too many steps to list. */
const brief = { commands: 4, length: 160, answer: 80, raceLine: 240 } as const;

/**
 * Lists all steps of a short script. For a longer run, it lists the likely culprits and the last commands before the
 * failure.
 */
export function commandLines(run: RunReport): readonly string[] {
  const lines = run.commandSteps?.lines;
  const evidence = findCommandEvidence(run.incidents[0], run);
  const race = run.incidents.length === 0 ? run.commandEvidence?.refusal : evidence?.race;
  if (race !== undefined) return formatRaceLines(race).map((line) => sanitize(line, brief.raceLine));
  if (evidence === undefined || (lines !== undefined && lines.length <= maxCommandLines))
    return listFirst(lines ?? [], maxCommandLines, (line) => sanitize(line), run);
  const commands = listCommands(evidence);
  const suspects = commands.filter(({ suspicion }) => suspicion !== undefined);
  const kept = new Set<EvidenceStep>([...new Set([...suspects, ...commands.toReversed()])].slice(0, brief.commands));
  const steps = evidence.steps.filter((step) => step.type === 'fault' || step.type === 'healing' || kept.has(step));
  const shown = { ...evidence, steps };
  return [
    sanitize(`${describeChoice(shown)}:`),
    ...steps.flatMap(formatStep),
    ...optionalLine(describeShrinking(evidence, run)),
  ];
}

const scriptOutcomes = {
  shown: 'showed the bug',
  'not-shown': 'did not show the bug',
  undecided: 'could not tell whether the bug shows',
};

/** Says whether the shell script in bug-report.md reproduced the bug, if harness has run it. */
export const scriptLines = ({ commandSteps }: RunReport): readonly string[] =>
  commandSteps?.scriptOutcome === undefined
    ? []
    : [`The shell script in bug-report.md ${scriptOutcomes[commandSteps.scriptOutcome]}.`];

function formatStep(step: EvidenceStep): readonly string[] {
  if (step.type !== 'command') return step.type === 'dump' ? [] : [sanitize(`(${step.label})`)];
  const { node, text, outcome, answer = '', suspicion } = step;
  const remarks = [
    ...{ accepted: [], rejected: [`rejected: ${sanitize(answer, brief.answer)}`], unanswered: ['no reply'] }[outcome],
    ...(suspicion === undefined ? [] : ['suspect']),
  ];
  const prompt = node === undefined ? '' : `${sanitize(node)}> `;
  return [`${prompt}${sanitize(text, brief.length)}${remarks.length === 0 ? '' : ` (${remarks.join('; ')})`}`];
}

/** Returns the row with the calls and messages around a message fault or a repeated call, if the run has one. */
export const requestRows = ({ requestTrace }: RunReport): readonly Row[] =>
  requestTrace === undefined ? [] : [['request', [requestCaveat, ...formatRequest(requestTrace, 2)]]];

/** Describes the node with the clearest evidence, if one of its threads is blocked. */
export function stackLines({ stacks: [first] = [] }: RunReport): readonly string[] {
  if (first?.isBlocked !== true) return [];
  return first.summary.map((line, index) => sanitize(index === 0 ? `${first.node}: ${line} See ${first.path}.` : line));
}

export const figureLines = (run: RunReport): readonly string[] =>
  (run.workloadFigures?.lines ?? []).map((line) => sanitizeMessage(line));

export const caveatLines = ({ caveats = [] }: RunReport): readonly string[] =>
  caveats.map((one) => sanitizeMessage(describeCaveat(one)));

export type Row = readonly [name: string, lines: readonly string[]];

export const sanitize = (text: string, limit = 400): string => clip(printable(text), limit);

/** Like `sanitize`, for a message that may end with advice. */
export const sanitizeMessage = (text: string, limit = 400): string => abridge(printable(text), limit);

/** Formats the first `limit` items, one per line, and adds a line that counts the rest. */
export function listFirst<T>(
  items: readonly T[],
  limit: number,
  format: (item: T) => string,
  { files }: Pick<RunReport, 'files'>,
): string[] {
  const lines = items.slice(0, limit).map(format);
  const where = files.length === 0 ? '' : ', see index.html';
  if (items.length > limit) lines.push(`and ${formatCount(items.length - limit)} more${where}`);
  return lines;
}

/**
 * Shortens a message that quotes a node's log. Keeps only the first line of the message and the last line of the log.
 */
export function condense(text: string): string {
  const [first = '', ...quoted] = text.split('\n').map((line) => line.trim());
  const last = quoted.findLast((line) => line !== '' && !line.startsWith('---'));
  return last === undefined ? first : `${first}: ${last}`;
}

export function modelLine(report: ModelReport, run: RunReport, width: number, paint: Paint): string {
  const { model, claimed, judged, valid, summary } = report;
  const [tone, mark, word] = (
    valid === true
      ? ['good', '✓', 'holds']
      : valid === 'unknown'
        ? ['open', '?', 'unknown']
        : [claimed && judged ? 'bad' : 'quiet', '✗', claimed ? 'violated' : 'does not hold']
  ) as readonly [Tone, string, string];
  return `${paint(tone, mark)} ${sanitize(model, 24).padEnd(width)}  ${paint(tone, word)} (${claimStatus(report, run)}): ${sanitizeMessage(summary)}${valid === true ? qualifyHolding(run.checks) : ''}`;
}

export const outageLines = (run: RunReport): readonly string[] => optionalLine(describeOutages(run), maxOutageText);

export const optionalLine = (text: string | undefined, limit = 600): readonly string[] =>
  text === undefined ? [] : [sanitizeMessage(text, limit)];

/** Describes replicas that ended with wrong values. Returns no lines if there are none. */
export function replicaLines(run: RunReport): readonly string[] {
  const { convergence } = run;
  if (convergence === undefined) return [];
  const { valid, agreed, keys } = convergence;
  return [
    ...(valid === false ? [`the nodes agree on ${formatCount(agreed)} of ${pluralize(keys, 'key')}`] : []),
    ...optionalLine(findDivergence(run, run.incidents[0])?.sentence),
  ];
}

/** Lists the three most frequent operation errors. Rarer errors seldom explain a failure. */
export const errorLines = (run: RunReport): readonly string[] =>
  listFirst(
    run.operationErrors,
    3,
    ({ type, text, count: times }) =>
      `${formatCount(times)} ${type}: ${sanitizeMessage(text.split('\n', 1)[0] ?? '', 160)}`,
    run,
  );

function adminLines(calls: RunReport['faults']): readonly string[] {
  if (calls.length === 0) return [];
  const names = calls.flatMap(({ proof, variant }) => (proof.held ? [variant] : []));
  const sum = `${formatCount(names.length)} of ${pluralize(calls.length, 'admin call')} succeeded`;
  return [names.length === 0 ? sum : `${sum}: ${sanitize(tally(names))}`];
}

/** Whether a node did not serve at the end. Calling its fault healed would seem to contradict that. */
const hasDeadNode = ({ reasonData = [] }: RunReport): boolean =>
  reasonData.some(({ kind }) => kind === 'unserving-nodes');

export function faultLines(run: RunReport, paint: Paint): readonly string[] {
  // Admin calls have their own line, because some of them are expected to fail.
  const faults = run.faults.filter(({ kind }) => kind !== 'admin');
  const calls = adminLines(run.faults.filter(({ kind }) => kind === 'admin'));
  if (faults.length === 0) return calls.length === 0 ? ['none'] : calls;
  const confirmed = faults.filter(({ proof }) => proof.held).length;
  const healed = faults.filter((fault) => fault.healed.held).length;
  const status =
    confirmed === faults.length && healed === faults.length
      ? `${faults.length === 1 ? '' : 'all '}confirmed and ${hasDeadNode(run) ? 'ended' : 'healed'}`
      : `${formatCount(confirmed)} confirmed, ${formatCount(healed)} healed`;
  // A node is killed before it is corrupted, which would otherwise count as two disk faults.
  const names = faults.map(({ nemesis, variant, kind }) => (variant === 'corrupt' && kind === 'kill' ? kind : nemesis));
  const sum = `${formatCount(faults.length)} injected, ${status}: ${sanitize(tally(names))}`;
  const unconfirmed = faults.filter(({ proof }) => !proof.held);
  return [
    sum,
    ...calls,
    ...listFirst(
      faults.filter(({ kind, proof }) => kind === 'corrupt' && proof.held),
      3,
      ({ proof }) => sanitize(proof.text),
      run,
    ),
    ...listFirst(
      unconfirmed,
      2,
      ({ nemesis, targets, label = targets, proof }) =>
        `${paint('open', '?')} ${sanitize(nemesis)} ${sanitize(label)}: ${sanitizeMessage(proof.text)}`,
      run,
    ),
  ];
}

export const warningLines = (run: RunReport, paint: Paint): readonly string[] =>
  listFirst(
    run.warnings ?? [],
    3,
    ({ at, text }) => `${paint('open', '!')} at ${formatTime(at)}: ${sanitizeMessage(text)}`,
    run,
  );

export const nameOutput = ({ findings: [first] }: RunReport): string =>
  first?.kind === 'assertion' ? 'details' : 'output';

const maxOutputLines = 20;

/** Returns the output that the first finding quotes: the offending line of a program, the end of a node's log, or
 * the details of an assertion. */
export function outputLines({ findings: [first] }: RunReport): readonly string[] {
  if (first === undefined || !['protocol', 'exit', 'no-restart', 'assertion'].includes(first.kind)) return [];
  const quoted = first.text
    .split('\n')
    .slice(1)
    .filter((line) => line.trim() !== '');
  return quoted.slice(-maxOutputLines).map((line) => sanitize(line));
}

/** Describes the first incident, and counts the other affected keys and incidents. */
export function incidentLines(run: RunReport): readonly string[] {
  const [first] = run.incidents;
  if (first === undefined) return listFirst(run.findings[0]?.details ?? [], 6, (line) => sanitize(line), { files: [] });
  const { sentence, keyCount, models, count, evidence } = first;
  const weakest = run.models.find(({ model, valid }) => model === models[0] && valid === false)?.impliedBy;
  return [
    sanitizeMessage(sentence, maxIncidentText),
    locateIncident(first, run),
    ...(count === undefined ? [] : [`the same error occurred ${pluralize(count, 'time')}`]),
    ...(weakest === undefined ? [] : [`this also violates a weaker model: ${sanitize(modelNoun(weakest))}`]),
    // A cycle spans several keys but is a single violation, so its keys are not counted.
    ...(keyCount > 1 && evidence.kind !== 'cycle' ? [`also affects ${pluralize(keyCount - 1, 'other key')}`] : []),
    ...optionalLine(describeOtherKind(run)).map((line) => `also: ${line}`),
    ...optionalLine(describeOtherIncidents(run)),
  ];
}

/**
 * Returns a line such as `at 18.94 s on n1, during partition n1 | n2 n3, after kill n2 (ended 494 ms earlier)`. Faults
 * that are known to have caused the failure are omitted, because a separate line names them.
 */
function locateIncident(incident: Incident, run: RunReport): string {
  const { nodes, window, group } = incident;
  const at = incidentTime(incident);
  const when = at < window.to ? `stalled since ${formatTime(at)}` : `at ${formatTime(at)}`;
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, 9).join(' ')}`;
  const faults = getIncidentFaults(incident, run).filter((fault) => !isNeeded(incident, fault));
  const active = faults.flatMap((fault) =>
    endedBefore(incident, fault) === null ? `, during ${faultName(fault)}` : [],
  );
  const ended = faults.flatMap((fault) => {
    const gap = endedBefore(incident, fault);
    return gap === null ? [] : `, after ${faultName(fault)} (ended ${formatDuration(gap)} earlier)`;
  });
  // Remove duplicates, because overlapping faults may have the same name.
  const distinct = [...new Set([...active, ...ended])].slice(0, 2);
  return sanitize([when, where, group === undefined ? '' : ` in ${groupName(group)}`, ...distinct].join(''));
}
