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
import type { MarkEvent } from '../../store/marks.ts';
import type { ReadLogs } from '../../store/node-logs.ts';
import type { LoggedFault } from '../fault-log.ts';
import { inCircumstances } from './circumstances.ts';
import { cycleSighting } from './cycle-sightings.ts';
import { findingSightings } from './finding-sightings.ts';
import { commonWindow, groupByMoment } from './grouping.ts';
import { keySightings } from './key-sightings.ts';
import { foreignTo, nameOf } from './keys.ts';
import { withLeaders } from './leaders.ts';
import { quietParts } from './quiet.ts';
import { isDivergence, replicaSighting } from './replica-sighting.ts';
import { type Excerpt, readRunLogs } from './run-logs.ts';
import { type Sighting, momentOf } from './sighting.ts';
import { isActiveIn, isOn, suspectsOf, withActiveFaults } from './suspects.ts';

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

const most = { incidents: 20, keys: 20, others: 50 } as const;

export async function incidentsOf(
  failures: Failures,
): Promise<{ readonly incidents: readonly Incident[]; readonly roles: readonly RoleChange[] }> {
  const { marks, operations, readLogs, dataType, searchTime = 100 } = failures;
  const operationsOn = keyedOperations(operations);
  const groups = groupsOf(failures, operationsOn).slice(0, most.incidents);
  const isForeign = groups.length === 0 ? () => () => false : foreignTo(operations);
  const wanted = groups.map((group) => ({
    window: withLead(commonWindow(group)),
    isForeign: isForeign(group.flatMap(({ keys }) => keys)),
  }));
  const { roles, excerpts } = await readRunLogs(readLogs, wanted);
  return {
    incidents: groups.map((group, index) => {
      const incident = incidentOf(group, failures, excerpts[index] ?? { lines: [], leftOut: 0 });
      return { ...incident, evidence: withOthers(incident.evidence, dataType, operationsOn, searchTime) };
    }),
    roles: withLeaders(roles, marks),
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

type Group = readonly [Sighting, ...Sighting[]];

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

function incidentOf(group: Group, { faults, likelyCause }: Failures, { lines, leftOut }: Excerpt): Incident {
  const [first] = group;
  const window = commonWindow(group);
  const keys = [...new Map(group.flatMap((one) => one.keys).map((key) => [nameOf(key), key])).values()];
  const nodes = [...new Set(group.flatMap((one) => one.nodes))];
  const suspects = suspectsOf(window, first.nodes, faults);
  const violation = violationOf(first, suspects);
  const cause = violation && likelyCause?.(violation);
  return {
    // What did not succeed for a long time says itself which nodes were healthy.
    sentence:
      first.evidence.kind === 'progress'
        ? first.sentence
        : inCircumstances(
            first.sentence,
            suspects.filter((fault) => isOn(involvedNodes(first), fault)),
            momentOf(first),
          ),
    ...(cause === undefined ? {} : { likelyCause: cause }),
    models: [...new Set(group.flatMap(({ models }) => models))],
    promised: first.promised,
    window,
    quiet: quietParts(window, busyParts(first, suspects, lines)),
    keys: keys.slice(0, most.keys),
    keyCount: keys.length,
    nodes,
    faults: suspects.map((fault) => ({ id: fault.begin.id, state: isActiveIn(fault, window) ? 'active' : 'ended' })),
    log: lines,
    logLeftOut: leftOut,
    evidence: first.evidence,
  };
}

/** Undefined unless operations show it. */
function violationOf({ models: [model], evidence }: Sighting, suspects: readonly LoggedFault[]): Violation | undefined {
  if (model === undefined || !('operations' in evidence)) return undefined;
  return {
    model,
    functions: [...new Set(evidence.operations.map(({ f }) => f))],
    faults: [...new Set(suspects.map(({ begin }) => begin.nemesis))],
  };
}

const moment = (time: number): Stretch => ({ from: time, to: time });

/** A fault of other nodes may have nothing to do with it, so the sentence does not name it. */
const involvedNodes = ({ nodes, evidence }: Sighting): readonly string[] => [
  ...nodes,
  ...('operations' in evidence ? evidence.operations.flatMap(({ node }) => node ?? []) : []),
];

/** What a drawing must show: the operations of the evidence, faults that begin or end, and changes of roles. */
function busyParts(
  { evidence, at }: Sighting,
  suspects: readonly LoggedFault[],
  lines: Excerpt['lines'],
): readonly Stretch[] {
  const operations = 'operations' in evidence ? evidence.operations : [];
  return [
    ...operations.map(({ invokedAt, completedAt, type }) => ({
      from: invokedAt,
      to: type === 'info' ? invokedAt : completedAt,
    })),
    ...suspects.flatMap(({ begunAt, endedAt }) => [begunAt, ...(endedAt === null ? [] : [endedAt])].map(moment)),
    ...lines.filter(({ text }) => text.startsWith('[')).map((line) => moment(line.at)),
    moment(typeof at === 'number' ? at : at.completedAt),
  ];
}
