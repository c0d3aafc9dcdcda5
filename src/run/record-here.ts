/** Records the history of a test in this process. */
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryEvent } from 'knossos-ts';
import type { Choices } from '../core/choices.ts';
import { traitsOf } from '../core/environment-traits.ts';
import { InterruptedStart, ignoreErrors, messageOf } from '../core/errors.ts';
import { inResultsFolder } from '../core/machine-error.ts';
import { inMilliseconds } from '../core/time.ts';
import { waitingFor } from '../core/waits.ts';
import type { BlockedAttempt } from '../core/observed/blocked.ts';
import { BlockedAttempts } from '../environments/blocked-attempts.ts';
import type { Cluster, Deployment, Environment } from '../environments/environment.ts';
import { crashOf, isMessageFault, isThreadStall } from '../environments/faults.ts';
import { watchClients } from '../environments/real/client-watch.ts';
import { blockLimitsMs } from '../environments/stores/blocking-client.ts';
import { setAssertionsEnabled } from '../protocol/assertion.ts';
import { StoreTiming } from '../protocol/store-timing.ts';
import { siteAliasesFor } from '../stored/site-ids/site-aliases.ts';
import { BlockedStart, addBlocked, listRelevant } from './confinement.ts';
import { drive } from './drive/driver.ts';
import { type Progress, describeProgress } from './drive/progress.ts';
import type { DriveOptions } from './drive/run-state.ts';
import { saveStacks } from './explain/stacks/run-stacks.ts';
import { asMeasured } from './facts/measured-timing.ts';
import type { FinishedRun } from './finish.ts';
import { limitHeapGrowth } from './gc.ts';
import type { Recording } from './facts/recording.ts';
import { optionsWithByzantine } from './plan/byzantine.ts';
import { boundedClocks } from './plan/clocks.ts';
import { loadOf } from './plan/load.ts';
import { type Test, assumesNoFalseSuspicion, hasShortFaults, simulationSeed } from './plan/plan.ts';
import { listFaults, listStartFaults } from './plan/scheduled-faults.ts';
import { givenTiming } from './plan/timing.ts';
import { hashBinaries } from './results/binaries.ts';
import { Journal, fileSink } from './history/journal.ts';
import { marksOf } from './history/marks.ts';
import { silentLog } from './results/run-log.ts';
import type { RunFiles } from './run-files.ts';
import { stallsThreads } from './schedule/selection.ts';
import { ScriptedChoices } from './script/scripted-choices.ts';
import type { RunSettings } from './settings.ts';
import { learnSecrets } from './setup/learn-secrets.ts';

/** Returns how long a store's client may block during the run. The store keeps at least half of each deadline. */
function limitClientBlocks(test: Test): number {
  const { attemptTimeout, stallTime, convergenceTime } = test.plan;
  // A timeout that follows the measured latency only makes the outcome of a call unknown.
  const deadlines = [loadOf(test).timeouts && attemptTimeout, stallTime, convergenceTime];
  const halves = deadlines.flatMap((deadline) => (deadline === undefined ? [] : inMilliseconds(deadline) / 2));
  return Math.max(blockLimitsMs.min, Math.min(blockLimitsMs.run, ...halves));
}

/** A simulated store has its clients in another process, which the simulation watches. */
const watchOwnClients = ({ system }: Test, { name }: Environment, limitMs: number): Disposable | null =>
  system.kind === 'store' && !traitsOf(name).hasVirtualTime ? watchClients(limitMs) : null;

async function driveWatched(environment: Environment, options: DriveOptions): Promise<void> {
  using _ = watchOwnClients(options.test, environment, limitClientBlocks(options.test));
  await drive(options);
}

function toDeployment(planned: Test, directory: string | null, choices: Choices | undefined): Deployment {
  const { plan, system, bug } = planned;
  return {
    system,
    source: plan.source ?? undefined,
    options: optionsWithByzantine(planned),
    bug,
    nodes: plan.nodes,
    seed: simulationSeed(plan),
    timing: system.kind === 'store' ? new StoreTiming(givenTiming(planned)) : undefined,
    clients: plan.concurrency,
    maxClientBlockMs: limitClientBlocks(planned),
    hasPartitions: planned.selections.some(({ nemesis }) =>
      nemesis.needs.some((kind) => kind === 'partition' || kind === 'packets'),
    ),
    hasClockFaults: planned.selections.some(({ nemesis }) => nemesis.needs.includes('clock')),
    hasDiskFaults:
      planned.selections.some(
        ({ nemesis, variants }) =>
          nemesis.needs.includes('disk') || variants.some(({ needs }) => needs === 'kill:power'),
      ) || listFaults(plan).some((fault) => fault.kind === 'disk' || crashOf(fault) === 'power'),
    hasMessageFaults: listFaults(plan).some(isMessageFault),
    siteAliases: siteAliasesFor(listFaults(plan)),
    hasThreadStalls: planned.selections.some(stallsThreads) || listFaults(plan).some(isThreadStall),
    startFaults: listStartFaults(plan),
    upgradeFrom: plan.upgradeFrom,
    prepared: plan.prepared,
    collectsAssertions: capabilitiesOf(planned.system).isSupervised && plan.assertions !== false,
    fileSystem: plan.fileSystem,
    clockOffsets: boundedClocks(planned)?.offsets,
    watchesSuspicions: assumesNoFalseSuspicion(planned),
    directory,
    quickChecks: hasShortFaults(plan),
    networkProfile: plan.network,
    choices,
  };
}

async function deploy(environment: Environment, deployment: Deployment, signal: AbortSignal): Promise<Cluster> {
  using _ = waitingFor('the nodes to start', 'start');
  return await environment.deploy(deployment, signal).catch((cause: unknown) => {
    const { directory } = deployment;
    if (!signal.aborted || directory === null || !ignoreErrors(() => readdirSync(directory).length)) throw cause;
    throw new InterruptedStart(`The nodes had not finished starting. Their logs are in ${directory}`, { cause });
  });
}

const withCut = (test: Test, cut: RunSettings['cut']): Test =>
  cut?.at === undefined ? test : { ...test, plan: { ...test.plan, cutAt: cut.at } };

async function addBinaries(cluster: Cluster, { source }: Test['plan'], files: RecordFiles | undefined): Promise<void> {
  const executables = cluster.simulation?.executables();
  const definition = source === null || source.client !== undefined ? [] : [source.path];
  if (executables !== undefined) files?.addVersions({ binaries: await hashBinaries([...executables, ...definition]) });
}

export interface RecordSettings extends Omit<RunSettings, 'completed' | 'version' | 'program' | 'limits' | 'folder'> {
  readonly completed?: (() => Test | Promise<Test>) | undefined;
}

export type RecordFiles = Pick<RunFiles, 'folder' | 'log' | 'addVersions'>;

export interface Recorded {
  readonly test: Test;
  readonly events: readonly HistoryEvent[];
  readonly setup: number;
  readonly messages: Recording['messages'];
  readonly inputs: FinishedRun['inputs'];
  readonly warnings: readonly string[];
  readonly saveError: string | null;
  /** The blocked attempts to reach outside a confined run, except those that `worksWithout` lists. */
  readonly blocked: readonly BlockedAttempt[];
}

export async function recordHere(
  settings: RecordSettings,
  isConfined: boolean,
  files?: RecordFiles,
): Promise<Recorded> {
  learnSecrets(settings.test);
  using _ = watchOwnClients(settings.test, settings.environment, blockLimitsMs.start);
  const attempts = isConfined ? new BlockedAttempts() : undefined;
  const { system } = settings.test;
  const listBlocked = () => listRelevant(attempts?.list() ?? [], system);
  const start = () => deployAndDrive(settings, attempts, files);
  const log = (entry: string): void => files?.log.write(entry);
  try {
    const recorded = await ((system.kind === 'store' ? system.captureClientOutput?.(log, start) : undefined) ??
      start());
    return { ...recorded, blocked: listBlocked() };
  } catch (error) {
    throw addBlocked(error, listBlocked());
  }
}

const openJournal = (folder: RecordFiles['folder'] | null, resultsFolder: RecordSettings['resultsFolder']): Journal =>
  new Journal(
    folder === null || resultsFolder === null
      ? null
      : fileSink(join(folder.path, 'history.jsonl'), inResultsFolder(resultsFolder)),
  );

async function deployAndDrive(
  settings: RecordSettings,
  blocked: BlockedAttempts | undefined,
  files: RecordFiles | undefined,
): Promise<Omit<Recorded, 'blocked'>> {
  const { folder = null, log = silentLog } = files ?? {};
  const { test: planned, completed, environment, resultsFolder, recorder, signal, onProgramLine } = settings;
  const { plan } = planned;
  const startTime = performance.now();
  const warnings: string[] = [];
  // Open the journal before starting the nodes, to fail fast.
  using journal = openJournal(folder, resultsFolder);
  const choices =
    recorder ?? (plan.pattern.kind === 'script' ? new ScriptedChoices(plan.pattern.script, plan) : undefined);
  setAssertionsEnabled(plan.assertions !== false);
  const directory = folder === null ? (settings.logFolder ?? null) : join(folder.path, 'nodes');
  // A protocol's rules only help to explain a failure, so a search skips them until a seed has failed.
  const checksRules = settings.checksRules === true || directory !== null || choices !== undefined;
  const deployment = { ...toDeployment(planned, directory, choices), checksRules, onProgramLine, blocked };
  const cluster = await deploy(environment, deployment, signal);
  let latest: Progress | undefined;
  using _ = waitingFor(() => (latest === undefined ? null : describeProgress(latest)), 'run');
  try {
    const found = (await cluster.store?.facts(signal)) ?? null;
    if (found !== null) files?.addVersions({ store: found.version });
    warnings.push(...(found?.warnings ?? []));
    const setup = (performance.now() - startTime) / 1000;
    const test = (await completed?.()) ?? planned;
    log.write(`${plan.nodes.length} ${plan.nodes.length === 1 ? 'node is' : 'nodes are'} up`);
    const blockedStart = new BlockedStart();
    await driveWatched(environment, {
      test,
      cluster,
      journal,
      choices,
      recorder,
      director: settings.director,
      cut: settings.cut,
      omitsClockFaults: settings.omitsClockFaults,
      remarks: found?.remarks,
      signal: blocked === undefined ? signal : AbortSignal.any([signal, blockedStart.signal]),
      onProgress: (progress) => {
        if (blocked !== undefined && progress.phase === 'main')
          void blockedStart.check(journal.events, blocked, test.system);
        const { ok, fail, info } = (latest = progress).counts;
        limitHeapGrowth(2 * (ok + fail + info));
        log.follow(progress);
        settings.onProgress?.(progress);
      },
    });
    blockedStart.signal.throwIfAborted();
    const listsBinaries = settings.hashesBinaries ?? (folder !== null && journal.failure === null);
    if (listsBinaries) await addBinaries(cluster, plan, files);
    if (folder !== null && !signal.aborted) warnings.push(...(await saveStacks(cluster, journal.events, folder)));
    return {
      test: asMeasured(withCut(test, settings.cut), marksOf(journal.events)),
      events: journal.events,
      setup,
      messages: cluster.diagnostics?.messages(),
      inputs: cluster.simulation?.inputs() ?? null,
      warnings,
      saveError: journal.failure,
    };
  } finally {
    // A failed cleanup is only a warning, because the run has already been recorded.
    try {
      await cluster[Symbol.asyncDispose]();
    } catch (error) {
      warnings.push(messageOf(error));
    }
  }
}
