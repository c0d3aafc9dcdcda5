/**
 * Checks that a seed always produces the same trace, so that failures are reproducible. The seed runs in two threads
 * with different prior state, and the trace hashes are compared. If the hashes differ, both threads rerun the seed and
 * record every step. The first differing step is at, or shortly after, the point where real time or real randomness
 * leaked in.
 */
import { HarnessError } from '../../core/errors.ts';
import { type SeedResult, areRunaways, isFailing, isInterrupted } from '../seed-result.ts';
import type { RunSeed } from './run-seeds.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

/** One step of a simulation: machine `who` handled `input` at virtual time `at`, in nanoseconds. */
export interface Step {
  readonly at: number;
  readonly who: string;
  readonly kind: string;
  readonly input: string;
  /** The bytes of a packet or a write. They explain a difference, but are not compared. */
  readonly detail?: string | undefined;
}

export type RecordSeed = (seed: number) => Promise<readonly Step[]>;

export interface SeedThread {
  readonly run: RunSeed;
  readonly record: RecordSeed;
}

export interface DeterminismCheck {
  /** Whether to run a seed a second time, given the result of its first run. */
  readonly runsTwice: (result: SeedResult) => boolean;
  /** Whether a seed of a built-in protocol needs a trace hash. Default: every seed does. */
  readonly needsHash?: (seed: number) => boolean;
  /** Whether a seed that has failed without a trace hash is run again to get one. */
  readonly hashesFailures?: boolean;
  /**
   * Returns the limitation of the harness that explains why a seed's traces differ, or null if the system is to blame.
   * See `describeUnrepeatable`.
   */
  readonly describeLimit?: (seed: number) => string | null;
}

/**
 * Runs the selected seeds in both threads. Different traces are a finding, unless a limitation of the harness explains
 * them. If `signal` interrupts the second run, the result of the first one stands.
 */
export const runTwice =
  (
    first: SeedThread,
    second: SeedThread,
    check: DeterminismCheck = { runsTwice: () => true },
    signal?: AbortSignal,
  ): RunSeed =>
  async (seed) => {
    const one = await first.run(seed);
    if (!check.runsTwice(one)) return one;
    // Remember a failure or an unexplained observation, so that it is reported even if a later run throws.
    let seen = hasSeen(one) ? one : null;
    try {
      const other = await second
        .run(seed)
        .catch((error: unknown) => (signal?.aborted === true ? null : Promise.reject(error)));
      if (other === null || isInterrupted(other)) return one;
      seen ??= hasSeen(other) ? other : null;
      if (one.trace === null || other.trace === null)
        throw new HarnessError(`Seed ${seed} produced no trace to compare.`);
      const compared = { ...one, compared: true };
      if (one.trace.hash === other.trace.hash || areRunaways(one, other)) return compared;
      const difference = await describeDivergence(seed, first, second);
      const limit = check.describeLimit?.(seed) ?? null;
      return limit === null
        ? { ...reportDivergence(compared, other, difference), isNondeterministic: true }
        : { ...reportLimit(compared, other, limit, difference), isNondeterministic: true };
    } catch (error) {
      if (seen === null) throw error;
      return seen;
    }
  };

const nondeterminism = 'The run is not deterministic';

function reportDivergence(one: SeedResult, other: SeedResult, difference: string): SeedResult {
  const headline = `${nondeterminism}: it produced the traces ${one.trace?.hash} and ${other.trace?.hash}.`;
  if (one.kind === 'violated') return { ...one, reasons: [headline, difference, ...one.reasons] };
  const before = isFailing(one) ? [one.headline, ...one.reasons] : [];
  return { ...one, kind: 'finding', headline, reasons: [difference, ...before], cause: undefined };
}

/**
 * Builds the result of a seed whose traces differ because of a limitation of the harness. The seed fails if either run
 * failed, and is otherwise undecided.
 */
function reportLimit(one: SeedResult, other: SeedResult, limit: string, difference: string): SeedResult {
  const failed = [one, other].find(isFailing);
  const headline = `${nondeterminism}.`;
  const reason = `${headline} ${limit}\n${difference}`;
  if (failed === undefined) return { ...one, kind: 'unknown', headline, reasons: [reason] };
  return { ...failed, compared: true, reasons: [reason, ...failed.reasons] };
}

async function describeDivergence(seed: number, first: SeedThread, second: SeedThread): Promise<string> {
  const one = await first.record(seed);
  const other = await second.record(seed);
  return (
    describeFirstDifference(one, other) ??
    'Two more runs produced identical steps, so the cause is intermittent and outside the simulation.'
  );
}

/** Shows the first step that differs, on several lines. Returns null if there is none. */
export function describeFirstDifference(one: readonly Step[], other: readonly Step[]): string | null {
  const index = firstDifference(one, other);
  if (index === null) return null;
  return [
    `The runs first differ at step ${index + 1}:`,
    `  first run:  ${formatStep(one[index])}`,
    `  second run: ${formatStep(other[index])}`,
    ...(index === 0 ? [] : [`  previous:   ${formatStep(one[index - 1])}`]),
    ...describeBytes(one[index], other[index]),
  ].join('\n');
}

/** Returns the index of the first step that differs, or null if there is none. */
export function firstDifference(one: readonly Step[], other: readonly Step[]): number | null {
  for (let index = 0; index < Math.max(one.length, other.length); index++) {
    const left = one[index];
    const right = other[index];
    if (
      left?.at !== right?.at ||
      left?.who !== right?.who ||
      left?.kind !== right?.kind ||
      left?.input !== right?.input
    )
      return index;
  }
  return null;
}

const maxInputLength = 200;
const contextLength = 40;

/** Quotes the first bytes that differ between two steps. Omits the quote if `formatStep` shows both steps in full. */
function describeBytes(one: Step | undefined, other: Step | undefined): readonly string[] {
  if (one === undefined || one.who !== other?.who || one.kind !== other.kind) return [];
  const hasDetails = one.detail !== other.detail;
  const [left = '', right = ''] = hasDetails ? [one.detail, other.detail] : [one.input, other.input];
  if (left === right || (!hasDetails && Math.max(left.length, right.length) <= maxInputLength)) return [];
  let offset = 0;
  while (left[offset] === right[offset]) offset++;
  const after = (text: string): string => escapeBytes(text.slice(offset, offset + contextLength)) || '(ended)';
  return [
    `Their bytes first differ after "${escapeBytes(left.slice(Math.max(0, offset - contextLength), offset))}":`,
    `  first run:  ${after(left)}`,
    `  second run: ${after(right)}`,
  ];
}

const escapeBytes = (text: string): string =>
  text.replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

function formatStep(step: Step | undefined): string {
  if (step === undefined) return '(ended)';
  const { at, who, kind, input } = step;
  const shown = input.length > maxInputLength ? `${input.slice(0, maxInputLength)}...` : input;
  return `${(at / 1e6).toFixed(6)} ms, ${who}, ${kind}${shown === '' ? '' : `: ${escapeBytes(shown)}`}`;
}
