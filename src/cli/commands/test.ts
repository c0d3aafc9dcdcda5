/** `harness test`: one run, or several with consecutive seeds. */
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { includesAll } from '../../core/nemesis-list.ts';
import { unknownName } from '../../core/suggest.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import type { EnvironmentName } from '../../environments/environment.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import {
  type RunPlan,
  type Test,
  defaultsOf,
  faultNemesisNames,
  isProgramSource,
  primaryTargets,
  randomPrimaryRemarks,
} from '../../run/plan/plan.ts';
import { timeLimitFor } from '../../run/plan/scheduled-faults.ts';
import { readSchedule } from '../../run/results/schedule-file.ts';
import { shapesPackets } from '../../run/schedule/selection.ts';
import { summarizeRun } from '../../../reports/index.ts';
import type { System } from '../../protocol/system.ts';
import type { Reporter } from '../../report/reporter.ts';
import { batchCommand } from './batch.ts';
import { catalogue as own } from '../catalogue.ts';
import { describeServices } from '../compose-store.ts';
import { configure } from '../configuration.ts';
import { chooseEnvironment, environmentNames } from '../execution/environments.ts';
import { GracePeriod } from '../execution/grace-period.ts';
import { readKeepData } from '../execution/keep-data.ts';
import { type FlagValues, readCount, defaultResultsFolder, readString } from '../flag-values.ts';
import { noChoices, testFlags } from '../flag-definitions.ts';
import { readNodeLimits, readRequest } from '../execution/request.ts';
import { readLiveLog } from '../execution/live-log.ts';
import { progressView } from '../execution/progress.ts';
import { createCommandRows } from '../results/row-reporters.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import {
  type TestCommand,
  campaignRemarks,
  formatRunCommand,
  runTest,
  showRun,
  planTest,
} from '../execution/run-test.ts';
import { type Result, interruptedResult } from '../../api/result.ts';
import { recordedOutcome, runResult } from '../results/run-result.ts';

/**
 * Runs `harness test`. `moreReports` are additional reporters, which run after those of the configuration for each
 * saved run.
 */
export async function testCommand(
  given: FlagValues,
  terminal: Terminal,
  moreReports: readonly Reporter[] = [],
): Promise<Result> {
  const { catalogue, reports: configured, flags, source, notes = [] } = await configure(given, own);
  checkDefaults(source?.defaults ?? []);
  const schedule = readScheduleFlags(flags);
  const requested = { ...readRequest(flags, Object.keys(catalogue.systems)), schedule, source };
  const count = readCount(flags, 'seeds', 1);
  const output = { onProgramLine: readLiveLog(flags, terminal.note), keepData: readKeepData(flags) };
  const pull = resolvePullPolicy(readString(flags, 'pull'));
  rejectCustomProtocolOnRealNodes(catalogue.systems[requested.system], readString(flags, 'env'));
  const choice = await chooseEnvironment(readString(flags, 'env'), readNodeLimits(flags), requested.cluster, source);
  const request = given['time-limit'] === undefined ? extendForSchedule(requested, choice.name) : requested;
  const json = flags['json'] === true;
  // Validate the arguments before anything slow is built.
  const planned = expand(request, choice, catalogue);
  const { plan } = planned;
  if (request.seed > Number.MAX_SAFE_INTEGER - count + 1)
    throw new UsageError(`--seed ${request.seed} is too large for ${count} seeds. Use a smaller one.`);
  const rows = createCommandRows('test', flags, terminal);
  const announce = json ? terminal.note : (text: string) => rows.print(text);
  announce(`Environment: ${choice.name}, because ${choice.reason}. Seed: ${request.seed}.`);
  for (const line of [...notes, ...describeServices(planned.system)]) announce(line);
  if (source?.flag === 'bin' && request.workload === undefined)
    announce(`Workload: ${plan.workload}, because no --workload was given.`);
  // A single run prints these remarks in its summary instead.
  if (count > 1) for (const remark of campaignRemarks(planned)) announce(remark);
  if (count > 1 && planned.system.leadership === 'leaderless')
    for (const remark of randomPrimaryRemarks(plan.system, primaryTargets(planned))) announce(remark);
  for (const warning of scheduleWarnings(plan)) terminal.note(warning);
  return interruptible(terminal, async (signal) => {
    const environment = await unlessAborted(
      () =>
        choice.open({
          tryPackets: planned.selections.some(shapesPackets),
          pull,
          progress: terminal.note,
          signal,
        }),
      signal,
    );
    if (environment === null) return interruptedResult();
    const chosen = { environment, reason: choice.reason };
    const store = readString(flags, 'store') ?? defaultResultsFolder;
    const reports = [...configured, ...moreReports];
    const command: TestCommand = { request, chosen, catalogue, reports, store, json, terminal, rows, ...output };
    const test = planTest(command, request.seed);
    // Only an open environment knows which faults it supports.
    if (includesAll(request.nemesis)) announce(describeSelection(test, catalogue));
    return count === 1 ? runSingle(command, test, signal) : batchCommand(command, count, signal);
  });
}

function readScheduleFlags(flags: FlagValues): PlanRequest['schedule'] {
  const file = readString(flags, 'schedule');
  const matchesRoles = flags['match-roles'] === true;
  if (file === undefined && matchesRoles)
    throw new UsageError('--match-roles applies only to a schedule. Add --schedule FILE, or remove --match-roles.');
  if (file === undefined) return undefined;
  const schedule = readSchedule(file, flags['liveness'] === true);
  // The liveness phase needs nemeses to choose its faults. Without --nemesis they are taken from the schedule, so the
  // schedule must not be empty.
  if (schedule.faults.length === 0 && flags['nemesis'] === undefined)
    throw new UsageError(`${file} contains only faults of a liveness phase. Remove --liveness to inject them.`);
  return matchesRoles ? { ...schedule, matchesRoles } : schedule;
}

/** Extends the default time limit, whether built in or configured, to cover the schedule. */
function extendForSchedule(request: PlanRequest, environment: EnvironmentName): PlanRequest {
  const { schedule, timeLimit = defaultsOf(environment).timeLimit } = request;
  return schedule === undefined ? request : { ...request, timeLimit: Math.max(timeLimit, timeLimitFor(schedule)) };
}

/** Warns before the run if the time limit is known to cut off faults. */
function scheduleWarnings({ schedule, timeLimit }: RunPlan): readonly string[] {
  if (schedule?.timesFrom === undefined || schedule.faults.every(({ at }) => at < timeLimit)) return [];
  const needed = `--time-limit ${timeLimitFor(schedule)}`;
  return [`Warning: ${schedule.file} has faults after the time limit, so the run cannot pass. It needs ${needed}.`];
}

/**
 * @throws UnsupportedError if a user-defined protocol would run on real nodes. The node program contains only the
 * built-in systems.
 */
export function rejectCustomProtocolOnRealNodes(system: System | undefined, environment: string | undefined): void {
  if (system?.kind !== 'protocol' || Object.values<System>(own.systems).includes(system)) return;
  const isReal = environmentNames.some((name) => name !== 'sim' && name === (environment ?? 'local'));
  if (!isReal) return;
  throw new UnsupportedError(
    `${system.name} runs only in simulation, because it is a protocol from your configuration. Use --env sim.`,
  );
}

/** @throws UsageError if a default in the configuration is not a flag, and so would have no effect. */
export function checkDefaults(defaults: readonly string[]): void {
  const known = Object.keys(testFlags(noChoices));
  if (defaults.includes('compose') || defaults.includes('client'))
    throw new UsageError(
      'compose and client cannot be defaults. Add defineStore({ compose, client }) to systems instead.',
    );
  const unknown = defaults.find((flag) => !known.includes(flag));
  if (unknown !== undefined) throw unknownName('flag in the defaults of the configuration', unknown, known);
}

/** Describes which nemeses `--nemesis all` has selected and skipped. */
function describeSelection(test: Test, { nemeses }: Catalogue): string {
  const { nemeses: selected, environment, source } = test.plan;
  if (isProgramSource(source))
    return `Faults: ${selected.join(', ')}. A program gets kill, clock and packets:duplicate only if you name them.`;
  const names = Object.keys(nemeses).filter(
    (name) => nemeses[name]?.variants.length !== 0 && !faultNemesisNames(test).includes(name),
  );
  const skipped = ` Skipped: ${names.join(', ')} (unsupported, or beyond the claims' assumptions); name one with --nemesis to see why.`;
  const rest = names.length === 0 ? '' : skipped;
  return `Faults in the environment ${environment}: ${selected.join(', ')}.${rest}`;
}

/** Resolves to null if `open` fails after the signal has been aborted. */
export async function unlessAborted<T>(open: () => Promise<T>, signal: AbortSignal): Promise<T | null> {
  try {
    return await open();
  } catch (error) {
    if (signal.aborted) return null;
    throw error;
  }
}

/**
 * After an interruption, a simulated run with more events than this gets no HTML page or plots, because writing them
 * would delay the exit by more than a second.
 */
const maxEventsAfterSignal = 50_000;

async function runSingle(command: TestCommand, test: Test, signal: AbortSignal): Promise<Result> {
  const view = await progressView(process.stderr, () => performance.now(), command.rows.progressEvery);
  const start = performance.now();
  using grace = test.plan.environment === 'sim' ? new GracePeriod(signal, test.system) : null;
  const chosen = { ...command.chosen, environment: grace?.cuttingOff ?? command.chosen.environment };
  try {
    const finished = await runTest({ ...command, chosen }, test, signal, (progress) => {
      // Hide the progress while a live log is printed, because redrawing it would erase log lines.
      if (command.onProgramLine === undefined) view.show(progress);
    });
    view.end();
    const { report, folder, history } = finished;
    const skipsPages = grace !== null && signal.aborted && history.length > maxEventsAfterSignal;
    await showRun({ ...command, skipped: skipsPages ? ['plots', 'html'] : [] }, finished);
    if (skipsPages && folder !== null)
      command.terminal.note(
        `The page and the plots were skipped. To write them: ${formatRunCommand('check', folder.path, command)}`,
      );
    command.rows.add({ ...summarizeRun(report, folder?.name ?? null), seconds: (performance.now() - start) / 1000 });
    if (finished.saveError !== null) command.rows.lose('run', finished.saveError);
    const outcome = recordedOutcome(report.outcome, await command.rows.end(report.outcome.exitCode));
    return { ...runResult(outcome, finished, command.store), repeatCommand: report.command };
  } catch (error) {
    if (!signal.aborted) throw error;
    command.terminal.note('Interrupted before there was anything to check.');
    return interruptedResult();
  } finally {
    view.end();
  }
}
