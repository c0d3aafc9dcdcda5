/**
 * Turns the failures of a run into incidents. An incident states what failed, when, on which nodes, and during which
 * faults.
 */
import { type DataTypeName, type Operation, type Value, impossibleOperations, keyedOperations } from 'knossos-ts';
import type { Incident, KeyLog, Interval } from '../../../report/incident.ts';
import type { Losses, ModelReport } from '../../../report/run-report.ts';
import { warningsIn } from '../../history/marks.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { withNodeNames } from '../names.ts';
import { buildIncident } from './build-incident.ts';
import { type Episode, buildEpisodes, collectGroups, preferFaultFree } from './episodes.ts';
import { Aftermaths } from './extent.ts';
import type { Failures } from './failures.ts';
import { lineClassifier } from './line-topics.ts';
import { divideLosses } from './loss-shares.ts';
import type { MissedWrites } from '../../facts/missed-writes.ts';
import { type ExcerptRequest, readExcerpts } from './run-logs.ts';
import type { Symptom } from './symptoms.ts';
import { withoutTeardown } from '../../facts/teardown.ts';

const limits = { incidents: 20, others: 50, keyLogs: 10, keyLogLines: 40 } as const;

export async function findIncidents(failures: Failures): Promise<{
  readonly incidents: readonly Incident[];
  readonly missed: MissedWrites | null;
  readonly losses?: Losses;
}> {
  const { marks, operations, dataType, timeline, searchTime = 100 } = failures;
  const readLogs = withNodeNames(withoutTeardown(failures.readLogs, marks), marks);
  const operationsOn = keyedOperations(operations);
  const shards = new GroupHistory(marks);
  const input = { ...failures, leaders: timeline.roles, shards };
  const aftermaths = new Aftermaths(failures.missed ?? { stale: [], lost: [] }, input);
  const context = { ...failures, ...timeline, operationsOn, shards, aftermaths, warnings: warningsIn(marks) };
  const groups = collectGroups(failures, context).filter(([first]) => first.promised || !failures.onlyClaims);
  const { shrunk, models } = failures;
  const found = buildEpisodes(groups, context, limits.incidents);
  const episodes = shrunk === undefined ? preferFaultFree(found, failures.faults) : found;
  const missed = (failures.missed ?? null) && aftermaths.missed;
  const { shares, ...total } = divideLosses(
    episodes.map(({ group, later, aftermath }) => ({ symptoms: [...group, ...later], aftermath })),
    [...aftermaths.missed.lost.map(({ write }) => write), ...(failures.lostAtEnd ?? [])],
    shards,
  );
  if (episodes.length === 0) return { incidents: [], missed, ...total };
  const built = episodes.map((episode, index) => ({
    incident: buildIncident(
      episode,
      context,
      shares[index],
      index === 0 && episode.group[0].promised ? shrunk : undefined,
    ),
    keys: episode.group[0].keys,
    others: findOtherKeys(episode, models),
  }));
  const classifierFor = lineClassifier(operations);
  // Every step of a shrunk run matters, so its excerpts cover all keys from the start of the run.
  const toRequest = (window: Interval, keys: readonly Value[]): ExcerptRequest => ({
    window: shrunk === undefined ? withLeadTime(window) : { from: 0, to: window.to },
    keepsUnrelated: shrunk !== undefined,
    classify: classifierFor(keys),
  });
  const excerpts = await readExcerpts(
    readLogs,
    built.map(({ incident, keys }) => toRequest(incident.window, keys)),
  );
  const keyLogs = await readKeyLogs(
    readLogs,
    built.flatMap(({ others }) => others),
    toRequest,
  );
  const incidents = built.map(({ incident, others }, index): Incident => ({
    ...incident,
    log: excerpts[index]?.lines ?? [],
    logLeftOut: excerpts[index]?.leftOut ?? 0,
    ...(others.length === 0 ? {} : { keyLogs: others.flatMap((symptom) => keyLogs.get(symptom) ?? []) }),
    evidence: withLaterViolations(incident.evidence, dataType, operationsOn, searchTime, index === 0),
  }));
  return { incidents, missed, ...total };
}

/** Reads a short excerpt for each symptom of a single key. */
async function readKeyLogs(
  readLogs: ReadLogs,
  symptoms: readonly Symptom[],
  toRequest: (window: Interval, keys: readonly Value[]) => ExcerptRequest,
): Promise<ReadonlyMap<Symptom, KeyLog>> {
  const requests = symptoms.map(({ window, keys }) => toRequest(window, keys));
  const excerpts = requests.length === 0 ? [] : await readExcerpts(readLogs, requests, limits.keyLogLines);
  return new Map(
    symptoms.map((symptom, index) => {
      const { lines = [], leftOut = 0 } = excerpts[index] ?? {};
      return [symptom, { key: symptom.keys[0] ?? null, window: symptom.window, log: lines, logLeftOut: leftOut }];
    }),
  );
}

/**
 * Returns the symptoms on the other keys of an episode. Considers only the first few counterexamples of each model,
 * because a report stores no others.
 */
function findOtherKeys({ group, later }: Episode, models: readonly ModelReport[]): readonly Symptom[] {
  const stored = new Set(models.flatMap(({ counterexamples }) => counterexamples.slice(0, limits.keyLogs)));
  return [...group.slice(1), ...later].filter(
    ({ evidence }) => evidence.kind === 'key' && stored.has(evidence.counterexample),
  );
}

/**
 * Extends a window backward until it is at least 100 ms long. The log lines just before a failure matter even if the
 * state was still correct then.
 */
const withLeadTime = ({ from, to }: Interval): Interval => ({ from: Math.min(from, to - 1e8), to });

/** Adds the later operations on the same key that are also impossible. */
function withLaterViolations(
  evidence: Incident['evidence'],
  model: DataTypeName | undefined,
  operationsOn: (key: Value) => readonly Operation[],
  milliseconds: number,
  isFirst: boolean,
): Incident['evidence'] {
  if (evidence.kind !== 'key' || model === undefined) return evidence;
  const all = operationsOn(evidence.counterexample.key);
  const deadline = performance.now() + milliseconds;
  let found = impossibleOperations(all, { model, most: limits.others, milliseconds });
  // A busy machine can use up the time before it finds any further operation. The first incident then gets a second
  // attempt, so that its report still shows that the violation was repeated.
  if (isFirst && found.length < 2 && performance.now() >= deadline)
    found = impossibleOperations(all, { model, most: 2, milliseconds: 2_000 });
  const others = new Set(found);
  others.delete(evidence.impossible);
  return { ...evidence, alsoImpossible: all.filter(({ id }) => others.has(id)) };
}
