/**
 * `explore --sweep`: lists the disk calls of one simulated run, and repeats that run with one fault at one call site
 * each time, as SQLite's I/O error tests do.
 */
import { availableParallelism } from 'node:os';
import { type Definitions, listReadySystems } from '../../catalogue/configuration.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Test, survivalOf } from '../../run/plan/plan.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { simulated } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { startClock } from '../explore/time-budget.ts';
import { type ExploreOptions, defaultResultsFolder } from '../options.ts';
import { buildRequest } from '../request.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SavedRun, saveRuns } from '../seeds/campaign.ts';
import { runInOrder } from '../seeds/run-in-order.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import type { SeedResult } from '../seeds/seed-result.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import { requireFolder } from '../writable.ts';
import { runBaseline } from './baseline.ts';
import { type SweepCase, planCases } from './cases.ts';
import { type CaseResult, type SweepResults, countSites, groupFailedCases, toCaseResult } from './results.ts';
import { saveCase, saveOnlyPlan } from './save-case.ts';

export type SweepEvent =
  | { readonly type: 'planned'; readonly test: Test }
  | { readonly type: 'listed'; readonly calls: number; readonly sites: number; readonly cases: number }
  | { readonly type: 'case-finished'; readonly result: CaseResult }
  /** Saving the failures and shrinking the first one come next. */
  | { readonly type: 'judged'; readonly results: SweepResults };

export interface SweepResult {
  readonly setup: Setup;
  readonly results: SweepResults;
  /** The run without a fault at a call. If it has not passed, it is saved, and no case was run. */
  readonly baseline: FinishedRun;
  /** The first failure of each site, by the name of the site. */
  readonly saved: ReadonlyMap<string, SavedRun>;
  readonly shrunk: ShrunkFailure | null;
  readonly seconds: number;
}

interface FailedCase {
  readonly planned: SweepCase;
  readonly result: SeedResult;
  readonly folder: RunFolder;
}

/** Further failures are saved without a report. */
const maxSavedRuns = 5;

export async function sweep(
  options: ExploreOptions,
  definitions: Definitions,
  observer: Observer<SweepEvent>,
  signal: AbortSignal,
): Promise<SweepResult> {
  const isOutOfTime = options.for && startClock(options.for);
  const start = performance.now();
  const { setup, test } = planSweep(options, definitions, observer);
  observer.emit({ type: 'planned', test });
  const whole = await runBaseline(setup, signal);
  if (whole.run.report.outcome.exitCode !== 0 || signal.aborted) {
    const again = signal.aborted
      ? whole.run
      : await saveCase(setup, whole.request, saveOnlyPlan(setup, whole.request), signal);
    // A node program has a simulated disk only while its calls are listed, so its second run may differ.
    const baseline = again.report.outcome.exitCode === 0 ? whole.run : again;
    const results = { cases: [], planned: 0, isOutOfTime: false };
    return { setup, results, baseline, saved: new Map(), shrunk: null, seconds: (performance.now() - start) / 1000 };
  }
  const baselines = [...(await runAlone(setup, test, options, signal)), whole];
  const all = baselines.flatMap((one) => planCases(one, survivalOf(test) === 'power'));
  const cases = selectCases(all, options);
  observer.emit({ type: 'listed', calls: whole.calls.length, sites: countSites(cases), cases: cases.length });
  await using pool = new SeedPool(setup.chosen.reason, options.jobs ?? availableParallelism());
  const finished: CaseResult[] = [];
  const firstFailures = new Map<string, FailedCase>();
  const caseOf = (index: number): SweepCase => cases[index] as SweepCase;
  const onResult = (run: SeedResult, index: number): void => {
    const [planned, result] = [caseOf(index), toCaseResult(caseOf(index), run)];
    finished.push(result);
    // Save the plan at once, so that it survives an interruption.
    if (result.outcome === 'failed' && !firstFailures.has(result.siteId))
      firstFailures.set(result.siteId, { planned, result: run, folder: saveOnlyPlan(setup, planned.request) });
    observer.emit({ type: 'case-finished', result });
  };
  const onError = (error: unknown): void => note(observer, `The remaining cases could not be run. ${messageOf(error)}`);
  const runners = pool.runners((index) => caseOf(index).request, undefined, { signal });
  await runInOrder({ first: 0, count: cases.length, isOutOfTime, onResult, onError }, runners, signal);
  const results = { cases: finished, planned: cases.length, isOutOfTime: isOutOfTime?.() === true };
  const seconds = (performance.now() - start) / 1000;
  observer.emit({ type: 'judged', results });
  const failures = groupFailedCases(finished).flatMap(([first]) => firstFailures.get(first.siteId) ?? []);
  const saved = new Map<string, SavedRun>();
  const toSave = signal.aborted ? 0 : maxSavedRuns;
  for (const [index, { planned, result, folder }] of failures.entries()) {
    const [attempt] = await saveRuns(index < toSave ? [result] : [], () =>
      saveCase(setup, planned.request, folder, signal),
    );
    const { run = null, error = null } = attempt ?? {};
    saved.set(planned.siteId, { result, run, error, ...(run === null && { unfinished: folder }) });
  }
  const [first] = options.shrink === false ? [] : failures;
  const shrunk = first
    ? await shrinkCase(setup, first, saved.get(first.planned.siteId)?.run ?? null, pool, signal)
    : null;
  return { setup, results, baseline: whole.run, saved, shrunk, seconds };
}

const excludedOptions = {
  nemesis: '--nemesis',
  nemesisInterval: '--nemesis-interval',
  faultPattern: '--fault-pattern',
  search: '--search',
  seeds: '--seeds',
  recoveryTime: '--recovery-time',
  checkDeterminism: '--check-determinism',
} as const;

/** Throws a UsageError if a flag conflicts with `--sweep`, or needs it. Call it before starting a Compose project. */
export function checkSweepOptions(options: ExploreOptions): void {
  if (options.sweep !== true) {
    if ((options.site ?? options.skipSite) === undefined) return;
    throw new UsageError('--site and --skip-site select the call sites of a sweep. Add --sweep.');
  }
  const pattern = Object.values(options.faultPattern ?? {}).find((value) => value !== undefined);
  const chosen = { ...options, faultPattern: pattern };
  for (const [name, flag] of Object.entries(excludedOptions))
    if (chosen[name as keyof typeof excludedOptions] !== undefined)
      throw new UsageError(`--sweep chooses its own faults for one seed. Remove ${flag}.`);
}

function planSweep(options: ExploreOptions, definitions: Definitions, observer: Observer) {
  const { catalogue } = definitions;
  const { store = defaultResultsFolder, keepData } = options;
  const given = buildRequest({ ...options, liveness: false }, definitions, listReadySystems(catalogue));
  const system = catalogue.systems[given.system];
  const hasProject = system?.kind === 'service' && system.project !== undefined;
  const request = { ...given, nodeCount: given.nodeCount ?? system?.nodeCount ?? (hasProject ? undefined : 3) };
  const setup: Setup = { request, chosen: simulated(), catalogue, store, keepData, observer };
  requireFolder(store, '--store');
  const test = planTest(setup, request.seed);
  if (!capabilitiesOf(test.system).isSupervised)
    throw new UsageError(
      `--sweep needs a store or a node program, because ${given.system} has no real files. Remove --sweep, and add --nemesis disk.`,
    );
  if (survivalOf(test) === 'nothing')
    throw new UsageError(
      `With these options, the data of ${given.system} need not survive a kill, so a sweep has nothing to check. Turn persistence on, or correct survives in its definition.`,
    );
  return { setup, test };
}

/** Replicas hide the damage to one node's files, so a cluster of one node is swept too, if the store allows one. */
async function runAlone(setup: Setup, test: Test, { nodeCount }: ExploreOptions, signal: AbortSignal) {
  if (nodeCount !== undefined || test.plan.nodes.length === 1) return [];
  const skip = (reason: string): [] => {
    note(setup.observer, `A cluster of one node is not swept. ${reason.split('\n', 1).join('')}`);
    return [];
  };
  const alone = { ...setup, request: { ...setup.request, nodeCount: 1 } };
  try {
    planTest(alone, alone.request.seed);
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
  return await runBaseline(alone, signal).then(
    (one) => (one.run.report.outcome.exitCode === 0 ? [one] : skip(one.run.report.outcome.headline)),
    (error: unknown) => (error instanceof UsageError ? skip(error.message) : Promise.reject(error)),
  );
}

const matches = ({ siteId, problem: { site: own } }: SweepCase, text: string): boolean =>
  siteId === text || [`${own.call} ${own.file}`, ...own.functions].some((name) => name.includes(text));

/** Sorts the cases, and applies `--site`, `--skip-site` and `--shard`. Each shard gets cases of every rank. */
function selectCases(all: readonly SweepCase[], { site, skipSite = [], shard }: ExploreOptions): readonly SweepCase[] {
  if (all.length === 0)
    throw new UsageError(
      'The nodes changed no file in their data folders, so there is nothing to sweep. Keep the data in me.folder, or in a volume of a Compose project.',
    );
  const unknown = [...(site ?? []), ...skipSite].find((text) => !all.some((one) => matches(one, text)));
  if (unknown !== undefined)
    throw new UsageError(
      `No call site matches "${unknown}". Give a site from the table of a sweep, or a part of its call, file or functions.`,
    );
  return all
    .filter((one) => (site?.some((text) => matches(one, text)) ?? true) && !skipSite.some((text) => matches(one, text)))
    .toSorted((one, other) => one.rank - other.rank)
    .filter((_, index) => shard === undefined || index % shard.count === shard.index - 1);
}

async function shrinkCase(
  setup: Setup,
  { planned: { siteId, request }, result }: FailedCase,
  run: FinishedRun | null,
  pool: SeedPool,
  signal: AbortSignal,
): Promise<ShrunkFailure | null> {
  if (run === null) return null;
  const { plan } = planTest({ ...setup, request }, request.seed);
  const name = `the failure at site ${siteId}`;
  return await shrinkFailure(setup, { name, result, run, plan, pool, budget: 'explore' }, signal);
}
