/** `keep`: adds a failed run to the folder of failures, either as a new entry or as further symptoms of an entry. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { summarizeRun } from '../../../reports/rows/summary.ts';
import { UsageError, ignoreErrors } from '../../core/errors.ts';
import { currentFormat } from '../../core/file-format.ts';
import { areAllAmong, distinctSymptoms, omitAlias } from '../../report/failure-id.ts';
import { listFailures } from '../../run/facts/failure-identity.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { listEntries, runFolders } from '../../run/results/run-folders.ts';
import { formatScriptFile, peekPlan, readScriptFile, readStoredPlan } from '../../run/results/stored-plan.ts';
import { type SavedSymptoms, failureFile } from '../failure-file.ts';
import { programName } from '../installation.ts';
import { type Entry, readEntries, savedSymptomsSchema, scriptPathOf } from './entries.ts';
import { appliesTo, toTested } from './tested.ts';
import * as v from 'valibot';
import { hideCredentials } from '../../core/hide-credentials.ts';
import { secretReference } from '../../core/secrets.ts';
import type { MeasuredRecipe } from '../trials/recipes.ts';
import { readReport } from '../../run/results/read-report.ts';

export interface KeepOptions {
  readonly name?: string | undefined;
  readonly note?: string | undefined;
  readonly tolerate?: boolean | undefined;
}

/** Reads what a saved run has tested, and its symptoms. For a shrunk run, these come from the original run. */
export function readSymptoms(path: string): SavedSymptoms {
  const own = realpathSync(path);
  const from = peekPlan(own)?.shrunk?.from ?? undefined;
  const folder = from === undefined ? own : join(dirname(dirname(own)), from);
  const saved: unknown = ignoreErrors(() =>
    JSON.parse(readFileSync(join(existsSync(folder) ? folder : own, failureFile), 'utf8')),
  );
  const parsed = v.safeParse(savedSymptomsSchema, saved);
  if (parsed.success) return parsed.output;
  // If the original run was deleted, use the report of the shrunk run.
  const report = readReport(folder) ?? readReport(own);
  if (report === null)
    throw new UsageError(
      `${path} has no readable results.json, so its symptoms are unknown. Replay it first, and keep that run.`,
    );
  const symptoms = report.outcome.exitCode === 1 ? listFailures(report) : report.symptoms;
  if (symptoms === undefined)
    throw new UsageError(
      `${path} did not fail, so there is nothing to keep. To list the failed runs: ${programName()} runs --verdict failed`,
    );
  return { tested: toTested(report.plan, summarizeRun(report).set), symptoms: distinctSymptoms(symptoms) };
}

/** Returns the entry with the run's symptoms added. It is new unless `name` is that of an existing entry. */
export function planEntry(folder: string, found: SavedSymptoms, options: KeepOptions): Entry {
  const entries = readEntries(folder);
  const name = options.name ?? suggestName(found, entries);
  if (!/^[\p{L}\p{N}][\p{L}\p{N}_-]{0,99}$/u.test(name) || ['test', 'results'].includes(name))
    throw new UsageError(
      `An entry cannot be named "${name}". Use letters, digits and dashes, as in --name stale-read.`,
    );
  const known = entries.find((one) => one.name === name);
  if (known?.symptoms.length === 0) throw new UsageError(`${known.path} is a plain script. Choose another --name.`);
  const tested = known?.tested ?? [];
  // When a fixed entry is reopened, reset `tolerate` and `script`. The old script may no longer fail.
  const open = known?.state === 'open' ? known : undefined;
  const recorded = [...(known?.symptoms ?? []), ...(open?.script?.symptoms ?? [])];
  return {
    name,
    path: known?.path ?? join(folder, `${name}.json`),
    note: options.note ?? known?.note ?? '',
    state: 'open',
    tolerate: options.tolerate ?? open?.tolerate ?? false,
    tested: appliesTo({ tested }, found.tested) ? tested : [...tested, found.tested],
    symptoms: distinctSymptoms([...(known?.symptoms ?? []), ...found.symptoms]),
    script: open?.script,
    // The entry may still use the symptom names of harness 1.0. Remove the flag only if this run has shown every symptom
    // in the entry, which proves that all the names are current.
    ...(known?.matchesAliases && !areAllAmong(recorded, found.symptoms) && { matchesAliases: true }),
  };
}

/** Returns an unused name such as `mystore-stale-read`. */
function suggestName({ tested, symptoms: [first] }: SavedSymptoms, entries: readonly Entry[]): string {
  const topic =
    first?.kind === 'violation'
      ? (first.rule ?? first.anomaly ?? first.claim)
      : first?.kind === 'finding'
        ? first.finding
        : first?.outcome;
  const stem = `${tested.system} ${topic}`
    .toLowerCase()
    .match(/[a-z\d]+/g)
    ?.join('-')
    .slice(0, 60);
  const names = Array.from(
    { length: entries.length + 1 },
    (_, index) => `${stem}${index === 0 ? '' : `-${index + 1}`}`,
  );
  return names.find((name) => entries.every((entry) => entry.name !== name)) as string;
}

/** Copies the script of the run in `runFolder` beside the entry. Returns the entry unchanged if that run has none. */
export function withScript(entry: Entry, runFolder: string, measured?: MeasuredRecipe): Entry {
  const stored = readStoredPlan(runFolder);
  const report = readReport(runFolder);
  const folder = dirname(entry.path);
  const script = scriptIn(stored.plan);
  if (script === undefined || report?.outcome.exitCode !== 1) return entry;
  // Never overwrite an earlier script. It is a regression test again once the entry is fixed.
  const files = Array.from(
    { length: listEntries(folder).length + 1 },
    (_, index) => `${entry.name}.script${index === 0 ? '' : `-${index + 1}`}.json`,
  );
  const file = files.find((one) => !existsSync(join(folder, one))) as string;
  writeAtomically(
    join(folder, file),
    formatScriptFile(stored, { ...script, failed: true, recipe: measured?.recipe ?? script.recipe }, folder),
  );
  return {
    ...entry,
    script: { file, symptoms: distinctSymptoms([...listFailures(report), ...(measured?.symptoms ?? [])]) },
  };
}

/** Writes an entry with one line for each symptom, so that a review of the file is short. */
export function writeEntry(entry: Entry): void {
  const { name: _, path, ...content } = entry;
  const text = JSON.stringify({ schema: currentFormat, ...content }, omitAlias, 2).replaceAll(
    /^( {4,})\{\n[^]*?\n\1\}/gm,
    (item) => item.replaceAll(/\n */g, ' '),
  );
  writeAtomically(path, `${text}\n`);
}

/** Lists the options in the entry's script that should not be committed: absolute paths, and likely credentials. */
export function listUnportableOptions(entry: Entry): readonly string[] {
  const path = scriptPathOf(entry);
  const options = Object.entries(path === undefined ? {} : readScriptFile(path).plan.systemOptions);
  return options.flatMap(([name, value]) => (isUnportable(name, String(value)) ? name : []));
}

const isUnportable = (name: string, value: string): boolean =>
  (isAbsolute(value) && existsSync(value)) ||
  (value !== secretReference(name) && hideCredentials(`${name}=${value}`) !== `${name}=${value}`);

/** Returns the folder of the latest run that was shrunk from this one, even if the shrinking was interrupted. */
export function findShrunkRun(folder: string): string | undefined {
  const results = dirname(dirname(folder));
  return runFolders(results)
    .map(({ name }) => join(results, name))
    .findLast(
      (one) => peekPlan(one)?.shrunk?.from === relative(results, folder) && readReport(one)?.outcome.exitCode === 1,
    );
}
