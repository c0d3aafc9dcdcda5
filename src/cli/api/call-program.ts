/** The entry point of the thread that runs one API call. It is to the API what `main.ts` is to the command line. */
import { type MessagePort, parentPort, setEnvironmentData, workerData } from 'node:worker_threads';
import { rowReporters } from '../../../reports/index.ts';
import { type CallReply, type CallRequest, insideCall } from '../../api/call-thread.ts';
import { type Result, interruptedResult } from '../../api/result.ts';
import { Interruption, messageOf } from '../../core/errors.ts';
import { mapStackToSources } from '../../environments/source-positions.ts';
import { configureImages } from '../../environments/unpacked-images/image-provider.ts';
import { quote } from '../../run/plan/command.ts';
import { toLocalPath } from '../../run/results/stored-plan.ts';
import { onUnownedError } from '../../store-api/isolation.ts';
import { type Command, commands, resultCommands } from '../commands.ts';
import { formatCommand } from '../execution/work-flags.ts';
import { noChoices } from '../flag-definitions.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { locateExecutable } from '../program.ts';
import { terminal } from '../terminal.ts';
import { describeUserError, toUserError } from '../user-error.ts';
import { toFlagValues } from './option-flags.ts';

const port = parentPort as MessagePort;

async function runCall(request: CallRequest, signal: AbortSignal): Promise<Result> {
  const { command, path, definition } = request;
  const given = toFlagValues(request, await (commands[command] as Command).flags(noChoices));
  const system = definition && (await (await import('./definition-flags.ts')).definitionFlags(definition, path, given));
  const flags = { ...system, ...given };
  configureImages({ pull: readString(flags, 'pull'), progress: terminal.note });
  // One stream keeps the lines in order.
  const output = { print: terminal.note, note: terminal.note, colour: false, signal };
  if (path === undefined) return await resultCommands[command](withConsoleLog(flags), output);
  const result = await resultCommands[command]({ ...flags, path }, output);
  return {
    ...result,
    repeatCommand: formatCommand(`${command} ${quote(toLocalPath(path))}`, flags, { record: undefined }),
  };
}

/** Keeps a CI service and the configuration from choosing the log format, which could write a job summary. */
function withConsoleLog(flags: FlagValues): FlagValues {
  const names = readString(flags, 'reporter')?.split(/\s*,\s*/) ?? [];
  const hasLog = Object.entries(rowReporters).some(([name, { kind }]) => kind === 'log' && names.includes(name));
  return hasLog ? flags : { ...flags, reporter: ['console', ...names].join(',') };
}

function toReply(error: unknown): CallReply {
  if (error instanceof Interruption) return { kind: 'result', result: interruptedResult() };
  const userError = toUserError(error);
  if (userError !== null) return describeUserError(userError);
  const stack = mapStackToSources((error instanceof Error ? error.stack : undefined) ?? '');
  return { kind: 'internal', message: `The harness itself failed: ${messageOf(error)}`, stack };
}

/** Replies, flushes the output and ends the thread. In a thread, `process.exit` leaves the process running. */
function end(reply: CallReply): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
  port.postMessage(reply);
  process.stdout.write('', () => process.stderr.write('', () => process.exit()));
}

const fail = (error: unknown): void => end(toReply(error));

onUnownedError(fail);
setEnvironmentData(insideCall, true);
// Printed commands take the program's name from here.
process.argv[1] = locateExecutable();
const controller = new AbortController();
port.on('message', () => controller.abort()).unref();
runCall(workerData as CallRequest, controller.signal).then((result) => end({ kind: 'result', result }), fail);
