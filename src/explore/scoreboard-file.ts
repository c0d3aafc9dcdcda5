/** Stores the scoreboard, so that an interrupted one can be resumed. */
import { existsSync, readFileSync } from 'node:fs';
import * as v from 'valibot';
import { UsageError, messageOf } from '../core/errors.ts';
import { writeWhole } from '../harness/results/whole-file.ts';
import { type Entry, detections } from './scoreboard.ts';

/** A scoreboard can be resumed only with the same settings. */
export interface ScoreboardSettings {
  /** The hash of the compiled code (code-hash.ts). */
  readonly code: string;
  readonly seed: number;
  readonly campaignSeconds: number;
  readonly twinRuns: number;
  /** Overrides the nemeses that each bug lists; null keeps them. */
  readonly nemesis: string | null;
}

export interface StoredScoreboard {
  readonly schema: 2;
  readonly settings: ScoreboardSettings;
  readonly entries: readonly Entry[];
}

const number = v.pipe(v.number(), v.finite());
const campaign = v.object({
  first: number,
  runs: number,
  seconds: number,
  found: v.nullable(v.object({ seed: number, kind: v.picklist(detections), headline: v.string() })),
});
const twin = v.object({
  first: number,
  runs: number,
  accused: v.array(number),
  conclusiveShare: number,
});

const schema: v.GenericSchema<unknown, StoredScoreboard> = v.object({
  schema: v.literal(2),
  settings: v.object({
    code: v.string(),
    seed: number,
    campaignSeconds: number,
    twinRuns: number,
    nemesis: v.nullable(v.string()),
  }),
  entries: v.array(
    v.object({
      system: v.string(),
      bug: v.string(),
      campaigns: v.array(campaign),
      blind: v.optional(v.array(campaign), []),
      twins: v.array(twin),
    }),
  ),
});

/** The fields that are read first, to decide whether to read the rest. Scoreboards with schema 1 have no `code`. */
const origin = v.object({ schema: number, settings: v.object({ code: v.optional(v.string()) }) });

export type FoundScoreboard =
  | { readonly kind: 'none' }
  /** The file was written by different code, possibly with a different schema. */
  | { readonly kind: 'foreign'; readonly code: string | null }
  | { readonly kind: 'ours'; readonly board: StoredScoreboard };

/** `code` is the hash of the running code. Throws a UsageError if the file exists but cannot be read. */
export function readScoreboard(path: string, code: string): FoundScoreboard {
  if (!existsSync(path)) return { kind: 'none' };
  try {
    const content: unknown = JSON.parse(readFileSync(path, 'utf8'));
    const { settings } = parse(origin, content);
    if (settings.code !== code) return { kind: 'foreign', code: settings.code ?? null };
    return { kind: 'ours', board: parse(schema, content) };
  } catch (error) {
    throw new UsageError(`Cannot resume ${path}: ${messageOf(error)}. Start over with --fresh.`);
  }
}

/** Throws an Error with one line per problem. */
function parse<T>(expected: v.GenericSchema<unknown, T>, content: unknown): T {
  const parsed = v.safeParse(expected, content);
  if (parsed.success) return parsed.output;
  const problems = parsed.issues.map((issue) => `  ${v.getDotPath(issue) ?? '(root)'}: ${issue.message}`);
  throw new Error(['it is not a valid scoreboard:', ...problems].join('\n'));
}

export function writeScoreboard(path: string, scoreboard: StoredScoreboard): void {
  writeWhole(path, `${JSON.stringify(scoreboard, null, 2)}\n`);
}
