/**
 * A disk sweep starts with one run, the baseline, which records the store's disk calls. While the workload runs, the
 * baseline calls each admin function (such as a compaction) on each node, and then kills and restarts all nodes. Each
 * case of the sweep repeats the baseline up to one disk call, and injects a fault there.
 */
import { join } from 'node:path';
import { effectsOf, pairOperations } from 'knossos-ts';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, inSeconds, instant, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { adminFunctions } from '../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, supportsLargeValues } from '../../run/plan/plan.ts';
import { mainPhase } from '../../run/facts/recording.ts';
import { mainPhaseStart, marksOf } from '../../run/history/marks.ts';
import type { ScriptedFault } from '../../run/schedule/scripted-scheduler.ts';
import { type Settings, formatSettings } from '../../core/options/settings.ts';
import { seeded } from '../../core/random.ts';
import { addDeletes, drawSystem } from '../explored-options.ts';
import { note } from '../events.ts';
import { userSettings } from '../request.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type Listing, runListing } from './listing.ts';
import { loadOf } from '../../run/plan/load.ts';

export interface Baseline extends Listing {
  /** The times at which writes were acknowledged, in ascending order. They count from the start of the main phase. */
  readonly acknowledgedAt: readonly number[];
  /** When all nodes are killed, since the start of the main phase. */
  readonly killedAt: number;
  /** Where and when each admin function, such as a compaction, ran. Times count from the start of the main phase. */
  readonly adminCalls: readonly { readonly nodes: readonly string[]; readonly from: number; readonly to: number }[];
  /**
   * Whether the workload detects lost data only by dumping the store before and after a restart, as `commands` does.
   */
  readonly comparesDumps: boolean;
  readonly pace: Pace;
  readonly sizes: ValueSizes;
}

/** Workload settings that set the size of written values, such as `{ 'value-bytes': 6000 }`. */
type ValueSizes = Load['settings'];

export interface Pace {
  /** The time that the schedule allows for one call of an admin function. */
  readonly admin: Duration;
  /** The time that the schedule allows for a node to start or restart, until it serves clients. */
  readonly recovery: Duration;
}

/** The gap between two steps of the baseline, in which the clients write. A killed node also stays down this long. */
export const pause: Duration = milliseconds(400);

const firstPace: Pace = { admin: milliseconds(500), recovery: seconds(1) };

const slowRecovery = seconds(2);

/**
 * Returns extra running time for a store that takes over 2 s to restart: its recovery time multiplied by `count`.
 * Operations fail while a store restarts, and a run with too few successful operations is inconclusive.
 */
export const outlast = ({ recovery }: Pace, count: number): number => (recovery > slowRecovery ? count * recovery : 0);

const maxAttempts = 3;

const withMargin = (time: number): Duration => nanoseconds(Math.ceil(1.2 * time));

/**
 * The baseline makes at least this many admin calls, because a store may treat its first snapshot or compaction
 * differently from later ones.
 */
const minAdminCalls = 3;

/**
 * Uses many keys with few writes each. A lost write is then rarely overwritten before the final reads can detect it.
 */
const workloadSettings = { keys: 10, 'operations-per-key': 6, read: 10, write: 90, cas: 0 };

/**
 * The workload `commands` sends only 3 rounds of commands here, because every test case of the sweep must repeat them.
 */
const roundSettings = { rounds: 3, burst: 150 };

/**
 * The value sizes that a sweep tries, largest first. It falls back to smaller values because a store may reject large
 * ones. Large values reach more bugs: only a write that spans two disk blocks can be torn, and a very large write
 * overflows the store's buffers.
 */
const valueSizes: readonly ValueSizes[] = [
  { 'value-bytes': 6000, 'large-value-bytes': 96_000 },
  { 'value-bytes': 6000 },
  {},
];

/**
 * Uses the seed to pick values for the system's options, such as a low snapshot threshold. Each value comes from the
 * option's `explored` list. Skips options that have no such list, or that the user has set.
 */
export function drawExplored(setup: Setup): Settings {
  const { request } = setup;
  const test = planTest(setup, request.seed);
  return drawSystem(userSettings(request, test).system, test, seeded(request.seed).fork('store options'), 0);
}

/**
 * Runs the workload and records the store's disk calls. The clients write large values. If the run does not pass, it is
 * repeated with smaller values.
 */
export async function runBaseline(setup: Setup, signal: AbortSignal): Promise<Baseline> {
  let baseline = await runAtPace(setup, valueSizes[0] ?? {}, signal);
  for (const smaller of valueSizes.slice(1)) {
    const { outcome } = baseline.run.report;
    const rejected = formatSettings(baseline.sizes).join(',');
    if (outcome.exitCode === 0 || signal.aborted || !addsLargeValues(setup)) break;
    baseline = await runAtPace(setup, smaller, signal);
    if (baseline.run.report.outcome.exitCode === 0)
      note(
        setup.observer,
        `The cases use shorter values, because a run with large ones did not pass. To see why, add --set ${rejected}. ${outcome.headline}`,
      );
  }
  return baseline;
}

/**
 * Records the store's disk calls again. This time, the nodes start from data folders in which the store is installed.
 */
export const runPrepared = (setup: Setup, { sizes }: Baseline, signal: AbortSignal): Promise<Baseline> =>
  runAtPace({ ...setup, request: { ...setup.request, prepared: true } }, sizes, signal);

function addsLargeValues(setup: Setup): boolean {
  const test = planTest(setup, setup.request.seed);
  return supportsLargeValues(test) && !Object.hasOwn(userSettings(setup.request, test).workload, 'value-bytes');
}

/** Runs the baseline, and repeats it with longer gaps if its admin calls or its restart took longer than scheduled. */
async function runAtPace(given: Setup, sizes: ValueSizes, signal: AbortSignal): Promise<Baseline> {
  const setup = await waitingForRounds(given, signal);
  let baseline = await listCalls(setup, sizes, firstPace, signal);
  for (let attempt = 1; attempt < maxAttempts && !signal.aborted; attempt++) {
    const pace = measurePace(baseline);
    if (pace.admin <= baseline.pace.admin && pace.recovery <= baseline.pace.recovery) return { ...baseline, pace };
    if (baseline.run.report.outcome.exitCode === 1) break;
    const slower = { admin: withMargin(pace.admin), recovery: withMargin(pace.recovery) };
    baseline = await listCalls(setup, sizes, slower, signal);
  }
  return baseline;
}

/**
 * Delays the sweep's faults until the workload has sent its last command, because the expected data would be unknown if
 * a node crashed during a command. Returns the setup unchanged unless the workload ends by itself, as `commands` does.
 */
async function waitingForRounds(setup: Setup, signal: AbortSignal): Promise<Setup> {
  const { workload, plan } = planTest(setup, setup.request.seed);
  if (!loadOf({ workload }).endsItself) return setup;
  const loaded = withLoad(setup, { rate: 40, concurrency: '1', settings: roundSettings });
  const request = (): PlanRequest => ({ ...loaded, nemesis: ['none'], timeLimit: undefined });
  const { run } = await runListing(setup, { request, end: 0 }, signal);
  const main = mainPhase(marksOf(run.history));
  const length = main === null ? 0 : inSeconds(nanoseconds(main.to - main.from));
  // `planTest` rejects a time limit that is too short for a random fault. It sees this request before the scheduled
  // faults replace the random ones.
  const least = inSeconds(plan.nemesisInterval) + 1;
  return { ...setup, request: { ...loaded, timeLimit: Math.max(least, length) + (setup.request.timeLimit ?? 0) } };
}

/** Returns a fault that lasts from `at` until `until`. Both times count from the start of the main phase. */
export const schedule = (fault: Fault & { nodes: readonly NodeId[] }, at: number, until: number): ScriptedFault => ({
  nemesis: fault.kind,
  variant: fault.kind === 'admin' ? fault.name : fault.kind === 'disk' ? fault.trouble.type : 'scheduled',
  targets: `${fault.kind === 'admin' ? `${fault.name} on ` : ''}${fault.nodes.join(' ')}`,
  nodes: fault.nodes,
  fault,
  at: instant(at),
  until: instant(until),
});

/** Returns the request for a run that injects `faults`, and whose main phase ends at `end`. */
export const withFaults = (request: PlanRequest, faults: readonly ScriptedFault[], end: number): PlanRequest => ({
  ...request,
  schedule: { file: 'the schedule', timesFrom: 'main-phase', faults },
  timeLimit: Math.ceil(10 * inSeconds(nanoseconds(end))) / 10,
});

/**
 * Points the request at `folder/schedule.json`, the saved list of the run's faults. harness prints this path in the
 * command that repeats the run.
 */
export const scheduleIn = (request: PlanRequest, folder: string): PlanRequest => ({
  ...request,
  schedule: request.schedule && { ...request.schedule, file: join(folder, 'schedule.json') },
});

/** The default client load of a sweep. The user's options override it. Settings that the workload lacks are ignored. */
interface Load extends Required<Pick<PlanRequest, 'rate' | 'concurrency'>> {
  readonly settings: { readonly [name: string]: number };
}

export function withLoad(setup: Setup, { rate, concurrency, settings }: Load): PlanRequest {
  const { request } = setup;
  const test = planTest(setup, request.seed);
  const given = userSettings(request, test).workload;
  const names = test.workload.options.map(({ name }) => name);
  const own = Object.entries(settings).filter(([name]) => names.includes(name) && !Object.hasOwn(given, name));
  return {
    ...request,
    workload: test.plan.workload,
    rate: request.rate ?? rate,
    concurrency: request.concurrency ?? concurrency,
    set: { ...request.set, ...Object.fromEntries(own.map(([name, value]) => [`workload.${name}`, value])) },
  };
}

function planFaults({ system, plan: { nodes } }: Test, pace: Pace): readonly ScriptedFault[] {
  const cycle = adminFunctions(system).flatMap((name) => nodes.map((node) => ({ name, node })));
  const calls = cycle.length === 0 ? [] : Array.from({ length: Math.ceil(minAdminCalls / cycle.length) }, () => cycle);
  const admin = calls.flat().map(({ name, node }, index) => {
    const at = 2 * pause + index * pace.admin;
    return schedule({ kind: 'admin', nodes: [node], name }, at, at);
  });
  const killedAt = Math.max(4 * pause, (admin.at(-1)?.at ?? 0) + pace.admin + pause);
  return [...admin, schedule({ kind: 'kill', nodes }, killedAt, killedAt + pause)];
}

async function listCalls(setup: Setup, sizes: ValueSizes, pace: Pace, signal: AbortSignal): Promise<Baseline> {
  const { seed, timeLimit } = setup.request;
  const faults = planFaults(planTest(setup, seed), pace);
  // In a disk sweep, `timeLimit` holds `--extra-load-time`: the clients run this much longer before the first fault.
  const delay = timeLimit === undefined ? 0 : seconds(timeLimit);
  const delayed = faults.map((one) => ({ ...one, at: instant(one.at + delay), until: instant(one.until + delay) }));
  const killedAt = delayed.at(-1)?.at ?? 0;
  const end = killedAt + pause + pace.recovery + pause;
  const settings = (): Load['settings'] => {
    const test = planTest(setup, seed);
    const deletes = addDeletes(userSettings(setup.request, test).workload, test);
    return { ...(addsLargeValues(setup) && sizes), ...deletes, ...workloadSettings };
  };
  const request = (): PlanRequest =>
    withFaults(withLoad(setup, { rate: 40, concurrency: '3n', settings: settings() }), delayed, end + outlast(pace, 1));
  const listing = await runListing(setup, { request, end, listsCalls: true }, signal);
  const { history } = listing.run;
  const mainAt = mainPhaseStart(marksOf(history)) ?? Infinity;
  const acknowledgedAt = pairOperations(history)
    .flatMap((one) => (one.type === 'ok' && !effectsOf(one).readOnly ? one.completedAt - mainAt : []))
    .toSorted((one, other) => one - other);
  const adminCalls = listing.run.report.faults.flatMap(({ kind, nodes, begunAt, endedAt }) =>
    kind === 'admin' ? { nodes, from: begunAt - mainAt, to: (endedAt ?? begunAt) - mainAt } : [],
  );
  const comparesDumps = loadOf(planTest(setup, seed)).checksRecovery;
  return { ...listing, acknowledgedAt, adminCalls, comparesDumps, sizes, killedAt, pace };
}

function measurePace({ run: { report, history }, pace }: Baseline): Pace {
  const calls = report.faults.filter(({ kind, proof }) => kind === 'admin' && proof.held);
  const admin = Math.max(firstPace.admin, ...calls.map(({ begunAt, endedAt }) => (endedAt ?? begunAt) - begunAt));
  const { endedAt, recovery: measured } = report.faults.find(({ kind }) => kind === 'kill') ?? {};
  // If no write succeeded after the restart, estimate the recovery time from the last successful read.
  const readAt = pairOperations(history).findLast(({ type }) => type === 'ok')?.completedAt ?? 0;
  const recovery = measured ?? Math.max(pace.recovery + pause, readAt - (endedAt ?? Infinity));
  return { admin: nanoseconds(admin), recovery: withMargin(recovery) };
}
