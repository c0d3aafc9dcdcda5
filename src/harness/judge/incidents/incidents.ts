/** Turns everything that went wrong in a run into incidents: what broke, when, at which nodes, and what was going on. */
import {
  type DataTypeName,
  type Operation,
  type Peek,
  type Value,
  impossibleOperations,
  keyedOperations,
} from 'knossos-ts';
import type { Violation } from '../../../protocol/violation.ts';
import type { Incident, RoleChange, Stretch } from '../../../report/incident.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';
import type { LoggedFault } from '../fault-log.ts';
import { cycleSighting } from './cycle-sightings.ts';
import { findingSightings } from './finding-sightings.ts';
import { type Group, groupByMoment } from './grouping.ts';
import { keySightings } from './key-sightings.ts';
import { episodesOf, incidentOf } from './incident-of.ts';
import { foreignTo } from './keys.ts';
import { isDivergence, replicaSighting } from './replica-sighting.ts';
import { leadersIn, readExcerpts, readRoles } from './run-logs.ts';
import { type Sighting, momentOf } from './sighting.ts';
import { withActiveFaults } from './suspects.ts';

export interface Failures {
  /** With the counterexamples of all violated keys. */
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly nodes: readonly string[];
  /** What each node held in the end, for the key on which replicas differ. */
  readonly peeks: readonly Peek[];
  readonly readLogs: ReadLogs;
  /** What single keys were judged by; undefined if they were not. */
  readonly dataType: DataTypeName | undefined;
  /** What the system knows about such a violation. */
  readonly likelyCause?: (violation: Violation) => string | undefined;
  /** The time to look for more impossible operations of one incident, in milliseconds. Default 100. */
  readonly searchTime?: number;
}

const most = { incidents: 20, others: 50 } as const;

export async function incidentsOf(
  failures: Failures,
): Promise<{ readonly incidents: readonly Incident[]; readonly roles: readonly RoleChange[] }> {
  const { marks, operations, readLogs, dataType, searchTime = 100 } = failures;
  const operationsOn = keyedOperations(operations);
  const logged = await readRoles(readLogs);
  const leaders = logged.some(({ leads }) => leads) ? logged : leadersIn(marks);
  const surroundings = { ...failures, roles: logged, leaders, operationsOn };
  const roles = logged.length > 0 ? logged : leaders;
  const episodes = episodesOf(groupsOf(failures, operationsOn), surroundings, most.incidents);
  if (episodes.length === 0) return { incidents: [], roles };
  const incidents = episodes.map((one) => incidentOf(one, surroundings));
  const isForeign = foreignTo(operations);
  const wanted = incidents.map(({ window }, index) => ({
    window: withLead(window),
    isForeign: isForeign(episodes[index]?.group.flatMap(({ keys }) => keys) ?? []),
  }));
  const excerpts = await readExcerpts(readLogs, wanted);
  return {
    incidents: incidents.map((incident, index) => ({
      ...incident,
      log: excerpts[index]?.lines ?? [],
      logLeftOut: excerpts[index]?.leftOut ?? 0,
      evidence: withOthers(incident.evidence, dataType, operationsOn, searchTime),
    })),
    roles,
  };
}

/** What a node did just before is part of the story, even if the state was right at that time. */
const withLead = ({ from, to }: Stretch): Stretch => ({ from: Math.min(from, to - 1e8), to });

/** Adds the later operations on the key that cannot be explained either. */
function withOthers(
  evidence: Incident['evidence'],
  model: DataTypeName | undefined,
  operationsOn: (key: Value) => readonly Operation[],
  milliseconds: number,
): Incident['evidence'] {
  if (evidence.kind !== 'key' || model === undefined) return evidence;
  const all = operationsOn(evidence.counterexample.key);
  const others = new Set(impossibleOperations(all, { model, most: most.others, milliseconds }));
  others.delete(evidence.impossible);
  return { ...evidence, alsoImpossible: all.filter(({ id }) => others.has(id)) };
}

/** Broken promises first, then what failed by itself, then models that were never promised; by time in each. */
function groupsOf(
  { models, findings, faults, marks, nodes, operations, peeks }: Failures,
  operationsOn: (key: Value) => readonly Operation[],
): readonly Group[] {
  const promised = models.filter(({ claimed, judged, valid }) => claimed && judged && valid === false);
  const broken =
    promised.length > 0
      ? promised
      : models.filter(({ valid, impliedBy }) => valid === false && impliedBy === undefined);
  const isPromised = promised.length > 0;
  const keyed = broken.flatMap((model) => keySightings(model, isPromised, operationsOn));
  const whole = broken.flatMap((model) => cycleSighting(model, isPromised, operations) ?? []);
  const apart = replicaSighting(broken, isPromised, { findings, peeks, operations });
  // Models of the whole history explain what no single key shows.
  const shown = (keyed.length > 0 ? keyed : whole.slice(0, isPromised ? undefined : 1)).map(extended(faults));
  const violations = [...groupByMoment(shown), ...(apart === null ? [] : [[extended(faults)(apart)] satisfies Group])];
  const others = apart === null ? findings : findings.filter((finding) => !isDivergence(finding));
  const failed = findingSightings(others, marks, nodes).map(extended(faults));
  const ordered = failed.toSorted((one, other) => momentOf(one) - momentOf(other)).map((one): Group => [one]);
  return isPromised ? [...violations, ...ordered] : [...ordered, ...violations];
}

const extended =
  (faults: readonly LoggedFault[]) =>
  (sighting: Sighting): Sighting =>
    sighting.evidence.kind === 'progress'
      ? sighting
      : { ...sighting, window: withActiveFaults(sighting.window, faults) };
