/** Turns a recording into a finished run, and passes that to the reporters. */
import { type HistoryEvent, formatEdnLines, operationsIn } from 'knossos-ts';
import { formatCommand } from '../core/command-syntax.ts';
import { messageOf } from '../core/errors.ts';
import type { Json } from '../core/json.ts';
import { MachineError } from '../core/machine-error.ts';
import { runCommand } from '../core/store-commands.ts';
import { waitingFor } from '../core/waits.ts';
import type { ReportFiles, Reporter } from '../report/reporter.ts';
import type { RunReport } from '../report/run-report.ts';
import { requireUnaffected } from './confinement.ts';
import { isIdleBetweenCalls, traceRequest } from './explain/request/request-trace.ts';
import {
  type RecordedMessage,
  formatSentMessages,
  readSentMessages,
  sentMessagesFile,
} from './explain/request/sent-messages.ts';
import { readStacks } from './explain/stacks/run-stacks.ts';
import {
  type MessageSource,
  buildMessageTrace,
  formatMessages,
  messagesFile,
  readMessages,
} from './explain/trace/message-trace.ts';
import { collectGarbage } from './gc.ts';
import type { CheckLimits } from './judge/models/model-reports.ts';
import { learnSecrets } from './setup/learn-secrets.ts';
import { listWarnings } from './judge/observation-effects.ts';
import type { Recording } from './facts/recording.ts';
import { analyze } from './analysis/analyze.ts';
import { marksOf } from './history/marks.ts';
import { createLogReader, listLogFiles } from './history/node-logs.ts';
import type { RunFolder } from './results/run-folders.ts';
import { formatSchedule } from './results/schedule-file.ts';
import { scriptFile } from './results/stored-plan.ts';
import { scriptIn } from './plan/plan.ts';

export interface FinishedRun {
  readonly report: RunReport;
  readonly history: readonly HistoryEvent[];
  /** Null if the run is not saved, or if its folder is no longer writable. */
  readonly folder: RunFolder | null;
  /** Why the run's files are incomplete, in full sentences. Null if they are complete. */
  readonly saveError: string | null;
  /** How often nodes in each role received each kind of input. Null if the environment does not count inputs. */
  readonly inputs: { readonly [pair: string]: number } | null;
  /** Messages about problems that do not affect the verdict. */
  readonly warnings: readonly string[];
}

/**
 * Analyzes a recording and writes the files that are derived from the history. By default, the messages of a
 * simulation are read from its folder.
 */
export async function finish(
  recording: Recording,
  limits: CheckLimits,
  folder: RunFolder | null,
  messages: MessageSource = async () => folder && readMessages(folder.path),
  sent: readonly RecordedMessage[] | null = folder && readSentMessages(folder.path),
): Promise<FinishedRun> {
  using _ = waitingFor('the history to be checked', 'run');
  const { events } = recording;
  collectGarbage(events.length);
  if (folder !== null) learnSecrets(recording.test);
  const warnings: string[] = [];
  let saveError: string | null = null;
  // An unwritable folder (a full disk, a read-only copy) must not prevent the verdict.
  const save = (path: string, getContent: () => string | Iterable<string>): void => {
    if (folder === null || saveError !== null) return;
    const content = getContent();
    try {
      folder.write(path, content);
    } catch (error) {
      warnings.push(`${path} could not be written: ${messageOf(error)}`);
      // After a problem with the machine, such as a full disk, writing the remaining files would fail too. Skip them.
      if (error instanceof MachineError) saveError = error.message;
    }
  };
  save('history.edn', () => formatEdnLines(events));
  save('schedule.json', () => formatSchedule(marksOf(events), recording.test.plan.prepared));
  const { nodes } = recording.test.plan;
  const script = scriptIn(recording.test.plan);
  const files =
    script === undefined ? runFiles : [{ path: scriptFile, summary: 'the script that repeats this run' }, ...runFiles];
  const logs = createLogReader(folder?.path ?? null, nodes, recording.startedAt, (text) => warnings.push(text));
  const analyzed = await analyze(
    { ...recording, isIdle: sent !== null && isIdleBetweenCalls(events, sent) },
    limits,
    logs,
  );
  requireUnaffected(recording, analyzed.outcome);
  warnings.push(...listWarnings(marksOf(events), analyzed, recording.test.plan));
  const messageTrace =
    folder &&
    (await buildMessageTrace(analyzed, recording, logs, messages, (text) => warnings.push(text)).catch(
      (error: unknown) => {
        warnings.push(`The report has no message diagram: ${messageOf(error)}`);
        return null;
      },
    ));
  if (messageTrace !== null) save(messagesFile, () => formatMessages(messageTrace));
  const traceFiles = messageTrace === null ? [] : [{ path: messagesFile, summary: 'the messages of the diagram' }];
  const report = messageTrace === null ? analyzed : { ...analyzed, messageTrace };
  const requestTrace = sent && traceRequest(analyzed.incidents[0], events, sent);
  if (sent !== null && requestTrace !== null) {
    save(sentMessagesFile, () => formatSentMessages(sent));
    traceFiles.push({ path: sentMessagesFile, summary: 'the requests and replies of the services' });
  }
  const saved = saveError === null ? folder : null;
  return {
    report: {
      ...report,
      ...(requestTrace && { requestTrace }),
      ...(folder && analyzed.commandTally && formatCommands(recording)),
      ...(folder && (await readStacks(folder.path, analyzed, logs))),
      files: saved === null ? [] : [...files, ...traceFiles, ...listLogFiles(saved.path, nodes)],
    },
    history: events,
    folder: saved,
    saveError,
    inputs: null,
    warnings,
  };
}

/**
 * Formats each command of the history in the store's own syntax, such as SQL. The reporters cannot do that later, because
 * they do not have the store's definition.
 */
function formatCommands({ test: { system }, events }: Recording): Pick<RunReport, 'commandTexts'> {
  const syntax = system.kind === 'store' ? system.commands?.syntax : undefined;
  if (syntax === undefined) return {};
  const commands = operationsIn(events).filter(({ f }) => f === runCommand);
  return {
    commandTexts: Object.fromEntries(commands.map(({ id, input }) => [id, formatCommand(syntax, input as Json)])),
  };
}

const runFiles: RunReport['files'] = [
  { path: 'test.json', summary: 'the plan: versions, seed, options, environment' },
  { path: 'history.jsonl', summary: 'every event, in order' },
  { path: 'history.edn', summary: "the history in Jepsen's format" },
  { path: 'schedule.json', summary: 'the faults that were injected' },
  { path: 'results.json', summary: 'machine-readable verdicts' },
  { path: 'harness.log', summary: 'the log of the harness' },
];

/**
 * Passes a finished run to each reporter. If one throws, the error is printed and the others still run. Returns the
 * report, extended by the files that the reporters wrote.
 */
export async function writeReports(
  finished: Pick<FinishedRun, 'report' | 'history' | 'folder'>,
  reporters: Iterable<Reporter>,
  { print, colour, verbose }: Pick<ReportFiles, 'print' | 'colour' | 'verbose'>,
): Promise<RunReport> {
  const { history } = finished;
  let { folder, report } = finished;
  for (const reporter of reporters) {
    collectGarbage(history.length);
    const files = folder;
    try {
      await reporter.write(report, history, {
        folder: files?.path ?? null,
        write: async (path, content, summary) => {
          files?.write(path, content);
          if (files !== null && summary !== undefined)
            report = { ...report, files: [...report.files, { path, summary }] };
        },
        print,
        colour,
        verbose,
      });
    } catch (error) {
      print(`The ${reporter.name} report failed: ${messageOf(error)}`);
      // After a problem with the machine, such as a full disk, the other reporters cannot write files either. Run them
      // without a folder.
      if (error instanceof MachineError) folder = null;
    }
  }
  return report;
}
