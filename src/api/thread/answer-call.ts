/** Runs one API call. It is to the API what `src/cli/main.ts` is to the command line. */
import { setEnvironmentData } from 'node:worker_threads';
import { rowReporters } from '../../../reports/index.ts';
import type { PullOption, StoreOption } from '../../campaigns/options.ts';
import type { Selection } from '../../catalogue/selection.ts';
import { HarnessError, Interruption, messageOf } from '../../core/errors.ts';
import { mapStackToSources } from '../../environments/source-positions.ts';
import { configureImages } from '../../environments/unpacked-images/image-provider.ts';
import {
  type SharedCommand,
  checkCommand,
  diskSweepCommand,
  exploreCommand,
  networkSweepCommand,
  replayCommand,
  testCommand,
} from '../../frontend/commands.ts';
import { noChoices, readOptions } from '../../frontend/options/flag.ts';
import type { OutputOptions } from '../../frontend/options/output-options.ts';
import { formatCommand } from '../../frontend/options/work-flags.ts';
import { ContainerNeeded } from '../../frontend/container-needed.ts';
import { placeUnconfined } from '../../frontend/placement.ts';
import { type Result, interruptedResult } from '../../frontend/result.ts';
import { reportWaits } from '../../frontend/silence.ts';
import { createTerminal } from '../../frontend/terminal.ts';
import { describeUserError, toUserError } from '../../frontend/user-error.ts';
import { quote } from '../../run/plan/command.ts';
import { toLocalPath } from '../../run/results/stored-plan.ts';
import { onUnownedError } from '../../environments/client-isolation.ts';
import { type CallReply, type CallRequest, insideCall } from '../call-thread.ts';
import { checkOptions, spellOptions } from './call-options.ts';

const { note } = createTerminal(process.stdout, process.stderr);

async function runCall<Options extends CallArguments>(
  { flags, run }: SharedCommand<Options>,
  request: CallRequest,
  signal: AbortSignal,
): Promise<Result> {
  const { command, path, definition } = request;
  const table = await flags(noChoices);
  const given = checkOptions(request, table);
  const options = readOptions(table, given);
  const selection = definition && (await (await import('./definition.ts')).selectDefinition(definition, path, options));
  const typed = { ...selection, ...spellOptions(given, table) };
  configureImages({ pull: options.pull, progress: note });
  using _ = reportWaits(note);
  // One stream keeps the lines in order.
  const output = { print: note, note, colour: false, signal };
  const result = await run({ ...selection, ...options, reporter: withConsoleLog(options) }, output, {
    path,
    flags: typed,
  }).catch(async (error: unknown) => Promise.reject(await placeUnconfined(error, options)));
  if (path === undefined) return result;
  const repeatCommand = formatCommand(`${command} ${quote(toLocalPath(path))}`, typed, { record: undefined });
  return { ...result, repeatCommand };
}

type CallArguments = Omit<Selection, 'system'> & StoreOption & PullOption & OutputOptions;

const commands: {
  readonly [Name in CallRequest['command']]: (request: CallRequest, signal: AbortSignal) => Promise<Result>;
} = {
  test: (...args) => runCall(testCommand, ...args),
  explore: (...args) => runCall(exploreCommand, ...args),
  'sweep disk': (...args) => runCall(diskSweepCommand, ...args),
  'sweep network': (...args) => runCall(networkSweepCommand, ...args),
  replay: (...args) => runCall(replayCommand, ...args),
  check: (...args) => runCall(checkCommand, ...args),
};

/** Keeps a CI service and the configuration from choosing the log format, which could write a job summary. */
function withConsoleLog({ reporter = [] }: OutputOptions): readonly string[] {
  const hasLog = Object.entries(rowReporters).some(([name, { kind }]) => kind === 'log' && reporter.includes(name));
  return hasLog ? reporter : ['console', ...reporter];
}

function toReply(error: unknown): CallReply {
  if (error instanceof Interruption) return { kind: 'result', result: interruptedResult() };
  const userError = toUserError(error);
  if (userError !== null) return describeUserError(userError);
  const stack = mapStackToSources((error instanceof Error ? error.stack : undefined) ?? '');
  return { kind: 'internal', message: `The harness itself failed: ${messageOf(error)}`, stack };
}

/** Calls `end` with the reply. `end` must end the thread or process, which may have an uncaught error. */
export function answerCall(request: CallRequest, signal: AbortSignal, end: (reply: CallReply) => void): void {
  const fail = (error: unknown): void => end(toReply(error));
  onUnownedError(fail);
  setEnvironmentData(insideCall, true);
  findReply(request, signal).then(end, fail);
}

async function findReply(request: CallRequest, signal: AbortSignal): Promise<CallReply> {
  try {
    return { kind: 'result', result: await commands[request.command](request, signal) };
  } catch (error) {
    if (!(error instanceof ContainerNeeded)) throw error;
    const { continueInContainer } = await import('../../frontend/control-container.ts');
    const { code, value } = await continueInContainer(error, { kind: 'call', request }, { note, signal });
    if (value === undefined)
      throw new HarnessError(`${request.command} ended with code ${code} before it had a result.`);
    return value as CallReply;
  }
}
