/** Runs a schedule of test nemeses on virtual time, in an environment that answers as the test specifies. */
import { Heap } from '../../core/heap.ts';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { instant, milliseconds, plus, seconds, type Duration, type Instant } from '../../core/time.ts';
import type { Result, FaultId } from '../../environments/faults.ts';
import type { Served } from '../fault-lane.ts';
import type { Nemesis, NemesisView, PlannedFault } from '../nemesis.ts';
import { Schedule, type ScheduleInput, type SchedulePlan } from '../schedule.ts';
import { type FaultChange, type FaultRecord, type ScheduleEffects } from '../fault-record.ts';
import { follower } from './view.ts';

export const nodes = nodeNames(3);
export const proof: Result<string> = { ok: true, value: 'seen' };
export const interval = seconds(10);

/** The response times of the environment. Null: it never answers. */
export interface Environment {
  readonly begin?: Duration | null;
  readonly end?: Duration | null;
  readonly inspect?: Duration | null;
  /** When an awaited moment comes, always at the first node. Default: never. */
  readonly moment?: Duration | null;
  readonly answer?: Result<string>;
}

interface Run extends Environment, Pick<SchedulePlan, 'strikes' | 'script' | 'assumes' | 'stopsRemoved'> {
  readonly nemeses: readonly Nemesis[];
  readonly seed?: number;
  readonly stopAt: Duration;
  /** Operations of clients that end. */
  readonly served?: readonly (Served & { readonly at: Duration })[];
}

interface Change {
  readonly at: Instant;
  readonly change: FaultChange;
  readonly fault: FaultRecord;
}

export interface Played {
  readonly changes: readonly Change[];
  /** The requests to the environment, in order, for example `begin 1`. */
  readonly asked: readonly string[];
  readonly summoned: readonly { readonly at: Instant; readonly node: NodeId; readonly purpose: string }[];
  readonly doneAt: Instant | null;
  readonly finishedAt: Instant | null;
  /** The end of the last lull. */
  readonly silentUntil: Instant;
  readonly doneTimes: number;
  /** The last state of each fault. */
  readonly faults: readonly FaultRecord[];
  readonly schedule: Schedule;
}

export function run({ nemeses, seed = 1, stopAt, answer = proof, served = [], ...more }: Run): Played {
  const { begin = milliseconds(5), end = milliseconds(5), inspect = milliseconds(1), moment = null, ...plan } = more;
  const selections = nemeses.map((nemesis) => ({ nemesis, variants: nemesis.variants }));
  const schedule = new Schedule({ ...plan, selections, nodes, interval, random: seeded(seed) });
  const queue = new Heap<() => unknown>();
  const changes: Change[] = [];
  const asked: string[] = [];
  const summoned: Played['summoned'][number][] = [];
  const faults = new Map<FaultId, FaultRecord>();
  let now = instant(0);
  let doneAt: Instant | null = null;
  let doneTimes = 0;
  let silentUntil = now;
  let finishedAt: Instant | null = null;
  let wakes = 0;
  const step = (input: ScheduleInput): void => schedule.step(now, input, effects);
  const later = (delay: Duration | null, input: ScheduleInput): void => {
    if (delay === 0) step(input);
    else if (delay !== null) queue.push(plus(now, delay), () => step(input));
  };
  const effects: ScheduleEffects = {
    begin(id) {
      asked.push(`begin ${id}`);
      later(begin, { kind: 'begun', id, answer });
    },
    end(id) {
      asked.push(`end ${id}`);
      later(end, { kind: 'ended', id, answer });
    },
    inspect: (round, node) => later(inspect, { kind: 'inspected', round, node, answer: { ok: true, value: follower } }),
    awaitMoment: (round) => later(moment, { kind: 'moment', round, nodes: nodes.slice(0, 1) }),
    watchCues: () => {},
    countSteps: () => later(moment, { kind: 'cued', cue: { kind: 'counted', nodes: nodes.slice(0, 1) } }),
    summon: (node, purpose) => void summoned.push({ at: now, node, purpose }),
    lull: (until) => void (silentUntil = until),
    finished: () => void (finishedAt = now),
    wakeAt(at) {
      const mine = ++wakes;
      queue.push(at, () => mine === wakes && step({ kind: 'tick' }));
    },
    record(change, fault) {
      changes.push({ at: now, change, fault });
      faults.set(fault.id, fault);
    },
    done() {
      doneAt = now;
      doneTimes++;
    },
  };
  queue.push(stopAt, () => step({ kind: 'stop' }));
  step({ kind: 'tick' });
  for (const { at, ...operation } of served) queue.push(at, () => step({ kind: 'served', ...operation }));
  for (let turn = 0; queue.size > 0; turn++) {
    if (turn > 100_000) throw new Error('The schedule does not end');
    now = instant(queue.nextAt);
    queue.pop()?.();
  }
  return {
    changes,
    asked,
    summoned,
    doneAt,
    finishedAt,
    silentUntil,
    doneTimes,
    faults: [...faults.values()],
    schedule,
  };
}

export const paused: PlannedFault = {
  fault: { kind: 'pause', nodes: nodes.slice(0, 1) },
  targets: 'n1',
  nodes: nodes.slice(0, 1),
};

interface Making {
  readonly favoured?: readonly string[];
  readonly plan?: (variant: string, view: NemesisView) => PlannedFault | null;
}

export const nemesis = (
  name: string,
  variants: readonly string[],
  { favoured = [], plan = () => paused }: Making = {},
): Nemesis => ({
  name,
  summary: '',
  needs: ['pause'],
  variants: variants.map((variant) => ({
    name: variant,
    summary: '',
    minimumNodes: 1,
    favoured: favoured.includes(variant),
    plan: (view) => plan(variant, view),
  })),
});
