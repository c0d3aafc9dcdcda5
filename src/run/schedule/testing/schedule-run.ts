/** Runs a schedule of test nemeses in virtual time, against a scripted environment. */
import { Heap } from '../../../core/heap.ts';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { seeded } from '../../../core/random.ts';
import { instant, milliseconds, plus, seconds, type Duration, type Instant } from '../../../core/time.ts';
import { type Result, type FaultId, type ThreadStall, success } from '../../../environments/faults.ts';
import type { CompletedOperation } from '../scheduler.ts';
import type { Nemesis, NemesisView, PlannedFault } from '../../../nemesis/nemesis.ts';
import { type WaveOptions, WaveSchedule } from '../real/wave-schedule.ts';
import { type FaultSchedule, Schedule, type ScheduleInput, type SchedulePlan } from '../schedule.ts';
import { type FaultChange, type FaultRecord, type ScheduleEffects } from '../fault-record.ts';
import { follower } from '../../../nemesis/testing/view.ts';

export const nodes = nodeNames(3);
export const confirmation: Result<string> = { ok: true, value: 'seen' };
export const interval = seconds(10);

/** The response times of the environment. Null means that it never responds. */
export interface Environment {
  readonly start?: Duration | null;
  readonly end?: Duration | null;
  readonly inspect?: Duration | null;
  /** Delay until an awaited input or a step countdown fires, always on the first node. Default: never. */
  readonly inputDelay?: Duration | null;
  readonly result?: Result<string>;
  /** Returns a node's response to an inspection. Default: it is a follower. */
  readonly respond?: (node: NodeId, now: Instant, faults: readonly FaultRecord[]) => Result<Inspection>;
}

interface Run
  extends
    Environment,
    Pick<
      SchedulePlan,
      | 'waitsForWorkload'
      | 'shortFaults'
      | 'script'
      | 'matchesRoles'
      | 'assumes'
      | 'stopsRemoved'
      | 'hasQuietPeriods'
      | 'anyVariant'
    > {
  readonly nemeses: readonly Nemesis[];
  readonly seed?: number;
  /** Default: three nodes. */
  readonly nodes?: readonly NodeId[];
  /** Whether a requested write succeeds, which takes 10 ms. Default: no request completes. */
  readonly acceptsWrite?: (node: NodeId, now: Instant, faults: readonly FaultRecord[]) => boolean;
  /** Returns the node whose step completes a countdown. Default: the first node. */
  readonly stepper?: (faults: readonly FaultRecord[]) => NodeId;
  readonly stopAt: Duration;
  /** Client operations to report to the schedule, with their completion times. */
  readonly completed?: readonly (CompletedOperation & { readonly at: Duration })[];
  /** Thread stalls to report to the schedule, with their start times. */
  readonly stalls?: readonly { readonly at: Duration; readonly fault: ThreadStall }[];
}

interface Change {
  readonly at: Instant;
  readonly change: FaultChange;
  readonly fault: FaultRecord;
}

export interface RunResult<S = Schedule> {
  readonly changes: readonly Change[];
  /** The requests to the environment, in order, for example `start 1`. */
  readonly requests: readonly string[];
  readonly clientRequests: readonly {
    readonly at: Instant;
    readonly node: NodeId;
    readonly purpose: string;
    readonly key: string | undefined;
  }[];
  /** When the schedule moved the clients to new keys. */
  readonly keyChanges: readonly Instant[];
  readonly doneAt: Instant | null;
  readonly finishedAt: Instant | null;
  /** The end of the last client pause. */
  readonly pausedUntil: Instant;
  readonly doneTimes: number;
  /** The last state of each fault. */
  readonly faults: readonly FaultRecord[];
  readonly schedule: S;
}

const defaultTimes = { start: milliseconds(5), end: milliseconds(5), inspect: milliseconds(1), inputDelay: null };

export const run = (options: Run): RunResult => runWith((plan) => new Schedule(plan), options);

export const runWaves = (waves: WaveOptions, options: Run): RunResult<WaveSchedule> =>
  runWith((plan) => new WaveSchedule(plan, waves), options);

function runWith<S extends FaultSchedule>(create: (plan: SchedulePlan) => S, options: Run): RunResult<S> {
  const { nemeses, seed = 1, stopAt, result = confirmation, completed = [], stalls = [], ...more } = options;
  const { start, end, inspect, inputDelay, respond, acceptsWrite, stepper, ...plan } = { ...defaultTimes, ...more };
  const selections = nemeses.map((nemesis) => ({ nemesis, variants: nemesis.variants }));
  const schedule = create({ nodes, ...plan, selections, interval, random: seeded(seed) });
  const queue = new Heap<() => unknown>();
  const changes: Change[] = [];
  const requests: string[] = [];
  const clientRequests: RunResult['clientRequests'][number][] = [];
  const keyChanges: Instant[] = [];
  const faults = new Map<FaultId, FaultRecord>();
  let now = instant(0);
  let doneAt: Instant | null = null;
  let doneTimes = 0;
  let pausedUntil = now;
  let finishedAt: Instant | null = null;
  let wakes = 0;
  const step = (input: ScheduleInput): void => schedule.step(now, input, effects);
  const later = (delay: Duration | null, input: ScheduleInput): void => {
    if (delay === 0) step(input);
    else if (delay !== null) queue.push(plus(now, delay), () => step(input));
  };
  const inspection = (node: NodeId) => respond?.(node, now, [...faults.values()]) ?? success(follower);
  const effects: ScheduleEffects = {
    start(id) {
      requests.push(`start ${id}`);
      later(start, { kind: 'started', id, result });
    },
    end(id) {
      requests.push(`end ${id}`);
      later(end, { kind: 'ended', id, result });
    },
    inspect: (requestId, node) => later(inspect, { kind: 'inspected', requestId, node, result: inspection(node) }),
    awaitInput: (requestId) => later(inputDelay, { kind: 'nodeInput', requestId, nodes: nodes.slice(0, 1) }),
    watchTriggers: () => {},
    countSteps() {
      const stepped = stepper === undefined ? nodes.slice(0, 1) : [stepper([...faults.values()])];
      later(inputDelay, { kind: 'triggered', trigger: { kind: 'counted', nodes: stepped } });
    },
    sendRequest(node, purpose, key) {
      clientRequests.push({ at: now, node, purpose, key });
      if (purpose === 'write' && acceptsWrite?.(node, now, [...faults.values()]) === true)
        later(milliseconds(10), { kind: 'completed', f: 'write', key: 'k', node, result: 'write-ok', wroteAfter: now });
    },
    readKey: (node, key) => void clientRequests.push({ at: now, node, purpose: 'read', key }),
    replaceKeys: () => void keyChanges.push(now),
    pauseClients: (until) => void (pausedUntil = until),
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
  for (const { at, ...operation } of completed) queue.push(at, () => step({ kind: 'completed', ...operation }));
  for (const { at, fault } of stalls) queue.push(at, () => step({ kind: 'stalled', fault }));
  for (let turn = 0; queue.size > 0; turn++) {
    if (turn > 100_000) throw new Error('The schedule did not terminate');
    now = instant(queue.nextAt);
    queue.pop()?.();
  }
  return {
    changes,
    requests,
    clientRequests,
    keyChanges,
    doneAt,
    finishedAt,
    pausedUntil,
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

interface NemesisOptions {
  readonly favoured?: readonly string[];
  readonly plan?: (variant: string, view: NemesisView) => PlannedFault | null;
}

export const nemesis = (
  name: string,
  variants: readonly string[],
  { favoured = [], plan = () => paused }: NemesisOptions = {},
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
