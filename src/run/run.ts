/** Runs one test: creates its folder, deploys the cluster, drives it through all phases, and analyzes the history. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { type HistoryEvent, formatJsonLine } from 'knossos-ts';
import { traitsOf } from '../core/environment-traits.ts';
import { StartupError, UnsupportedError, UsageError } from '../core/errors.ts';
import { instant } from '../core/time.ts';
import type { Environment, ObservedMessage } from '../environments/environment.ts';
import { isMessageFault } from '../environments/faults.ts';
import { membersOf } from '../protocol/store-accessors.ts';
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import type { RunReport } from '../report/run-report.ts';
import { toMark } from './drive/event-recorder.ts';
import { type RecordedMessage, recordMessages } from './explain/request/sent-messages.ts';
import { captureMessages, observeOpening } from './explain/trace/capture.ts';
import type { MessageSource } from './explain/trace/message-trace.ts';
import type { Observation } from '../core/observed/observations.ts';
import type { Recording } from './facts/recording.ts';
import { type FinishedRun, finish } from './finish.ts';
import { markEvent, marksOf } from './history/marks.ts';
import { needsClockControl, observeControl } from './judge/excuses/clock-delays.ts';
import { describeUnrepeatable, realTimeCommand } from './plan/command.ts';
import { listFaults } from './plan/scheduled-faults.ts';
import { requireSecrets } from './plan/secret-options.ts';
import { record } from './record.ts';
import { listLogFiles } from './history/node-logs.ts';
import type { RunFolder } from './results/run-folders.ts';
import { RunFiles, commandOf } from './run-files.ts';
import type { RunSettings } from './settings.ts';

export async function run(settings: RunSettings): Promise<FinishedRun> {
  requireSecrets(settings.test.plan);
  const files = new RunFiles(settings);
  try {
    const { observed, messageSource, sent } = observeMessages(settings);

    // Deploy the cluster, and drive it through its phases.
    const { inputs, warnings, saveError, blocked, ...recorded } = await record(observed, files);
    files.update(recorded.test);
    const folder = saveError === null ? files.folder : null;
    const events =
      blocked.length > 0
        ? appendObservation(recorded.events, { kind: 'blocked', attempts: blocked }, folder)
        : recorded.events;

    // Check the history, explain its failures, and save the results.
    const complete = await addClockControl(settings, { ...recorded, events }, folder);
    const recording = { ...files.identity, ...recorded, events: complete, torn: false };
    if (settings.screening !== undefined) {
      const screened = { ...(await finish(recording, settings.screening.limits, null)), inputs, saveError };
      if (!settings.screening.accepts(screened)) return screened;
    }
    const controlled = await addFileSystemControl(settings, recording, folder);
    const finished = await finish(controlled, settings.limits, folder, messageSource(recorded.events), sent);

    // Clean up.
    const undeleted = files.applyKeepData(isCleanPass(finished.report));
    files.log.write(finished.report.outcome.headline);
    return {
      ...finished,
      inputs,
      warnings: [...warnings, ...finished.warnings, ...undeleted],
      saveError: saveError ?? finished.saveError,
    };
  } catch (error) {
    files.applyKeepData(false);
    files.logError(error);
    throw withNextSteps(error, settings, files.folder);
  } finally {
    await files.redactNodeFiles();
  }
}

/**
 * If the run has missed a deadline after a clock fault, repeats it without such faults. The outcome is appended to the
 * history, so that the saved run can be judged again without a cluster.
 */
async function addClockControl(
  settings: RunSettings,
  { test, events }: Pick<Recording, 'test' | 'events'>,
  folder: RunFolder | null,
): Promise<readonly HistoryEvent[]> {
  if (settings.omitsClockFaults || !needsClockControl(test, marksOf(events))) return events;
  const control = await run({
    ...withoutSaving(settings),
    limits: { ...settings.limits, onlyClaims: true },
    omitsClockFaults: true,
  });
  return appendObservation(events, observeControl(control), folder);
}

/** If the run has failed with `--file-system posix`, repeats it on ext4, to say whether the failure needs that option. */
async function addFileSystemControl(
  settings: RunSettings,
  recording: Recording,
  folder: RunFolder | null,
): Promise<Recording> {
  const { test, events } = recording;
  if (test.plan.fileSystem === undefined || settings.limits.onlyClaims === true) return recording;
  const limits = { ...settings.limits, onlyClaims: true } as const;
  if ((await finish(recording, limits, null)).report.outcome.exitCode !== 1) return recording;
  const onExt4 = { ...test, plan: { ...test.plan, fileSystem: undefined } };
  const control = await run({ ...withoutSaving(settings), test: onExt4, completed: undefined, limits });
  const { exitCode, headline } = control.report.outcome;
  const outcome = exitCode === 0 ? 'passed' : exitCode === 1 ? 'failed' : 'other';
  return { ...recording, events: appendObservation(events, { kind: 'ext4-control', outcome, headline }, folder) };
}

function appendObservation(
  events: readonly HistoryEvent[],
  observation: Observation,
  folder: RunFolder | null,
): readonly HistoryEvent[] {
  const event = { index: events.length, ...markEvent(instant(events.at(-1)?.time ?? 0), toMark(observation)) };
  if (folder !== null) appendFileSync(join(folder.path, 'history.jsonl'), `${formatJsonLine(event)}\n`);
  return [...events, event];
}

/** Returns the settings with which to run the same test again, without writing or recording anything. */
const withoutSaving = ({
  test,
  completed,
  environment,
  version,
  program,
  limits,
  cut,
  signal,
}: RunSettings): RunSettings => ({
  test,
  completed,
  environment,
  resultsFolder: null,
  version,
  program,
  limits,
  cut: cut?.at === undefined ? undefined : cut,
  signal,
});

/** Adds to the failed start of a simulated store or a project where its logs are, and how to try it on real time. */
function withNextSteps(error: unknown, settings: RunSettings, folder: RunFolder | null): unknown {
  const { test, program, environment } = settings;
  if (test.system.kind !== 'store' || !(error instanceof UsageError)) return error;
  const members = membersOf(test.system);
  const services = members.length === 0 ? undefined : members.map(({ name }) => `service-${name}`);
  const isSimulated = traitsOf(environment.name).simulatesHardware;
  const isFailedStart = error instanceof StartupError || error instanceof UnsupportedError;
  if (isSimulated ? !isFailedStart : services === undefined || folder === null) return error;
  if (folder !== null && listLogFiles(folder.path, [...test.plan.nodes, ...(services ?? [])]).length === 0)
    return error;
  if (isSimulated)
    error.message += `\nThe store was not tried outside the simulation. To see whether it fails there too: ${realTimeCommand(test, program, 'none')}`;
  error.message +=
    folder === null ? `\nTo keep the logs: ${commandOf(settings)}` : `\nThe logs and files are in ${folder.path}`;
  return error;
}

const isCleanPass = ({ outcome, warnings = [] }: RunReport): boolean => outcome.exitCode === 0 && warnings.length === 0;

/** Returns the settings with which to record the run, and the source of its messages afterward. */
function observeMessages(settings: RunSettings): {
  observed: RunSettings;
  messageSource: (events: readonly HistoryEvent[]) => MessageSource;
  sent: readonly RecordedMessage[] | null;
} {
  const { environment, test, resultsFolder } = settings;
  const isSupervised = traitsOf(environment.name).simulatesHardware && capabilitiesOf(test.system).isSupervised;
  const opening = isSupervised && resultsFolder !== null ? [] : undefined;
  const { system, plan } = test;
  const hasRequests =
    system.kind === 'store' && ((system.idempotent ?? []).length > 0 || listFaults(plan).some(isMessageFault));
  const sent = opening !== undefined && hasRequests ? [] : null;
  const recording = sent === null ? environment : recordMessages(environment, sent);
  return {
    sent,
    observed: opening === undefined ? settings : { ...settings, environment: observeOpening(recording, opening) },
    messageSource: (events) => repeating(settings, events, opening),
  };
}

/** Returns a `MessageSource` that captures the messages of a run by rerunning it. */
function repeating(
  settings: RunSettings,
  events: readonly HistoryEvent[],
  opening?: readonly ObservedMessage[],
): MessageSource {
  const repeat = async (environment: Environment, signal: AbortSignal): Promise<readonly HistoryEvent[]> =>
    (await record({ ...withoutSaving(settings), environment, signal })).events;
  const advice = describeUnrepeatable(settings.test, settings.program);
  return (focus, roles) => captureMessages({ ...settings, events, advice, opening, repeat }, focus, roles);
}
