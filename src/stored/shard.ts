/**
 * Upgrades a shard's result of format 1 or 2. The patterns here match the sentences in those files, so do not change them
 * when you reword a message.
 */
import type { VerdictReason } from '../report/reasons.ts';
import type { Fields } from './format.ts';
import { readCount } from './history.ts';
import { upgradeFlags } from './names.ts';
import { objectToOpaqueSites } from './site-ids/opaque-sites.ts';

interface Totals {
  readonly doubts: readonly { readonly reason: string }[];
  readonly failures: readonly FailedSeed[];
  /** The first warning of any seed. Older files have this field instead of `excuses`. */
  readonly warning?: { readonly seed: number; readonly text: string };
}

interface FailedSeed {
  readonly headline: string;
  readonly findings: readonly string[];
  readonly reasons: readonly string[];
}

export function upgradeShard(file: Fields): Fields {
  const { asked, totals, sweep } = file as { asked: Fields; totals: Totals; sweep?: { cases: readonly Fields[] } };
  return {
    ...file,
    asked: upgradeFlags(asked),
    totals: upgradeTotals(totals),
    ...(sweep && { sweep: { ...sweep, cases: objectToOpaqueSites(sweep.cases) } }),
  };
}

const upgradeTotals = ({ warning, ...totals }: Totals): Fields => ({
  ...totals,
  doubts: totals.doubts.map((doubt) => ({ cause: readSeedReason(doubt.reason), ...doubt })),
  failures: totals.failures.map((one) => ({ identity: identifySeed(one), ...one })),
  // The file does not say how many seeds had the warning, so assume one.
  ...(warning && { excuses: [{ excuse: { kind: 'warning', text: warning.text }, seeds: 1, first: warning.seed }] }),
});

interface TotalsOfFormat2 {
  readonly kinds: { readonly unknown: number };
  /** The first few seeds with an unknown outcome. */
  readonly undecided: readonly { readonly seed: number; readonly reason: string }[];
  readonly doubts: readonly { reason: string; cause?: VerdictReason; seeds: number; first: number }[];
  /** The first seed in which only a race was refused. */
  readonly raceRefusal?: { readonly seed: number; readonly reason: string };
}

/** Lists the unexplained observations. Format 2 had them in `undecided`, `doubts` and `raceRefusal`. */
export function addUnexplained(file: Fields): Fields {
  const { undecided, raceRefusal, ...totals } = file['totals'] as TotalsOfFormat2;
  const unknown = undecided.slice(0, 1).map(({ seed: first, reason }) => ({
    kind: 'unknown',
    identity: 'unknown',
    reason,
    seeds: totals.kinds.unknown,
    first,
  }));
  const others = totals.doubts.flatMap(({ cause, ...doubt }) => {
    const spins = cause?.kind === 'coverage' && cause.observations?.some(({ kind }) => kind === 'spin') === true;
    return spins || cause?.kind === 'refused-calls' ? { kind: 'inconclusive', identity: cause.kind, ...doubt } : [];
  });
  const refusals = (raceRefusal ? [raceRefusal] : []).map(({ seed: first, reason }) => ({
    kind: 'inconclusive',
    identity: 'race-refusal',
    reason,
    seeds: 1,
    first,
  }));
  return { ...file, totals: { ...totals, unexplained: [...unknown, ...refusals, ...others] } };
}

/** Returns a key under which texts that differ only in their numbers are counted together. */
const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '#');

/** Returns a key for grouping seeds with the same failure. It parses a reason such as `crash on n1 (3 times): error`. */
const identifySeed = ({ headline, findings: [finding], reasons: [reason = ''] }: FailedSeed): string =>
  withoutNumbers(finding === undefined ? headline : `${finding} ${/^(?:crash|exit).*?: (.*)/.exec(reason)?.[1]}`);

const refusedCalls = /^The failure may be due to the simulation, which does not support (.*)\. .* --env (\w+)\.$/;

/**
 * Parses the sentence that says why a seed was inconclusive. Only the reasons that affect the merged verdict are
 * recognized. Any other is treated as a missed coverage goal.
 */
function readSeedReason(text: string): VerdictReason {
  if (text.startsWith('The system claims nothing with these options')) return { kind: 'no-claim' };
  const [, calls, environment] = refusedCalls.exec(text) ?? [];
  if (calls !== undefined)
    return { kind: 'refused-calls', calls: calls.split(' or '), environment: environment as 'local' | 'docker' };
  const stopped = { kind: 'coverage', name: 'every phase', text } as const;
  const node = /the program on (\S+), because (?:it never waits|.* without (?:ever )?waiting)/.exec(text)?.[1];
  if (node !== undefined) return { ...stopped, observations: [{ kind: 'spin', node, message: text }] };
  const [, steps, seconds] = /took ([\d,]+) steps in (\S+) .* rejected and resent without end/.exec(text) ?? [];
  if (steps === undefined) return { kind: 'coverage', name: withoutNumbers(text), text };
  return {
    ...stopped,
    observations: [{ kind: 'message-loop', steps: readCount(steps), elapsed: Number(seconds) * 1e9 }],
  };
}
