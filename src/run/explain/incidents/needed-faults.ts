/** States which faults and disturbances the failure of a shrunk run needs. Only shrunk runs have a known cause. */
import { type MessageProblem, allConnections } from '../../../core/observed/messages.ts';
import { findSides } from '../../../nemesis/grudge.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { joinNames, pluralize } from '../../../core/format.ts';
import {
  type ClockSkew,
  type DiskProblem,
  type Fault,
  type Link,
  type PacketInterference,
  isOneWay,
} from '../../../environments/faults.ts';
import { nameActor } from '../../../report/message-trace.ts';
import type { Disturbance, Shrinkage } from '../../../report/shrinkage.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { tourVariant } from '../../history/marks.ts';
import { describeStallSite } from '../../../core/observed/thread-stalls.ts';
import { describeCallProblem } from '../../../core/observed/disk-calls.ts';

/** A needed fault or disturbance, described as `a ${noun} ${detail}`. The noun forms its plural with an `s`. */
interface Need {
  readonly noun: string;
  readonly detail: string;
  /** Replaces `detail` if the noun is in the plural. Default: `detail`. */
  readonly pluralDetail?: string;
}

/**
 * The maximum number of distinct faults and disturbances to describe in detail. If there are more, the sentence only
 * counts them by kind.
 */
const maxDetailed = 4;
/** The maximum number of links to list. If there are more, the sentence only counts them. */
const maxLinks = 3;

/**
 * Returns a sentence such as `The failure needs a partition that cuts n1 off from n2 and n3, and a kill of n2.` Returns
 * undefined if shrinking established nothing. `faults` are all faults of the shrunk run.
 */
export function describeCause(shrunk: Shrinkage, faults: readonly LoggedFault[]): string | undefined {
  const needed = faults.filter(({ begin }) => shrunk.neededFaults.includes(begin.id));
  const disturbances = shrunk.neededDisturbances;
  // The cuts of a tour belong to the check, and are not among the faults of the script.
  const untestedFaults = faults.filter(({ begin }) => begin.variant !== tourVariant).length - needed.length;
  const untestedDisturbances = shrunk.after.disturbances - disturbances.length;
  const untested = [
    ...(untestedFaults > 0 ? [pluralize(untestedFaults, needed.length > 0 ? 'other fault' : 'fault')] : []),
    ...(untestedDisturbances > 0 ? [pluralize(untestedDisturbances, 'network or clock event')] : []),
  ];
  const caveat = untested.length === 0 ? '' : ` Shrinking did not test ${joinNames(untested)}.`;
  const needs = [...needed.map(({ begin }) => faultNeed(begin.fault)), ...disturbances.map(disturbanceNeed)];
  if (faults.length > 0) return needs.length === 0 ? undefined : `The failure needs ${listNeeds(needs)}.${caveat}`;
  if (needs.length === 0) return `The failure needs no fault.${caveat}`;
  const offsets = disturbances.filter((one) => one.kind === 'clock-offset');
  const list =
    offsets.length === needs.length && needs.length <= maxDetailed
      ? `${offsets.length === 1 ? 'a clock offset' : 'clock offsets'}: ${joinNames(offsets.map(describeOffset))}`
      : listNeeds(needs);
  return `The failure needs no fault, ${caveat === '' ? 'only' : 'but it needs'} ${list}.${caveat}`;
}

function listNeeds(needs: readonly Need[]): string {
  const detailed = countNeeds(needs);
  if (detailed.length > maxDetailed) return joinNames(countNeeds(needs.map(({ noun }) => ({ noun, detail: '' }))));
  // Put a comma before the final "and", because the items contain lists of their own.
  return detailed.length === 1 ? detailed.join('') : `${detailed.slice(0, -1).join(', ')}, and ${detailed.at(-1)}`;
}

/** Merges identical faults and disturbances, and counts them: `a kill of n1`, `2 kills of n2`. */
function countNeeds(needs: readonly Need[]): readonly string[] {
  const counts = new Map<string, readonly [Need, number]>();
  for (const need of needs) {
    const name = `${need.noun} ${need.detail}`;
    counts.set(name, [need, (counts.get(name)?.[1] ?? 0) + 1]);
  }
  return [...counts.values()].map(([{ noun, detail, pluralDetail = detail }, count]) =>
    (count === 1 ? `a ${noun} ${detail}` : `${pluralize(count, noun)} ${pluralDetail}`).trim(),
  );
}

function faultNeed(fault: Fault): Need {
  switch (fault.kind) {
    case 'partition': {
      const cut = describeCut(fault.cut);
      return { noun: 'partition', detail: `that cuts ${cut}`, pluralDetail: `that cut ${cut}` };
    }
    case 'kill':
      return fault.power === true
        ? { noun: 'power failure', detail: `on ${joinNames(fault.nodes)}` }
        : {
            noun: fault.upgrade === true ? 'upgrade' : fault.graceful === true ? 'graceful stop' : 'kill',
            detail: `of ${joinNames(fault.nodes)}`,
          };
    case 'pause':
      if (fault.thread !== undefined)
        return { noun: 'thread pause', detail: `on ${joinNames(fault.nodes)} (${describeStallSite(fault.thread)})` };
      return { noun: 'pause', detail: `of ${joinNames(fault.nodes)}` };
    case 'clock':
      return { noun: 'clock fault', detail: `on ${joinNames(fault.nodes)} (${describeSkew(fault.skew)})` };
    case 'packets':
      if (fault.weather.type === 'message') return { noun: nameMessageFault(fault.weather), detail: '' };
      return { noun: 'packet fault', detail: `(${packetEffects[fault.weather.type]} ${describeLinks(fault.links)})` };
    case 'disk':
      if (fault.trouble.type === 'call')
        return { noun: 'disk fault', detail: `on ${joinNames(fault.nodes)} (${describeCallProblem(fault.trouble)})` };
      return { noun: diskProblems[fault.trouble.type], detail: `on ${joinNames(fault.nodes)}` };
    case 'corrupt':
      return {
        noun: fault.damage === 'flip' ? 'flipped bit' : 'truncated file',
        detail: `on ${joinNames(fault.nodes)}`,
      };
    case 'admin':
      return { noun: 'call', detail: `of ${fault.name} on ${joinNames(fault.nodes)}` };
    case 'membership':
      break;
  }
  return fault.leads === true
    ? { noun: 'leadership transfer', detail: `to ${fault.node}` }
    : { noun: 'membership change', detail: `(${fault.adds === true ? 'adding' : 'removing'} ${fault.node})` };
}

/** Returns a noun such as `lost reply`. It omits which message was hit, because the incident's sentence says that. */
function nameMessageFault({ site, effect }: MessageProblem): string {
  if (site.id === allConnections.id) return 'connection reset';
  if (effect === 'gateway') return 'gateway error';
  return effect === 'kill'
    ? 'kill'
    : `${effect === 'hold' ? 'delayed' : 'lost'} ${site.reply === undefined ? 'request' : 'reply'}`;
}

const packetEffects: { readonly [type in Exclude<PacketInterference['type'], 'message'>]: string } = {
  delay: 'delay',
  loss: 'loss',
  duplicate: 'duplication',
  reorder: 'reordering',
  hold: 'packets held back',
  rate: 'limited bandwidth',
};

const diskProblems: { readonly [type in Exclude<DiskProblem['type'], 'call'>]: string } = {
  torn: 'torn write',
  slow: 'slow disk',
  'sync-error': 'disk write error',
  full: 'full disk',
  'nearly-full': 'nearly full disk',
};

function describeSkew(skew: ClockSkew): string {
  if (skew.type === 'drift')
    return `running ${Number((Math.abs(skew.rate) * 100).toPrecision(3))}% ${skew.rate < 0 ? 'slow' : 'fast'}`;
  const by = formatElapsed(Math.abs(skew.by));
  if (skew.type === 'bump') return `a jump of ${by} ${skew.by < 0 ? 'back' : 'ahead'}`;
  return `jumps of ${by} ${skew.type === 'strobe' ? 'back and forth' : 'back'}`;
}

function describeCut(cut: readonly Link[]): string {
  if (isOneWay({ kind: 'partition', cut })) return `the traffic ${describeLinks(cut)}`;
  const sides = findSides(cut);
  if (sides !== null) {
    const [few = [], many = []] = [sides.from.toSorted(), sides.to.toSorted()].toSorted(
      (one, other) => one.length - other.length,
    );
    return `${joinNames(few)} off from ${joinNames(many)}`;
  }
  const pairs = cut.flatMap(([from, to]) => (from < to ? [`${from}–${to}`] : [])).toSorted();
  return pairs.length > maxLinks ? pluralize(pairs.length, 'link') : `the links ${joinNames(pairs)}`;
}

function describeLinks(links: readonly Link[]): string {
  const sides = findSides(links);
  if (sides?.isSymmetric === false)
    return `from ${joinNames(sides.from.toSorted())} to ${joinNames(sides.to.toSorted())}`;
  return links.length > maxLinks
    ? `on ${pluralize(links.length, 'one-way link')}`
    : joinNames(links.map(([from, to]) => `from ${from} to ${to}`));
}

const describeOffset = ({ node, by }: Extract<Disturbance, { kind: 'clock-offset' }>): string =>
  `${node}'s wall clock is ${formatElapsed(Math.abs(by))} ${by < 0 ? 'behind' : 'ahead'}`;

function disturbanceNeed(disturbance: Disturbance): Need {
  if (disturbance.kind === 'clock-offset') return { noun: 'clock offset', detail: `(${describeOffset(disturbance)})` };
  const { kind, type, from, to } = disturbance;
  const delay =
    disturbance.kind === 'lost' ? '' : `, ${kind === 'delayed' ? 'by' : 'after'} ${formatElapsed(disturbance.delay)}`;
  return { noun: `${kind} message`, detail: `(${type} from ${nameActor(from)} to ${nameActor(to)}${delay})` };
}
