/** `test`: one run, or several with consecutive seeds. */
import type { Definitions } from '../../catalogue/configuration.ts';
import { traitsOf, type EnvironmentName } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { includesAll } from '../../core/options/nemesis-list.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { chooseConfinement } from '../../run/confinement.ts';
import { type PlanRequest, expand, listOmittedVariants } from '../../run/plan/expand.ts';
import { type Test, defaultsOf } from '../../run/plan/plan.ts';
import { timeLimitFor } from '../../run/plan/scheduled-faults.ts';
import { readSchedule } from '../../run/results/schedule-file.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { chooseEnvironment, openEnvironment, rejectCustomProtocolOnRealNodes, unlessAborted } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import { OpenEntries } from '../known-failures/open-entries.ts';
import { judgeOnlyRun } from '../known-verdict.ts';
import { type TestOptions, defaultResultsFolder } from '../options.ts';
import { buildRequest, requireProgram, requireSafeSeeds } from '../request.ts';
import { type Setup, planTest, runTest } from '../run-test.ts';
import { type BatchResult, runBatch } from '../seeds/run-batch.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { requireFolder } from '../writable.ts';
import { listPlanWarnings } from '../../run/judge/coverage/plan-warnings.ts';

export type TestEvent =
  /** The options are valid. Opening the environment comes next, and may take long. */
  | { readonly type: 'planned'; readonly test: Test; readonly request: PlanRequest }
  /** `--nemesis all` was resolved. Only an open environment knows which faults it supports. */
  | { readonly type: 'nemeses-selected'; readonly test: Test };

export type TestResult =
  /** `outcome` is the verdict of the command. It differs from the run's own if the run matches a known failure. */
  | { readonly kind: 'run'; readonly run: FinishedRun; readonly outcome: RunOutcome; readonly seconds: number }
  | { readonly kind: 'batch'; readonly batch: BatchResult; readonly setup: Setup; readonly seconds: number }
  | { readonly kind: 'interrupted' };

/**
 * Runs the command `test`. `defaultTimeLimit` is the time limit from the configuration. It is extended if the faults of
 * `--schedule` last longer, whereas an explicit `timeLimit` is not.
 */
export async function test(
  options: TestOptions & { readonly defaultTimeLimit?: number | undefined },
  definitions: Definitions,
  observer: Observer<TestEvent>,
  signal: AbortSignal,
): Promise<TestResult> {
  const { catalogue } = definitions;
  const { seeds = 1, store = defaultResultsFolder, keepData } = options;
  const asked = { ...buildRequest(options, definitions), schedule: loadSchedule(options) };
  const onProgramLine = followProgram(options, definitions, observer);
  const entries = new OpenEntries(options.failures);
  const pull = resolvePullPolicy(options.pull);
  rejectCustomProtocolOnRealNodes(catalogue.systems[asked.system], options.env);

  const choice = await chooseEnvironment(options.env, asked);
  const timeLimit = asked.timeLimit ?? coverSchedule(asked, choice.name, options.defaultTimeLimit);
  const request = { ...asked, timeLimit };
  const planned = expand(request, choice, catalogue);
  requireSafeSeeds(request.seed, seeds);
  // If this throws, the command may start again in the control container, so nothing must have been printed.
  chooseConfinement(planned, choice);
  observer.emit({ type: 'planned', test: planned, request });

  const chosen = await unlessAborted(openEnvironment(choice, [planned], { pull, observer }, signal), signal);
  if (chosen === null) return { kind: 'interrupted' };
  for (const warning of listPlanWarnings([planned], request, chosen.environment, catalogue)) note(observer, warning);
  const setup = await entries.addTo({ request, chosen, catalogue, store, keepData, observer, onProgramLine }, signal);
  const opened = planTest(setup, request.seed);
  if (includesAll(request.nemesis)) observer.emit({ type: 'nemeses-selected', test: opened });
  const omitted = listOmittedVariants(opened, catalogue);
  if (omitted.length > 0)
    note(
      observer,
      `Left out: ${omitted.join(', ')}. Name a variant with --nemesis to inject it, or to see why it is unsupported.`,
    );

  return seeds === 1 ? await runOnce(setup, opened, signal) : await runMany(setup, seeds, signal);
}

async function runOnce(setup: Setup, planned: Test, signal: AbortSignal): Promise<TestResult> {
  const { emit, writeReports } = setup.observer;
  const start = performance.now();
  using grace = traitsOf(planned.plan.environment).hasVirtualTime ? new GracePeriod(signal, planned.system) : null;
  const chosen = { ...setup.chosen, environment: grace?.cuttingOff ?? setup.chosen.environment };
  const running = runTest({ ...setup, chosen }, planned, signal, (progress) =>
    emit({ type: 'run-progressed', progress }),
  );
  const run = await unlessAborted(running, signal).finally(() => emit({ type: 'progress-ended' }));
  if (run === null) {
    note(setup.observer, 'There is no history to check.');
    return { kind: 'interrupted' };
  }
  const outcome = judgeOnlyRun(run.report, setup.comparison);
  const own = { ...run.report.outcome, ...(outcome.known && { known: outcome.known }) };
  await writeReports({ ...run, report: { ...run.report, outcome: own } }, 'result');
  return { kind: 'run', run, outcome, seconds: (performance.now() - start) / 1000 };
}

async function runMany(setup: Setup, seeds: number, signal: AbortSignal): Promise<TestResult> {
  const { environment, reason } = setup.chosen;
  requireFolder(setup.store, '--store');
  const start = performance.now();
  await using pool = traitsOf(environment.name).hasVirtualTime ? new SeedPool(reason, seeds) : null;
  const batch = await runBatch(setup, seeds, pool, signal);
  return { kind: 'batch', batch, setup, seconds: (performance.now() - start) / 1000 };
}

function loadSchedule({ schedule: file, matchRoles, liveness, nemesis }: TestOptions): PlanRequest['schedule'] {
  if (file === undefined && matchRoles === true)
    throw new UsageError('--match-roles applies only to a schedule. Add --schedule FILE, or remove --match-roles.');
  if (file === undefined) return undefined;
  const schedule = readSchedule(file, liveness === true);
  // The liveness phase needs nemeses to choose its faults. Without --nemesis they are taken from the schedule, so the
  // schedule must not be empty.
  if (schedule.faults.length === 0 && nemesis === undefined)
    throw new UsageError(`${file} contains only faults of a liveness phase. Remove --liveness to inject them.`);
  return matchRoles === true ? { ...schedule, matchesRoles: true } : schedule;
}

/** Extends the default time limit, whether built in or configured, to cover the schedule. */
const coverSchedule = ({ schedule }: PlanRequest, name: EnvironmentName, configured?: number): number | undefined =>
  schedule === undefined ? configured : Math.max(configured ?? defaultsOf(name).timeLimit, timeLimitFor(schedule));

/** Returns a callback that emits the selected lines of a node program, or undefined if none are selected. */
function followProgram(options: TestOptions, { source }: Definitions, { emit }: Observer): Setup['onProgramLine'] {
  const streams = { stderr: options.logStderr, stdout: options.logNetSend, stdin: options.logNetRecv };
  if (!Object.values(streams).includes(true)) return undefined;
  requireProgram(streams.stderr ? 'log-stderr' : streams.stdout ? 'log-net-send' : 'log-net-recv', source);
  return (line) => (streams[line.stream] === true ? emit({ type: 'program-line', line }) : undefined);
}
