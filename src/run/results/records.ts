/**
 * The records of commands, in `store/records/`. They are small and outlive deleted runs, so that reports can show
 * earlier results of the same plan.
 */
import { randomInt } from 'node:crypto';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { UsageError, ignoreErrors } from '../../core/errors.ts';
import { currentFormat } from '../../core/file-format.ts';
import type { CommandRecord, Shard } from '../../report/run-summary.ts';
import { describeNewer, isFields } from '../../stored/format.ts';
import { upgradeRecord } from '../../stored/record.ts';
import { maxShards } from '../plan/shard.ts';
import { writeAtomically } from './atomic-write.ts';
import { formatFolderTime, listEntries } from './run-folders.ts';
import { runSizeSchema } from './stored-plan.ts';

export const recordsFolder = (resultsFolder: string): string => join(resultsFolder, 'records');

/** Returns a unique ID. The random suffix separates records that different machines create in the same millisecond. */
export const newRecordId = (at: Date): string =>
  `${formatFolderTime(at)}-${randomInt(16 ** 4)
    .toString(16)
    .padStart(4, '0')}`;

/**
 * Serializes the record of a command for its file, and adds the file's version as `format`. The record's own field
 * `schema` cannot serve for that, because it versions the output of `--json`.
 */
const formatRecord = (record: CommandRecord): string => `${JSON.stringify({ format: currentFormat, ...record })}\n`;

export const writeRecord = (resultsFolder: string, record: CommandRecord): void =>
  writeAtomically(join(recordsFolder(resultsFolder), `${record.id}.json`), formatRecord(record));

/** Reads the records of a results folder, oldest first. Skips the files that it cannot read as records. */
export const readRecords = (resultsFolder: string, newest?: number): readonly CommandRecord[] =>
  readRecordsIn(recordsFolder(resultsFolder), newest);

/** Returns a message for each record in the results folder or in `--past-results` that a newer version has written. */
export function listNewerRecords(resultsFolder: string, pastResults?: string): readonly string[] {
  const folders = [recordsFolder(resultsFolder), pastResults ?? []].flat();
  return folders
    .flatMap((folder) => recordFiles(folder).map((name) => join(folder, name)))
    .flatMap((path) => {
      const content = ignoreErrors((): unknown => JSON.parse(readFileSync(path, 'utf8')));
      return (isFields(content) ? describeNewer(content['format'], path) : undefined) ?? [];
    });
}

/**
 * Throws a UsageError if a newer version of harness has written a record in the results folder. `readRecords` skips the
 * files that it cannot read, which would falsify a result that is computed from past records.
 */
export function refuseNewerRecords(resultsFolder: string): void {
  const [message] = listNewerRecords(resultsFolder);
  if (message !== undefined) throw new UsageError(message);
}

/**
 * The number of cells that a matrix has yet to run. `--resume` updates a record in place, so of two copies of a record,
 * the one with fewer cells left is newer.
 */
export const cellsLeft = ({ matrix }: CommandRecord): number => matrix?.left.length ?? 0;

/** When a record was last written or deleted, in milliseconds since the Unix epoch. 0 if there are no records. */
export const recordsChangedAt = (resultsFolder: string): number =>
  statSync(recordsFolder(resultsFolder), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Reads the records directly inside a folder, oldest first. `newest` limits the result to that many recent records. */
export const readRecordsIn = (path: string, newest: number = Infinity): readonly CommandRecord[] =>
  recordFiles(path)
    .slice(-newest)
    .flatMap((file) => readRecord(join(path, file)) ?? []);

/** Lists the names of the record files, oldest first. Empty if the folder cannot be read. */
function recordFiles(path: string): readonly string[] {
  return listEntries(path)
    .flatMap((entry) => (entry.isFile() ? [entry.name] : []))
    .filter((name) => /^\d{8}T\d{6}\.\d{3}Z-[\da-f]{4}\.json$/.test(name))
    .toSorted();
}

/** Deletes records. `path` is the folder that directly contains them. */
export function removeRecords(path: string, ids: readonly string[]): void {
  for (const id of ids) rmSync(join(path, `${id}.json`), { force: true });
}

/** Returns null if the file is invalid or unreadable. A stray file must not prevent a verdict. */
function readRecord(path: string): CommandRecord | null {
  return ignoreErrors(() => parseRecord(readFileSync(path, 'utf8')));
}

/**
 * The size limit of the `--past-results` folder: about two months of a nightly matrix with 100 cells. CI services limit
 * cache sizes.
 */
const maxPastResultsBytes: number = 5 * 2 ** 20;

/**
 * Adds a record to the `--past-results` folder, and deletes the oldest records if the total size exceeds `maxBytes`.
 * Other files are left alone. The folder carries records between machines: a CI job starts with an empty results
 * folder, but should know the results of earlier nights.
 */
export function addPastResult(folder: string, record: CommandRecord, max: number = maxPastResultsBytes): void {
  writeAtomically(join(folder, `${record.id}.json`), formatRecord(record));
  let size = 0;
  for (const [index, name] of recordFiles(folder).toReversed().entries()) {
    const path = join(folder, name);
    size += statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > max && index > 0) rmSync(path, { force: true });
  }
}

const number = v.pipe(v.number(), v.finite());
const ratio = v.object({ ok: number, all: number });
const orNull = v.nullable(v.string());
const exitCode = v.picklist([0, 1, 2]);

const row = v.object({
  title: v.string(),
  system: v.string(),
  version: v.exactOptional(orNull),
  bug: orNull,
  set: v.string(),
  workload: v.string(),
  nemesis: v.string(),
  environment: v.string(),
  plan: v.string(),
  seeds: v.object({ first: number, count: number, failed: number, left: v.optional(number) }),
  startedAt: v.pipe(v.string(), v.check(isInstant)),
  seconds: number,
  kind: v.picklist(['valid', 'violated', 'unknown', 'inconclusive', 'finding']),
  exitCode,
  brief: v.string(),
  sentence: orNull,
  cause: v.optional(v.string()),
  notes: v.optional(v.array(v.string())),
  symptoms: v.optional(v.array(v.object({ kind: v.string() }))),
  known: v.optional(
    v.object({
      entries: v.array(v.object({ name: v.string(), note: v.string(), count: number })),
      total: number,
      unit: v.string(),
    }),
  ),
  unlike: v.optional(v.string()),
  keep: v.optional(v.string()),
  entry: v.optional(v.object({ note: v.string(), stillFails: v.boolean() })),
  failures: number,
  during: orNull,
  repeat: v.string(),
  folder: orNull,
  others: v.optional(v.array(v.string())),
  shrunk: v.optional(
    v.object({
      folder: v.string(),
      sentence: orNull,
      cause: v.optional(v.string()),
      during: orNull,
      before: runSizeSchema,
      after: runSizeSchema,
      anomaly: v.exactOptional(v.object({ before: v.string(), after: v.string() })),
      isComplete: v.boolean(),
    }),
  ),
  holds: v.array(v.string()),
  figures: v.object({
    operations: number,
    ok: number,
    worked: number,
    served: ratio,
    servedWrites: v.optional(ratio),
    writeOutage: v.optional(number),
    recovery: v.nullable(number),
  }),
});

const indexes = v.array(v.pipe(number, v.integer(), v.minValue(0)));

const matrix = v.object({
  asked: v.record(v.string(), v.unknown()),
  cells: v.array(v.string()),
  rows: indexes,
  skipped: indexes,
  left: indexes,
});

const gap = v.object({
  title: v.string(),
  brief: v.picklist(['not run', 'not kept', 'not allowed']),
  sentence: v.string(),
  repeat: orNull,
});

const record = v.object({
  schema: v.literal(1),
  id: v.string(),
  command: v.picklist(['test', 'explore', 'matrix', 'replay']),
  startedAt: v.pipe(v.string(), v.check(isInstant)),
  seconds: number,
  exitCode: number,
  rows: v.array(row),
  skipped: v.array(v.object({ title: v.string(), reason: v.string() })),
  gaps: v.optional(v.array(gap)),
  failures: v.optional(v.string()),
  isOpen: v.optional(v.boolean()),
  shard: v.optional(v.pipe(v.object({ index: number, count: number }), v.check(isShard))),
  matrix: v.optional(matrix),
});

function isShard({ index, count }: Shard): boolean {
  return Number.isInteger(index) && Number.isInteger(count) && index >= 1 && index <= count && count <= maxShards;
}

function isInstant(text: string): boolean {
  return /^\d{4}-\d{2}-\d{2}T/.test(text) && !Number.isNaN(Date.parse(text));
}

export const isRecord = (content: unknown): content is CommandRecord => v.is(record, content);

/**
 * Parses a record. Returns null for anything else, including a truncated record. Records are validated because they are
 * carried between machines and versions.
 */
export function parseRecord(text: string): CommandRecord | null {
  try {
    const { format = 1, ...content } = JSON.parse(text) as { readonly format?: unknown };
    if (!isRecord(content)) return null;
    if (format === 1) return upgradeRecord(content);
    return format === 2 || format === currentFormat ? content : null;
  } catch {
    return null;
  }
}
