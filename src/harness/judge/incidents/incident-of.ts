/** Makes one incident of sightings that have a common cause: its sentence, its nodes, and the faults to blame. */
import type { Operation, Value } from 'knossos-ts';
import type { Violation } from '../../../protocol/violation.ts';
import type { Deposed, Incident, RoleChange, Stretch } from '../../../report/incident.ts';
import type { LoggedFault } from '../fault-log.ts';
import { inCircumstances } from './circumstances.ts';
import { type Group, commonWindow } from './grouping.ts';
import { nameOf } from './keys.ts';
import { quietParts } from './quiet.ts';
import { type Sighting, momentOf } from './sighting.ts';
import { isActiveIn, isOn, suspectsOf } from './suspects.ts';
import { deposedIn, hasTakeover } from './takeovers.ts';

export interface Surroundings {
  readonly faults: readonly LoggedFault[];
  /** From the logs, by time. */
  readonly roles: readonly RoleChange[];
  /** The same if they name leaders; otherwise those that the history names. */
  readonly leaders: readonly RoleChange[];
  readonly operationsOn: (key: Value) => readonly Operation[];
  readonly likelyCause?: (violation: Violation) => string | undefined;
}

/** The sightings of one moment, and the later ones that the same deposed leader has caused. */
export interface Episode {
  readonly group: Group;
  readonly later: Sighting[];
  readonly deposed: Deposed | undefined;
}

const mostKeys = 20;

/** Returns at most `most` episodes, in the order of their groups. */
export function episodesOf(groups: readonly Group[], surroundings: Surroundings, most: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const group of groups) {
    const deposed = deposedOf(group[0], commonWindow(group), surroundings);
    const known =
      deposed && episodes.find((one) => one.deposed?.node === deposed.node && one.deposed.since === deposed.since);
    if (known !== undefined) for (const one of group) known.later.push(one);
    else if (episodes.length < most) episodes.push({ group, later: [], deposed });
    else break;
  }
  return episodes;
}

export function incidentOf(
  { group, later, deposed }: Episode,
  surroundings: Surroundings,
): Omit<Incident, 'log' | 'logLeftOut'> {
  const [first] = group;
  const common = commonWindow(group);
  const keys = [...new Map([...group, ...later].flatMap((one) => one.keys).map((key) => [nameOf(key), key])).values()];
  const { window, suspects } = blamed(common, first.nodes, deposed, surroundings.faults);
  const from = Math.min(window.from, ...suspects.map(({ begunAt }) => begunAt));
  const failover = deposed !== undefined || hasTakeover({ from, to: window.to }, surroundings.leaders);
  const violation = violationOf(first, suspects, failover);
  const likelyCause = violation && surroundings.likelyCause?.(violation);
  const named = suspects.filter((fault) => isOn(involvedNodes(first), fault));
  return {
    // What did not succeed for a long time says itself which nodes were healthy.
    sentence:
      first.evidence.kind === 'progress' ? first.sentence : inCircumstances(first.sentence, named, momentOf(first)),
    ...(likelyCause === undefined ? {} : { likelyCause }),
    models: [...new Set(group.flatMap(({ models }) => models))],
    promised: first.promised,
    window,
    quiet: quietParts(window, busyParts(first, suspects, surroundings.roles)),
    keys: keys.slice(0, mostKeys),
    keyCount: keys.length,
    nodes: deposed === undefined ? [...new Set(group.flatMap((one) => one.nodes))] : [deposed.node],
    ...(deposed === undefined ? {} : { deposed }),
    faults: suspects.map((fault) => ({ id: fault.begin.id, state: isActiveIn(fault, window) ? 'active' : 'ended' })),
    evidence: first.evidence,
  };
}

function deposedOf(sighting: Sighting, window: Stretch, { roles, operationsOn }: Surroundings): Deposed | undefined {
  const { evidence, keys } = sighting;
  if (!('operations' in evidence)) return undefined;
  const nodes = new Set(involvedNodes(sighting));
  const served = [...evidence.operations, ...keys.flatMap((key) => operationsOn(key))].filter(
    ({ type, node = '', completedAt }) =>
      type === 'ok' && nodes.has(node) && completedAt >= window.from && completedAt <= window.to,
  );
  return deposedIn(served, roles);
}

/** A replaced leader may serve for long before it shows. The fault in which it was replaced is then the first suspect. */
function blamed(
  window: Stretch,
  nodes: readonly string[],
  deposed: Deposed | undefined,
  faults: readonly LoggedFault[],
): { readonly window: Stretch; readonly suspects: readonly LoggedFault[] } {
  const [cause] = deposed === undefined ? [] : suspectsOf(moment(deposed.since), [deposed.node], faults);
  if (deposed === undefined || cause === undefined || !isOn([deposed.node], cause))
    return { window, suspects: suspectsOf(window, nodes, faults) };
  const whole = { from: Math.min(window.from, cause.begunAt), to: window.to };
  const others = suspectsOf(whole, [deposed.node], faults).filter((fault) => fault !== cause);
  return { window: whole, suspects: [cause, ...others] };
}

/** Undefined unless operations show it. */
function violationOf(
  { models: [model], evidence }: Sighting,
  suspects: readonly LoggedFault[],
  failover: boolean,
): Violation | undefined {
  if (model === undefined || !('operations' in evidence)) return undefined;
  return {
    model,
    functions: [...new Set(evidence.operations.map(({ f }) => f))],
    faults: [...new Set(suspects.map(({ begin }) => begin.nemesis))],
    failover,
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
  roles: readonly RoleChange[],
): readonly Stretch[] {
  const operations = 'operations' in evidence ? evidence.operations : [];
  return [
    ...operations.map(({ invokedAt, completedAt, type }) => ({
      from: invokedAt,
      to: type === 'info' ? invokedAt : completedAt,
    })),
    ...suspects.flatMap(({ begunAt, endedAt }) => [begunAt, ...(endedAt === null ? [] : [endedAt])].map(moment)),
    ...roles.map((change) => moment(change.at)),
    moment(typeof at === 'number' ? at : at.completedAt),
  ];
}
