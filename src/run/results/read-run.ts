/** Reads a run from its folder. A torn last line is ignored; any other malformed line is an error. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { HistoryError, type RecordedFile, readRecordedFile } from 'knossos-ts';
import * as v from 'valibot';
import { ignoreErrors, UsageError, messageOf } from '../../core/errors.ts';
import { upgradeHistory } from '../../stored/history.ts';
import type { Recording } from '../facts/recording.ts';
import type { Catalogue } from '../plan/catalogue.ts';
import { resolve } from '../plan/expand.ts';
import type { Source, Test } from '../plan/plan.ts';
import { withUsageErrors } from './history-errors.ts';
import { type RunFolder, openRunFolder } from './run-folders.ts';
import { readStoredPlan, repairAdvice } from './stored-plan.ts';

/**
 * Reads the plan and the history of a run. `source`, if given, replaces the stored configuration file.
 * @throws UsageError with the file, the line and what was expected there.
 */
export function readRecording(
  path: string,
  catalogue: Catalogue,
  program: string,
  source?: Source,
): { readonly recording: Recording; readonly folder: RunFolder } {
  const folder = realFolder(path);
  const stored = readStoredPlan(folder);
  const file = join(folder, 'history.jsonl');
  if (!existsSync(file))
    throw new UsageError(`${folder} has no history.jsonl, so this run cannot be checked. ${repairAdvice(folder)}`);
  const { events: written, torn } = withUsageErrors(file, () => readEvents(file));
  const events = stored.format === 1 ? upgradeHistory(written, stored.plan.nodes) : written;
  const name = `${basename(dirname(folder))}/${basename(folder)}`;
  const { startedAt, versions, plan } = stored;
  const resolved = resolve({ ...plan, source: plan.source && (source ?? plan.source) }, catalogue);
  const test = plan.pattern.kind !== 'script' ? withoutUnsupported(resolved, stored.command) : resolved;
  const recording = { test, name, startedAt, versions, program, ...readMeasurements(folder, test), events, torn };
  const shown = relative('.', folder);
  const location = { path: folder, alternative: 'check a copy of it elsewhere' };
  return { recording, folder: openRunFolder(shown.startsWith('..') ? folder : shown, name, location) };
}

/**
 * Removes the operations that the system did not support during the run. A store's operations are known only while its
 * client is connected, so they are inferred from the plan. An operation was unsupported if its weight is 0 although
 * `command` did not set it to 0.
 */
function withoutUnsupported(test: Test, command: string): Test {
  const { plan, system, workload } = test;
  const settings = command.split(' ').map((word) => word.replace(/^workload\./, ''));
  const unsupported = workload.options
    .filter(
      ({ name, fallback }) => fallback !== 0 && plan.workloadOptions[name] === 0 && !settings.includes(`${name}=0`),
    )
    .map(({ shareOf }) => shareOf);
  if (unsupported.length === 0) return test;
  return { ...test, system: { ...system, operations: system.operations.filter((f) => !unsupported.includes(f)) } };
}

function readEvents(file: string): RecordedFile {
  try {
    return readRecordedFile(file);
  } catch (error) {
    if (error instanceof HistoryError) throw error;
    throw new UsageError(`Cannot read ${file}: ${messageOf(error)}.`);
  }
}

function realFolder(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    throw new UsageError(`There is no run at ${path}. Pass a run folder or a history file, or run harness test first.`);
  }
}

const setupTime = v.object({ durations: v.object({ setup: v.number() }) });
const messageCounts = v.object({ messages: v.object({ servers: v.number(), clients: v.number() }) });

/** Reads an earlier report of the run, to recover the measurements that are not in the history. */
function readMeasurements(folder: string, { system }: Test): Pick<Recording, 'setup' | 'messages'> {
  const report: unknown = ignoreErrors(() => JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')));
  const setup = v.is(setupTime, report) ? report.durations.setup : 0;
  if (system.kind !== 'protocol' || !v.is(messageCounts, report)) return { setup };
  return { setup, messages: { serverMessages: report.messages.servers, clientMessages: report.messages.clients } };
}
