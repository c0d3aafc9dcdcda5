/**
 * Marks are the events that the harness itself writes to a history, as process `nemesis` with type `info`, like Jepsen:
 *
 * - `start-<kind>` and `stop-<kind>`: a fault is injected or healed. Each appears twice, for the request and the
 *   response.
 * - `phase`: the driver enters a phase. A history without `end` is from a run that was cut short, and is at best
 *   inconclusive.
 * - `leader`: a new leader was observed.
 * - `role`: the role that a store's node reports has changed (`up` if it reports none). Not written in simulation.
 * - `leaderless`: a store or one of its groups turned out to have several writers. Its `leader` marks are ignored.
 * - `groups`: a node's replication groups, or its role or term in one of them, changed.
 * - `led-majority`: during faults, this node has led a connected majority for the last two operation timeouts.
 * - `finding`: a crash, a failed assertion or a lack of progress.
 * - `false-suspicion`: a node presumed a peer dead, although that incarnation was not known to have ended.
 * - `refusal`: the simulation failed a system call that works on Linux.
 * - `failed-restart`: a store's `afterRestart` function kept failing after all faults had healed.
 * - `version`: the version that a node reported at the start of a run with an upgrade, or after its upgrade.
 * - `broken-ring`: the successor pointers of a ring that did not stabilize after the last fault.
 * - `note`: a missed deadline or another problem that makes the run at best inconclusive.
 * - `warning`: several leaders in one term, or a term that went back. Written just before the end.
 * - `remark`: an observation that is shown with the verdict, but does not affect it.
 * - `observation`: any observation that has no mark of its own.
 * - `member`: the id by which a store's logs refer to a node. Written just before the end.
 * - `timing`: a store's timing, and the length of the main phase derived from it. Written just before the end.
 * - `counters`: the sums of the nodes' counters, written just before the end.
 * - `peek`: one node's values, in one pass that reads all keys from all nodes. Keys for which it abstained are omitted.
 *
 * With these marks, the history contains everything that the analysis needs, even if the run was killed.
 */
import { type HistoryEvent, type Value, nemesisEventsIn } from 'knossos-ts';
import * as v from 'valibot';
import { type NodeWarning, warningKinds } from '../../core/observed/node-warnings.ts';
import type { GroupStatus } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { ignoreErrors } from '../../core/errors.ts';
import { type MessageSite, messageEffects, replyKinds } from '../../core/observed/messages.ts';
import { describeObservation } from '../../core/observed/observation-text.ts';
import type { Observation, ObservationOf } from '../../core/observed/observations.ts';
import type { Duration, Instant } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import type { BrokenRing } from '../../report/run-report.ts';
import type { Timing } from '../../protocol/store-timing.ts';
import { callEffects, diskCallKinds } from '../../core/observed/disk-calls.ts';
import { type NodeExit, exitKinds } from '../../core/observed/exits.ts';
import type { FaultEffect } from '../../core/observed/fault-effects.ts';
import { type Exemption, exemptions } from '../../report/checks.ts';
import { type Phase, phases } from './phase.ts';

export type Mark =
  | {
      readonly mark: 'begin';
      readonly id: number;
      readonly nemesis: string;
      readonly variant: string;
      readonly targets: string;
      /** The affected nodes. */
      readonly nodes: readonly string[];
      readonly fault: Fault;
    }
  | { readonly mark: 'end'; readonly id: number; readonly kind: string }
  | {
      readonly mark: 'begun' | 'ended';
      readonly id: number;
      readonly kind: string;
      readonly held: boolean;
      readonly text: string;
      /** The fault's effects on the nodes, such as lost data. Absent if there are none. */
      readonly effects?: readonly FaultEffect[];
    }
  | {
      readonly mark: 'phase';
      readonly phase: Exclude<Phase, 'setup'>;
      /** For `heal`: whether a violation ended the main phase early. */
      readonly violated?: boolean | undefined;
      /** For `final`: how long the replicas may take to converge. Reads that miss an update are repeated that long. */
      readonly bound?: Duration;
      /** For `end`: whether the run was stopped before its time limit. */
      readonly interrupted?: boolean | undefined;
      /** For `end`: whether the run fell far behind the real clock. */
      readonly fellBehind?: boolean | undefined;
      /** For `end`: the environment's reasons why the run must not count as a pass. */
      readonly coverageGaps?: readonly string[] | undefined;
      /** For `end`: whether a failover occurred. Set only if the run's script needs one. */
      readonly hadFailover?: boolean | undefined;
      /** Set if the first fault of a script did not hit its `firstTarget`. */
      readonly missedTarget?: true | undefined;
      /** For `end`: the latest ruling of the recovery policy on each check that the run has reached. */
      readonly rulings?: readonly RecordedRuling[];
      /** For `end`, in simulation: the number of simulated events and their hash. */
      readonly trace?: { readonly events: number; readonly hash: string } | null | undefined;
    }
  | { readonly mark: 'leader'; readonly node: string; readonly term: number | null; readonly group?: string }
  | {
      readonly mark: 'role';
      readonly node: string;
      readonly role: string;
      readonly term: number | null;
      readonly leads: boolean;
    }
  | { readonly mark: 'leaderless'; readonly writers: readonly string[]; readonly group?: string }
  | { readonly mark: 'groups'; readonly node: string; readonly groups: readonly GroupStatus[] }
  | { readonly mark: 'led-majority'; readonly node: string; readonly since: number }
  | {
      readonly mark: 'finding';
      readonly kind: string;
      readonly node: string;
      readonly at: number;
      readonly text: string;
      /** For a stall or a store's diverged replicas, the nodes that made no progress. */
      readonly nodes?: readonly string[];
      readonly exit?: NodeExit | undefined;
    }
  | {
      readonly mark: 'false-suspicion';
      readonly node: string;
      readonly suspect: string;
      readonly life: number;
      readonly at: number;
      readonly wasAlive: boolean;
    }
  | ({ readonly mark: 'refusal' } & Omit<ObservationOf<'refused-call'>, 'kind'>)
  | ({ readonly mark: 'failed-restart' } & Omit<ObservationOf<'pending-restart'>, 'kind'>)
  | ({ readonly mark: 'broken-ring' } & Omit<BrokenRing, 'at'>)
  | { readonly mark: 'warning'; readonly warning: NodeWarning }
  | { readonly mark: 'version'; readonly node: string; readonly version: string }
  | { readonly mark: 'member'; readonly node: string; readonly id: string }
  | ({ readonly mark: 'timing'; readonly timeLimit: Duration } & Timing)
  | ({ readonly mark: 'note' } & Worded)
  | ({ readonly mark: 'remark' } & Worded)
  | { readonly mark: 'observation'; readonly observation: Observation }
  | { readonly mark: 'counters'; readonly counters: { readonly [name: string]: number } }
  /**
   * The run stopped waiting for the replicas to agree. `nodes` are all nodes that were compared, including those with
   * equal values. `bound` is the time within which they had to, and null if they were
   * compared only briefly. knossos-ts reads this mark and `peek` when it checks a history file.
   */
  | { readonly mark: 'unconverged'; readonly nodes: readonly string[]; readonly bound: Duration | null }
  | {
      readonly mark: 'peek';
      /** The number of the pass over the replicas, starting at 1. Saved histories have it under this name. */
      readonly round: number;
      readonly node: string;
      readonly values: { readonly [key: string]: Json };
    };

/** See `Ruling` in plan/recovery-policy.ts. */
export interface RecordedRuling {
  readonly check: string;
  readonly mode: 'enforced' | 'noted' | 'skipped';
  readonly why?: Exemption;
}

/** A message in the history, with the structured observations that it describes. Plain text has none. */
interface Worded {
  readonly text: string;
  readonly observations?: readonly Observation[];
}

/** The variant name for the faults of a tour. A tour cuts off each leader in turn during the liveness phase. */
export const tourVariant = 'tour';

export type MarkOf<M extends Mark['mark']> = Extract<Mark, { mark: M }>;

const text = v.string();
const number = v.pipe(v.number(), v.finite());
const probability = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
export const duration: v.GenericSchema<unknown, Duration> = v.custom<Duration>(
  (value) => typeof value === 'number' && value >= 0,
  'expected nanoseconds',
);
type Field<Output> = v.ExactOptionalSchema<v.GenericSchema<unknown, Output>, undefined>;
export const timingFields: { readonly [Name in keyof Timing]-?: Field<Required<Timing>[Name]> } = {
  start: v.exactOptional(duration),
  latency: v.exactOptional(duration),
  failover: v.exactOptional(v.nullable(duration)),
  restart: v.exactOptional(duration),
};
const nodeNames = v.array(text);
const links = v.array(v.strictTuple([text, text]));
export const json: v.GenericSchema<unknown, Json> = v.lazy(() =>
  v.union([text, number, v.boolean(), v.null(), v.array(json), v.record(text, json)]),
);
const skew = v.variant('type', [
  v.object({ type: v.literal('bump'), by: number }),
  v.object({ type: v.picklist(['strobe', 'rewind']), by: number, period: number }),
  v.object({ type: v.literal('drift'), rate: number }),
]);
const sizeRange = v.optional(v.object({ min: number, max: v.optional(number), typical: number }));
export const messageSiteSchema: v.GenericSchema<unknown, MessageSite> = v.object({
  id: text,
  from: text,
  to: text,
  request: text,
  reply: v.optional(v.picklist(replyKinds)),
  unread: v.optional(
    v.object({
      cause: v.optional(
        v.variant('kind', [
          v.object({ kind: v.literal('call'), f: text }),
          v.object({ kind: v.literal('timer'), f: v.optional(text) }),
          v.object({ kind: v.literal('health-check') }),
        ]),
      ),
      position: v.optional(number),
      isConnecting: v.optional(v.literal(true)),
      replyNumber: v.optional(number),
      sizes: v.object({ request: sizeRange, previous: sizeRange, reply: sizeRange }),
    }),
  ),
});
const only = v.optional(v.object({ share: probability, draw: number, frames: v.optional(probability) }));
const packetEffect = v.variant('type', [
  v.object({ type: v.literal('delay'), delay: number, jitter: number, only }),
  v.object({ type: v.literal('loss'), share: probability }),
  v.object({ type: v.literal('duplicate'), share: probability }),
  v.object({ type: v.literal('reorder'), share: probability, within: number }),
  v.object({ type: v.literal('hold'), only }),
  v.object({ type: v.literal('rate'), bytesPerSecond: number }),
  v.object({
    type: v.literal('message'),
    site: messageSiteSchema,
    effect: v.picklist(messageEffects),
  }),
]);
const flag = v.optional(v.literal(true));
const whole = (min: number) => v.pipe(number, v.safeInteger(), v.minValue(min));
const callSite = v.object({
  call: v.picklist(diskCallKinds),
  file: text,
  stack: text,
  code: text,
  functions: v.array(text),
  previous: text,
});
const stallSite = v.object({ call: v.picklist(['log', 'sync']), text, functions: v.array(text) });
const diskFault = v.variant('type', [
  v.object({ type: v.picklist(['torn', 'sync-error', 'full']) }),
  v.object({ type: v.literal('slow'), sync: number }),
  v.object({ type: v.literal('nearly-full'), bytes: whole(0) }),
  v.object({
    type: v.literal('call'),
    site: v.optional(callSite),
    occurrence: whole(1),
    effect: v.picklist(callEffects),
    persists: flag,
    changesNames: flag,
    failsRetry: flag,
    atStart: flag,
  }),
]);
const faultSchema = v.variant('kind', [
  v.object({ kind: v.literal('partition'), cut: links, severs: flag }),
  v.object({ kind: v.literal('kill'), nodes: nodeNames, power: flag, graceful: flag, upgrade: flag }),
  v.object({ kind: v.literal('pause'), nodes: nodeNames, shuffles: flag, thread: v.optional(stallSite) }),
  v.object({ kind: v.literal('clock'), nodes: nodeNames, skew }),
  v.object({ kind: v.literal('packets'), links, weather: packetEffect }),
  v.object({ kind: v.literal('disk'), nodes: nodeNames, trouble: diskFault }),
  v.object({
    kind: v.literal('corrupt'),
    nodes: nodeNames,
    damage: v.picklist(['flip', 'truncate']),
    draw: whole(0),
  }),
  v.object({ kind: v.literal('admin'), nodes: nodeNames, name: text }),
  v.object({ kind: v.literal('membership'), node: text, leads: flag, hasty: flag, adds: flag }),
]);

export const fault: v.GenericSchema<unknown, Fault> = v.custom<Fault>(
  (value) => v.is(faultSchema, value),
  ({ input }) => {
    const [issue] = v.safeParse(faultSchema, input).issues ?? [];
    const field = issue && v.getDotPath(issue);
    return `expected ${field ? `its ${field} to be ` : ''}${issue?.expected ?? 'a valid value'}, found ${issue?.received}`;
  },
);
/**
 * Accepts an observation if `describeObservation` can describe it. This rejects kinds that later versions have added.
 */
const observation = v.custom<Observation>(
  (value) => typeof ignoreErrors(() => describeObservation(value as Observation)) === 'string',
);
/**
 * The schema of an optional list in a mark. An unreadable list is read as empty, because dropping the whole mark could
 * turn a failure into a pass.
 */
const details = <Item>(item: v.GenericSchema<unknown, Item>) => v.exactOptional(v.fallback(v.array(item), []));
const effect = v.variant('kind', [
  v.object({ kind: v.literal('affected-call'), node: text }),
  v.object({ kind: v.picklist(['crashed', 'exited']), node: text, text }),
  v.object({ kind: v.literal('stalled-thread'), node: text, name: text, visit: stallSite, awaitedFrom: number }),
  v.object({
    kind: v.literal('lost-data'),
    node: text,
    bytes: number,
    metadataChanges: number,
    tornWrites: number,
    paths: v.array(text),
    fileCount: number,
  }),
]);
const nodeExit = v.custom<NodeExit>((value) =>
  v.is(v.object({ kind: v.picklist(exitKinds), circumstances: v.array(text) }), value),
);
const ruling = v.object({
  check: text,
  mode: v.picklist(['enforced', 'noted', 'skipped']),
  why: v.exactOptional(v.picklist(Object.keys(exemptions) as Exemption[])),
});
const answer = { id: number, kind: text, held: v.boolean(), text, effects: details(effect) };
const description = { nemesis: text, variant: text, targets: text, nodes: nodeNames };

const markSchema: v.GenericSchema<unknown, Mark> = v.variant('mark', [
  v.object({ mark: v.literal('begin'), id: number, ...description, fault }),
  v.object({ mark: v.literal('end'), id: number, kind: text }),
  v.object({ mark: v.picklist(['begun', 'ended']), ...answer }),
  v.object({
    mark: v.literal('phase'),
    phase: v.picklist(phases.filter((phase) => phase !== 'setup')),
    violated: v.optional(v.boolean()),
    bound: v.exactOptional(duration),
    interrupted: v.optional(v.boolean()),
    fellBehind: v.optional(v.boolean()),
    coverageGaps: v.optional(v.array(text)),
    missedTarget: v.optional(v.literal(true)),
    hadFailover: v.optional(v.boolean()),
    rulings: details(ruling),
    trace: v.nullish(v.object({ events: number, hash: text })),
  }),
  v.object({ mark: v.literal('leader'), node: text, term: v.nullable(number), group: v.exactOptional(text) }),
  v.object({ mark: v.literal('role'), node: text, role: text, term: v.nullable(number), leads: v.boolean() }),
  v.object({ mark: v.literal('leaderless'), writers: nodeNames, group: v.exactOptional(text) }),
  v.object({
    mark: v.literal('groups'),
    node: text,
    groups: v.array(
      v.object({
        name: text,
        leads: v.boolean(),
        term: v.exactOptional(number),
        leaderless: v.exactOptional(v.literal(true)),
      }),
    ),
  }),
  v.object({ mark: v.literal('led-majority'), node: text, since: number }),
  v.object({
    mark: v.literal('finding'),
    kind: text,
    node: text,
    at: number,
    text,
    nodes: details(text),
    exit: v.exactOptional(v.fallback(v.optional(nodeExit), undefined)),
  }),
  v.object({
    mark: v.literal('false-suspicion'),
    node: text,
    suspect: text,
    life: number,
    at: number,
    wasAlive: v.boolean(),
  }),
  v.object({
    mark: v.literal('broken-ring'),
    summary: text,
    nodes: v.array(v.object({ node: text, position: number, successor: v.nullable(text) })),
  }),
  v.object({
    mark: v.literal('warning'),
    warning: v.object({
      kind: v.picklist(warningKinds),
      at: number,
      nodes: nodeNames,
      term: number,
      group: v.exactOptional(text),
      isFromStatus: v.exactOptional(v.literal(true)),
      text,
    }),
  }),
  v.object({ mark: v.literal('version'), node: text, version: text }),
  v.object({ mark: v.literal('member'), node: text, id: text }),
  v.object({ mark: v.literal('refusal'), node: text, call: text, at: number }),
  v.object({ mark: v.literal('failed-restart'), node: text, since: number, error: text }),
  v.object({ mark: v.literal('timing'), timeLimit: duration, ...timingFields }),
  v.object({ mark: v.picklist(['note', 'remark']), text, observations: details(observation) }),
  v.object({ mark: v.literal('observation'), observation }),
  v.object({ mark: v.literal('counters'), counters: v.record(text, number) }),
  v.object({ mark: v.literal('unconverged'), nodes: v.array(text), bound: v.nullable(duration) }),
  v.object({ mark: v.literal('peek'), round: number, node: text, values: v.record(text, json) }),
]);

export interface MarkEvent {
  readonly index: number;
  /** Nanoseconds since the start of the run. */
  readonly at: number;
  readonly mark: Mark;
}

export const markEvent = (at: Instant, mark: Mark): Omit<HistoryEvent, 'index'> => ({
  time: at,
  process: 'nemesis',
  type: 'info',
  f: markFunction(mark),
  key: null,
  value: mark as unknown as Value,
});

/**
 * Returns the marks of a history, in order. Ignores events of the process `nemesis` that are not marks, and the
 * `leader` marks of groups that turned out to be leaderless.
 */
export function marksOf(events: readonly HistoryEvent[]): readonly MarkEvent[] {
  const marks: MarkEvent[] = [];
  for (const event of nemesisEventsIn(events)) {
    const parsed = v.safeParse(markSchema, event.value);
    if (parsed.success) marks.push({ index: event.index, at: event.time, mark: parsed.output });
  }
  return withoutFalseLeaders(marks);
}

/** Removes the `leader` marks of the groups that turned out to be leaderless. */
export function withoutFalseLeaders(marks: readonly MarkEvent[]): readonly MarkEvent[] {
  const leaderless = new Set(marks.flatMap(({ mark }) => (mark.mark === 'leaderless' ? [mark.group] : [])));
  return marks.filter(({ mark }) => mark.mark !== 'leader' || !leaderless.has(mark.group));
}

/** The start of the main phase, or null if the run ended during setup. */
export const mainPhaseStart = (marks: readonly MarkEvent[]): Instant | null =>
  (marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'main')?.at ?? null) as Instant | null;

/**
 * Returns the marks since the last `resume` phase started, or all marks if the run has none. That phase writes to the
 * recovered cluster or restarts it once more.
 */
export const sinceLastResume = (marks: readonly MarkEvent[]): readonly MarkEvent[] =>
  marks.slice(marks.findLastIndex(({ mark }) => mark.mark === 'phase' && mark.phase === 'resume') + 1);

/** The mark that starts the final reads. Reads before a second recovery are not final, because writes follow them. */
export const findFinalPhase = (marks: readonly MarkEvent[]): MarkEvent | undefined =>
  sinceLastResume(marks).find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final');

/** Returns the observations that have no dedicated type of mark. */
export const observationsIn = (marks: readonly MarkEvent[]): readonly Observation[] =>
  marks.flatMap(({ mark }) => {
    if (mark.mark === 'observation') return mark.observation;
    return mark.mark === 'remark' || mark.mark === 'note' ? (mark.observations ?? []) : [];
  });

export const warningsIn = (marks: readonly MarkEvent[]): readonly NodeWarning[] =>
  marks.flatMap(({ mark }) => (mark.mark === 'warning' ? [mark.warning] : []));

function markFunction(mark: Mark): string {
  if (mark.mark === 'begin') return `start-${mark.fault.kind}`;
  if (mark.mark === 'begun') return `start-${mark.kind}`;
  return mark.mark === 'end' || mark.mark === 'ended' ? `stop-${mark.kind}` : mark.mark;
}
