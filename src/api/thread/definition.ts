/** Finds the file that has the definition that was passed to an API call. */
import { relative, resolve } from 'node:path';
import { isFailuresFolder, readEntries, scriptPathOf } from '../../campaigns/known-failures/entries.ts';
import { type StoreOption, defaultResultsFolder } from '../../campaigns/options.ts';
import { locateRun, readPlan } from '../../campaigns/saved-runs/saved-run.ts';
import { loadDefaultExport, replaceFile } from '../../catalogue/configuration.ts';
import type { Selection } from '../../catalogue/selection.ts';
import { UsageError } from '../../core/errors.ts';
import type { Source } from '../../run/plan/plan.ts';
import type { Configuration } from '../../store-api/define-config.ts';
import { listDefinitions } from '../../store-api/defining-files.ts';
import type { CallRequest } from '../call-thread.ts';

type Definition = NonNullable<CallRequest['definition']>;

/** `path` is the saved run of `replay` or `check`. Throws a UsageError unless the result would load this very system. */
export async function selectDefinition(
  definition: Definition,
  path: string | undefined,
  { compose, config, store = defaultResultsFolder }: Selection & StoreOption,
): Promise<Selection> {
  const { name } = definition;
  if (compose !== undefined) throw new UsageError('The options system and compose both select a store. Keep one.');
  const { file, isConfiguration } = await findExport(definition);
  if (path === undefined && !isConfiguration) return { system: file };
  if (resolve(config ?? file) !== resolve(file))
    throw new UsageError(`The option system already selects ${file}. Remove the option config.`);
  if (path === undefined) return { config: file, system: name };
  const runs = isFailuresFolder(path) ? readEntries(path).flatMap((entry) => scriptPathOf(entry) ?? []) : [path];
  for (const run of runs) await requireReplaceable(run, store, name, file);
  return { config: file };
}

/** Throws a UsageError unless the run at `path` tests the system `name`, and can load it from `file`. */
async function requireReplaceable(path: string, store: string, name: string, file: string): Promise<void> {
  const { system, source } = readPlan(locateRun(path, store)).plan;
  if (system !== name)
    throw new UsageError(`${path} tests ${system}, not ${name}. Pass the definition of ${system}, or none.`);
  if (source === null || (await replacesSystem(source, file))) return;
  throw new UsageError(
    `${path} loads ${name} from ${relative('.', source.path)}, which ${file} cannot replace. Remove the option system.`,
  );
}

/** Whether `--config FILE` replaces the system of a saved run, rather than its client or the configuration beside it. */
async function replacesSystem(source: Source, file: string): Promise<boolean> {
  if (source.flag !== 'system') return source.flag === 'config';
  return resolve((await replaceFile(source, file)).system ?? file) === resolve(file);
}

async function findExport({ name, files }: Definition): Promise<{ file: string; isConfiguration: boolean }> {
  for (const path of files) {
    const file = `./${relative('.', path)}`;
    const exported = await loadDefaultExport(file);
    const [system] = listDefinitions(path, name);
    if (system === undefined) continue;
    const isConfiguration = (exported as Configuration | undefined)?.systems?.includes(system) === true;
    if (isConfiguration || exported === system) return { file, isConfiguration };
  }
  throw new UsageError(
    `harness loads ${name} again for each run and replay, but found no file that exports it. Put it in a file of its own, as "export default defineStore({ ... })" or "export default defineConfig({ systems: [...] })", and pass it unchanged.`,
  );
}
