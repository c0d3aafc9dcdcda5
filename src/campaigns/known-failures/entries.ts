/**
 * Reads the folder of known failures that `--failures` names. Each known failure, or entry, is a file NAME.json. It may
 * name a script in the same folder that reproduces the failure.
 *
 * A script that no entry names counts as an entry for a fixed bug. If a fixed bug comes back and its entry is reopened,
 * the entry's earlier scripts, such as NAME.script.json, are skipped until it is marked as fixed again.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import * as v from 'valibot';
import { decodeText } from '../../core/decode-text.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import { type CurrentFormat, currentFormat } from '../../core/file-format.ts';
import { withPeriod } from '../../core/format.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { listEntries } from '../../run/results/run-folders.ts';
import { maxScriptBytes, scriptFile } from '../../run/results/stored-plan.ts';
import { upgradeKnownFailure } from '../../stored/known-failure.ts';
import type { SavedSymptoms } from '../failure-file.ts';
import type { Tested } from '../known-verdict.ts';

/** The content of an entry's file. */
export interface EntryFile {
  readonly note: string;
  readonly state: 'open' | 'fixed';
  /** Whether a command still exits with 0 if its failures match this entry. */
  readonly tolerate: boolean;
  readonly tested: readonly Tested[];
  /** The symptoms of the runs before they were shrunk. */
  readonly symptoms: readonly FailureId[];
  /**
   * The script that reproduces the failure. `file` is relative to the entry's folder. The script has its own list of
   * symptoms, because shrinking can change how a failure shows.
   */
  readonly script?: { readonly file: string; readonly symptoms: readonly FailureId[] } | undefined;
  /**
   * Set if this known failure may use the symptom names of harness 1.0. The comparison with a new failure then also
   * tries that failure's old name (`FailureId.alias`).
   */
  readonly matchesAliases?: true | undefined;
}

export interface Entry extends EntryFile {
  readonly name: string;
  readonly path: string;
}

const text = v.pipe(v.string(), v.nonEmpty('expected a text that is not empty'));
const optional = v.exactOptional(text);

const symptomSchema: v.GenericSchema<unknown, FailureId> = v.variant('kind', [
  v.strictObject({
    kind: v.literal('violation'),
    claim: text,
    rule: optional,
    changesData: v.exactOptional(v.literal(true)),
    anomaly: optional,
  }),
  v.strictObject({
    kind: v.literal('finding'),
    finding: text,
    message: optional,
    file: optional,
  }),
  v.strictObject({ kind: v.literal('case'), outcome: text, fault: text, site: text }),
]);

const symptoms = v.array(symptomSchema);
const tested = v.strictObject({
  system: text,
  workload: text,
  options: v.optional(v.string(), ''),
  folders: v.optional(v.record(v.string(), text)),
});

export const savedSymptomsSchema: v.GenericSchema<unknown, SavedSymptoms> = v.object({ tested, symptoms });

const entrySchema: v.GenericSchema<unknown, EntryFile & { readonly schema: CurrentFormat }> = v.strictObject({
  schema: v.literal(currentFormat),
  note: v.optional(v.string(), ''),
  state: v.pipe(v.string(), v.toLowerCase(), v.picklist(['open', 'fixed'])),
  tolerate: v.optional(v.boolean(), false),
  tested: v.pipe(v.array(tested), v.nonEmpty('expected at least one system')),
  symptoms: v.pipe(symptoms, v.nonEmpty('expected at least one symptom')),
  script: v.optional(v.strictObject({ file: text, symptoms })),
  matchesAliases: v.optional(v.literal(true)),
});

export const scriptPathOf = ({ path, script }: Entry): string | undefined => script && join(dirname(path), script.file);

/** Lists the JSON files in the folder, and the script.json of each of its subfolders. */
const listFiles = (folder: string): readonly string[] =>
  listEntries(folder)
    .filter(({ name }) => !name.startsWith('.'))
    .map(({ name }) => (/\.json$/i.test(name) ? join(folder, name) : join(folder, name, scriptFile)))
    .filter((path) => existsSync(path))
    .toSorted();

/** Whether the path is a folder of failures, and neither the folder of a run nor a folder of results. */
export const isFailuresFolder = (path: string): boolean =>
  !['test.json', 'history.jsonl', 'results.json', 'package.json', 'latest', 'records', '../latest'].some((name) =>
    existsSync(join(path, name)),
  ) && listFiles(path).length > 0;

/**
 * Returns the entries by name. A missing folder has none, because Git does not store empty folders.
 * @throws UsageError for a malformed entry, with its file and the cause.
 */
export function readEntries(folder: string): readonly Entry[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new UsageError(`${folder} is not a folder. Give --failures the folder that holds the entries.`);
  const all = listFiles(folder).map((path) =>
    readEntry(
      path,
      relative(folder, path)
        .split(sep, 1)
        .join()
        .replace(/\.json$/i, ''),
    ),
  );
  const named = new Set(all.flatMap((entry) => (scriptPathOf(entry) === entry.path ? [] : scriptPathOf(entry))));
  const open = new Set(all.flatMap(({ name, state }) => (state === 'open' ? name : [])));
  const isSuspended = ({ name }: Entry): boolean => open.has(/^(.+)\.script(?:-\d+)?$/.exec(name)?.[1] ?? '');
  return all.filter((entry) => !named.has(entry.path) && !isSuspended(entry));
}

function readEntry(path: string, name: string): Entry {
  const malformed = (cause: string): UsageError =>
    new UsageError(`${path} is not a valid entry of the folder of failures: ${withPeriod(cause)}`);
  if (statSync(path).size > maxScriptBytes) throw malformed(`it is larger than ${maxScriptBytes / 2 ** 20} MB`);
  let content: unknown;
  try {
    content = JSON.parse(decodeText(readFileSync(path)));
  } catch (error) {
    throw malformed(`it cannot be read as JSON (${messageOf(error)})`);
  }
  if (v.is(v.object({ plan: v.object({}) }), content))
    return {
      name,
      path,
      note: '',
      state: 'fixed',
      tolerate: false,
      tested: [],
      symptoms: [],
      script: { file: basename(path), symptoms: [] },
    };
  const parsed = v.safeParse(entrySchema, upgradeKnownFailure(content, path));
  if (!parsed.success) {
    const [issue] = parsed.issues;
    const field = v.getDotPath(issue) ?? 'top level';
    if (issue.expected === 'never') throw malformed(`the field ${field} is unknown`);
    throw malformed(issue.received === 'undefined' ? `the field ${field} is missing` : `${field}: ${issue.message}`);
  }
  const { schema: _, ...fields } = parsed.output;
  const entry = { ...fields, name, path };
  const script = scriptPathOf(entry);
  if (script !== undefined && !existsSync(script)) throw malformed(`its script ${script} does not exist`);
  return entry;
}
