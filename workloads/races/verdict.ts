/**
 * Computes the verdict of the workload `races`. A violation of the rules of the workload `commands`, such as diverged
 * replicas, takes precedence over a failed race.
 */
import type { Operation } from 'knossos-ts';
import {
  type CommandTally,
  type RaceCounts,
  type Unexplained,
  describeCommandCounts,
  discardAdvice,
  findUnjudgedKinds,
} from '../../src/core/command-tally.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { listInterleavings } from '../../src/core/races/orders.ts';
import { type Race, type RaceFailure, type RaceSyntax, confirmation, isRaceCommand } from '../../src/core/race.ts';
import { formatRace, listLeafKinds } from '../../src/core/races/race-syntax.ts';
import { type CommandSupport, runCommand } from '../../src/core/store-commands.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PropertyResult, RunContext } from '../../src/generators/workload.ts';
import { shorten } from '../commands/breach-text.ts';
import { judgeCommands } from '../commands/verdict.ts';
import { collectRaceEvidence } from './evidence.ts';
import {
  type FaultyRace,
  describeLingering,
  describeRecurrence,
  judgeFaultyRaces,
  listFaultsDuring,
} from './faulty-races.ts';
import { type Judged, judgeCalls, listExaminations } from './judged-calls.ts';
import { countKinds, countRaces } from './race-counts.ts';
import { findRefusal } from './refusals.ts';

/**
 * The minimum numbers of races that a run needs to pass. With fewer, it is inconclusive.
 *
 * - `overlapped`: races whose commands really overlapped in time.
 * - `orderMattered`: races whose result depended on the order of the commands.
 */
const minRaces = { overlapped: 20, orderMattered: 5 };

export function judgeRaces(support: CommandSupport, operations: readonly Operation[], run: RunContext): PropertyResult {
  // Remove the hooks `script` and `notation`. They write parts of a bug report, and handle only single commands, not races.
  const syntax = { ...support.syntax };
  delete syntax.script;
  delete syntax.notation;
  const base = judgeCommands({ ...support, syntax }, operations, run, { needsComparisons: false });
  const races = support.races?.syntax;
  if (races === undefined) return base;
  const calls = operations.filter(({ f, input }) => f === runCommand && isRaceCommand(input));
  const judged = judgeCalls(calls, run);
  const faulty = judgeFaultyRaces(judged, run);
  const counts = {
    ...(base.tally as CommandTally).counts,
    races: countRaces(judged, faulty.races),
    raceKinds: countKinds(races, judged),
  };
  const tally = { ...(base.tally as CommandTally), counts };
  const discarded = describeDiscarded(races, judged);
  const figures = {
    values: counts,
    lines: [
      ...describeCommandCounts(counts),
      ...describeModel(judged),
      ...discarded,
      ...describeLateData(judged),
      ...describeLingering(faulty.lingering),
      ...describeQuietFaults(judged, run),
    ],
  };
  if (base.valid === false) return { ...base, tally, figures };
  const failed = judged.find(({ stage, isConfirmed }) => stage === 'confirm' && isConfirmed);
  if (failed !== undefined) return { ...describeFailure(races, failed, run, { ...tally, isRace: true }), figures };
  const torn = faulty.races.find(({ ruling }) => ruling === 'confirmed');
  if (torn !== undefined)
    return { ...describeFailure(races, torn.hits.at(-1)!, run, { ...tally, needsTiming: true }, torn), figures };
  const examinations = listExaminations(judged);
  const refusal = findRefusal(races, examinations);
  const observed = [
    ...(refusal?.races.map((race) => toRefused(races, race, refusal.reason)) ?? []),
    ...examinations.flatMap((one) => findUnconfirmed(races, one) ?? []),
    ...faulty.races.filter(({ ruling }) => ruling === 'unconfirmed').map((rare) => toRareFault(races, rare)),
  ];
  const unexplained = [...((base.tally as CommandTally).unexplained ?? []), ...observed.map((one) => one.unexplained)];
  const doubt =
    (base.valid === true ? undefined : base.summary) ??
    findUnfinished(calls.at(-1)) ??
    findManyDiscards(counts.races, discarded);
  const shortage = run.isScript
    ? findFewRepetitions(judged.at(-1))
    : (findUnjudgedKinds(counts, discarded) ??
      findShortage(counts.races, describeLateData(judged)) ??
      findUnusedFaults(counts.races, calls));
  const lack = shortage ?? (judged.length === 0 ? 'no race was judged' : undefined);
  const gap = describeObserved(observed) ?? doubt ?? lack;
  return {
    ...base,
    valid: gap === undefined ? true : 'unknown',
    summary: gap ?? `no anomaly in ${pluralize(counts.races.checked, 'race')}`,
    figures,
    tally: {
      ...tally,
      ...(doubt === undefined && lack !== undefined && { isShort: true }),
      ...(unexplained.length > 0 && { unexplained }),
    },
    ...(refusal && { evidence: { ...base.evidence, refusal: refusal.evidence } }),
  };
}

/** Something that a race has shown, and that may be a failure. `reason` says why the run is inconclusive. */
interface Observed {
  readonly reason: string;
  /** Names the observation in a list. */
  readonly name: string;
  readonly unexplained: Unexplained;
}

function describeObserved([first, ...others]: readonly Observed[]): string | undefined {
  const names = new Set(others.map(({ name }) => name).filter((name) => name !== first?.name));
  return first && `${first.reason}${names.size === 0 ? '' : `. Also unexplained: ${[...names].join('; ')}`}`;
}

/** Names a race by the kinds of its commands, as in `deposit | get+transfer`. */
const nameSessions = (syntax: RaceSyntax, { sessions }: Race): string =>
  sessions
    .map((commands) => listLeafKinds(syntax, commands).join('+'))
    .toSorted()
    .join(' | ');

function nameAnomaly(syntax: RaceSyntax, { race, stage, unexplained }: Judged): string {
  const outsideFault = unexplained[0]?.problem === undefined ? 'no serial order' : 'invalid data';
  return `${stage === 'fault' ? 'no serial order during a fault' : outsideFault} (${nameSessions(syntax, race)})`;
}

const toObserved = (syntax: RaceSyntax, suspect: Judged, rest: string): Observed => ({
  reason: `no serial order explains a result of “${shorten(formatRace(syntax, suspect.race))}”${rest}`,
  name: nameAnomaly(syntax, suspect),
  // A race that never recurred could not be shrunk, so most of its commands are bystanders, and do not identify the bug.
  unexplained: { kind: 'race', ...(suspect.stage !== 'search' && { anomaly: nameAnomaly(syntax, suspect) }) },
});

function toRefused(syntax: RaceSyntax, race: Race, reason: string): Observed {
  const sessions = nameSessions(syntax, race);
  return { reason, name: `a refusal or an error (${sessions})`, unexplained: { kind: 'race-refusal', sessions } };
}

const standards = {
  linearizable: 'The serial orders had to respect real time.',
  serializable: "The serial orders had to respect each session's own order, but not real time.",
  'snapshot-isolation': 'Results that snapshot isolation allows, such as a write skew, were accepted.',
  constraints: 'The claimed isolation promises no serial order, so only constraints, indexes and errors were checked.',
};

const describeModel = ([first]: readonly Judged[]): readonly string[] =>
  first === undefined ? [] : [standards[first.record.model]];

function describeDiscarded(syntax: RaceSyntax, judged: readonly Judged[]): readonly string[] {
  const first = judged.find(({ stage, record }) => stage !== 'shrink' && record.variation !== undefined);
  if (first === undefined) return [];
  return [
    `The first discarded race was “${shorten(formatRace(syntax, first.race))}”. In its serial runs, ${first.record.variation}.`,
  ];
}

function describeLateData(judged: readonly Judged[]): readonly string[] {
  const lateMs = judged.findLast(({ record }) => record.lateMs !== undefined)?.record.lateMs;
  return lateMs === undefined
    ? []
    : [
        `The data still changed ${formatElapsed(1e6 * lateMs)} after the replies, so the later races waited longer for it.`,
      ];
}

/**
 * Returns why the run is inconclusive if a race had a result that no serial order explains, but repeating the race has
 * neither confirmed the anomaly nor shown the commands to be nondeterministic. `calls` examine that one race.
 */
function findUnconfirmed(syntax: RaceSyntax, calls: readonly Judged[]): Observed | undefined {
  const suspect = calls.findLast(({ hits }) => hits > 0);
  const last = calls.at(-1)!;
  if (suspect === undefined || (last.stage === 'confirm' && last.record.variation !== undefined)) return undefined;
  if (last.stage !== 'confirm') return toObserved(syntax, suspect, ', but the run ended before that was confirmed');
  const why = last.record.isCutShort === true ? 'before the time was up' : 'so it may be chance';
  const rate = last.hits === 0 ? 'did not recur in' : `recurred in only ${formatCount(last.hits)} of`;
  const advice = 'If the store works in the background, raise --set settle';
  return toObserved(syntax, suspect, `, but it ${rate} ${pluralize(last.record.runs, 'run')}, ${why}. ${advice}`);
}

function toRareFault(syntax: RaceSyntax, rare: FaultyRace): Observed {
  const why = rare.hits.length < confirmation.faults ? 'that is too few' : 'too few serial runs have followed';
  return toObserved(syntax, rare.hits[0]!, ` during ${describeRecurrence(rare)}, but ${why} to rule out chance`);
}

function findUnfinished(last: Operation | undefined): string | undefined {
  if (last === undefined || last.type === 'ok') return undefined;
  if (last.type === 'fail') return 'no node accepted the reset';
  return last.completedAt === Infinity
    ? 'the run ended during a race'
    : `reset, dump or a command failed or got no reply during a race, which ends the run. The run's errors have the cause. If the store rejected the call, throw Refused from that call`;
}

/** Returns why a replayed race does not show a fix, if the store was too slow to repeat it often enough. */
const findFewRepetitions = (last: Judged | undefined): string | undefined =>
  last?.stage === 'confirm' && last.record.runs < last.runs
    ? `the race ran only ${formatCount(last.record.runs)} of ${pluralize(last.runs, 'time')} before the time was up`
    : undefined;

const findUnusedFaults = ({ faults }: RaceCounts, calls: readonly Operation[]): string | undefined =>
  faults === 0 && calls.some(({ input }) => isRaceCommand(input) && input.stage === 'fault')
    ? 'no race could be judged during a fault. Raise --set rounds, and check that the store must survive these faults'
    : undefined;

const describeQuietFaults = (judged: readonly Judged[], { nodes }: RunContext): readonly string[] =>
  nodes.length > 1 && judged.some(({ record }) => record.survivesFailovers === false)
    ? ['The faults came only between races, because the store has several nodes and does not claim linearizable.']
    : [];

/**
 * Returns why the run is inconclusive if most races could not be judged, for example because their replies contain
 * timestamps. `example` holds at most one sentence, which describes one of those races.
 */
const findManyDiscards = ({ checked, discarded }: RaceCounts, example: readonly string[]): string | undefined =>
  discarded > checked
    ? [
        `${formatCount(discarded)} of ${pluralize(checked + discarded, 'race')} were discarded, because their serial runs varied or did not finish.`,
        ...example,
        discardAdvice,
      ].join(' ')
    : undefined;

/**
 * Returns why too few races were useful for a pass. `late` has at most one sentence about late data, which slows the
 * races, so that fewer fit into the time limit.
 */
function findShortage(
  { overlapped, compared, orderMattered }: RaceCounts,
  late: readonly string[],
): string | undefined {
  const moreAdvice = `${late.map((one) => `. ${one} Raise --set settle`).join('')}, and --time-limit if the run ran out of time`;
  if (overlapped < minRaces.overlapped)
    return `the commands overlapped in only ${pluralize(overlapped, 'race')}, and ${minRaces.overlapped} are needed. Raise --set races${moreAdvice}`;
  return compared > 0 && orderMattered < minRaces.orderMattered
    ? `the order mattered in only ${pluralize(orderMattered, 'race')}, and ${minRaces.orderMattered} are needed. Let the commands use fewer keys, or raise --set races${moreAdvice}`
    : undefined;
}

const describeRace = ({ race, record, unexplained }: Judged): Omit<RaceFailure, 'nodes' | 'options'> => ({
  race,
  model: record.model,
  result: unexplained[0]!,
  orders: listInterleavings(race),
  objects: [...new Set([...record.results, ...record.serialRuns].flatMap(({ data }) => Object.keys(data ?? {})))],
});

function describeFailure(
  syntax: RaceSyntax,
  failed: Judged,
  run: RunContext,
  tally: CommandTally,
  faulty?: FaultyRace,
): PropertyResult {
  const {
    race,
    record,
    hits,
    operation,
    unexplained: [result],
  } = failed;
  const fault =
    faulty &&
    listFaultsDuring(failed, run)
      .map(({ label }) => label)
      .join(', ');
  const counts =
    faulty === undefined
      ? { hits, runs: record.runs }
      : { hits: faulty.hits.length, runs: faulty.calls.length, fault: fault! };
  const evidence = collectRaceEvidence(syntax, race, record, result!, counts);
  const kinds = race.sessions.map((commands) => listLeafKinds(syntax, commands));
  const rate = `This happened in ${formatCount(hits)} of ${pluralize(record.runs, 'run')}`;
  const promise =
    record.model === 'snapshot-isolation' ? 'Neither a serial order nor snapshot isolation' : 'No serial order';
  const sentence =
    faulty !== undefined
      ? `No serial order gives the replies and the data of a race during “${fault}”, whether or not the commands without a reply took effect. This happened during ${describeRecurrence(faulty)}.`
      : result!.problem === undefined
        ? `${promise} gives the replies and the data of ${race.sessions.length} concurrent sessions. ${rate}, and each order gave the same result every time.`
        : `After ${race.sessions.length === 1 ? 'a single session' : `${race.sessions.length} concurrent sessions`}, ${result!.problem}. ${rate}.`;
  const violation = { name: nameAnomaly(syntax, failed), sentence };
  const setup = run.describeSetup?.();
  const lines = [formatRace(syntax, race)];
  const script =
    faulty === undefined &&
    syntax.script?.({ ...describeRace(failed), nodes: run.nodes, options: run.options, starts: run.listStarts?.() });
  return {
    valid: false,
    summary: violation.name,
    violation: { ...violation, offending: operation, others: [] },
    tally: { ...tally, suspects: [...new Set(kinds.flat())] },
    steps: {
      lines,
      rule: 'race',
      ...(setup && { setup }),
      ...(script && { script: run.hideInScript?.(script, lines) ?? script, scriptJudges: true }),
    },
    evidence: { breach: { comparisons: [], commandCount: 0, steps: [], race: evidence } },
  };
}
