import * as v from 'valibot';
import type { CommandRecord, Shard } from '../../report/run-summary.ts';
import { upgradeCommand, upgradeFlags, upgradeSettings } from '../plan/aliases.ts';
import { maxShards } from '../plan/shard.ts';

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
  failures: number,
  during: orNull,
  repeat: v.string(),
  folder: orNull,
  others: v.optional(v.array(v.string())),
  holds: v.array(v.string()),
  figures: v.object({ operations: number, ok: number, worked: number, served: ratio, recovery: v.nullable(number) }),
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
  command: v.picklist(['test', 'explore', 'matrix']),
  startedAt: v.pipe(v.string(), v.check(isInstant)),
  seconds: number,
  exitCode: number,
  rows: v.array(row),
  skipped: v.array(v.object({ title: v.string(), reason: v.string() })),
  gaps: v.optional(v.array(gap)),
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

/**
 * Parses a record. Returns null for anything else, including a truncated record. Records are validated because they are
 * carried between machines and versions.
 */
export function parseRecord(text: string): CommandRecord | null {
  try {
    const content: unknown = JSON.parse(text);
    return v.is(record, content) ? upgradeRecord(content as CommandRecord) : null;
  } catch {
    return null;
  }
}

/** Replaces aliases by the current names, so that the rows compare equal to new runs of the same tests. */
const upgradeRecord = (stored: CommandRecord): CommandRecord => ({
  ...stored,
  rows: stored.rows.map((summary) => ({
    ...summary,
    title: upgradeSettings(summary.title, summary),
    set: upgradeSettings(summary.set, summary),
    plan: upgradeCommand(summary.plan, summary),
    repeat: upgradeCommand(summary.repeat, summary),
  })),
  ...(stored.matrix && { matrix: { ...stored.matrix, asked: upgradeFlags(stored.matrix.asked) } }),
});
