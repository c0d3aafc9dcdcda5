/**
 * Records of whole operations may leave a client's order open, so the reader has to guess it. A verdict that depends on
 * that order is checked again with the guess reversed, and stands only if the guess does not decide it.
 */
import { realTimeModels } from '../consistency/models.ts';
import { type ModelsAnalysis, type ModelVerdict, summarize } from '../consistency/verdict.ts';
import type { OrderGuess } from '../formats/interpretations.ts';
import { type IsolationLevel, rankOf, usesRealTime } from '../transactions/levels.ts';
import { downgradeLevels, verdictIn } from './downgrade.ts';

/** What the reader took for a client's order, and how a user can settle the question. */
const guesses: { readonly [kind in OrderGuess['kind']]: { readonly taken: string; readonly advice: string } } = {
  'split-sessions': {
    taken: 'a client starts a new session after an indeterminate operation',
    advice:
      'To keep the session, record the indeterminate operation under another client id. To end it, use a new id for the later operations',
  },
  'tied-calls': {
    taken: "a client's calls with equal times happened in the order of their lines",
    advice: 'If they did, use --ties ordered; otherwise, record more precise times',
  },
};

/** Returns a sentence without its final period. */
export const describeGuess = ({ kind, line }: OrderGuess): string =>
  `The check assumed that ${guesses[kind].taken} (first on line ${line})`;

/**
 * Whether a verdict depends on the order of each client's operations. That includes the violation of a real-time model
 * that may have been derived from a weaker model.
 */
export const usesSessions = ({ verdicts, levels }: ModelsAnalysis): boolean =>
  [...verdicts].some(
    ([model, one]) => !realTimeModels.includes(one.valid === false ? (one.impliedBy ?? model) : model),
  ) ||
  [...(levels ?? [])].some(([level, { valid }]) =>
    usesRealTime(level) ? valid === false : rankOf.get(level)?.form === 1,
  );

/**
 * The verdict that each guess favors. Ending a session removes constraints, so it can only cause a false pass. Ordering
 * tied calls adds constraints, so it can only cause a false violation.
 */
const favored: { readonly [kind in OrderGuess['kind']]: boolean } = { 'split-sessions': true, 'tied-calls': false };

/** Whether some verdict could be due to the guess. */
export const mayDependOn = (analysis: ModelsAnalysis, { kind }: OrderGuess): boolean =>
  [...analysis.verdicts.values(), ...(analysis.levels?.values() ?? [])].some(({ valid }) => valid === favored[kind]);

/**
 * Downgrades a pass that `reversed` refutes, and a violation that it does not confirm. `reversed` is the analysis of
 * the same history with the guess reversed.
 */
export function confirmGuess<A extends ModelsAnalysis>(analysis: A, reversed: ModelsAnalysis, guess: OrderGuess): A {
  const isDoubted = (valid: ModelVerdict['valid'], other: ModelVerdict['valid'] | undefined): boolean =>
    valid === favored[guess.kind] && valid === (other === false);
  const { taken, advice } = guesses[guess.kind];
  const why = `The verdict may depend on whether ${taken} (first on line ${guess.line}). ${advice}`;
  const verdicts = new Map(analysis.verdicts);
  for (const [model, one] of analysis.verdicts) {
    const other = reversed.verdicts.get(model);
    // The stronger model from which a pass was derived may no longer hold.
    if (one.valid === true && other?.valid === true) verdicts.set(model, other);
    if (!isDoubted(one.valid, other?.valid)) continue;
    const refuted = one.valid === false ? one : other;
    const detail =
      refuted?.valid === false
        ? `${why}. Under one of the two assumptions, this is the violation: ${refuted.counterexample.sentence.replace(/\.$/, '')}`
        : why;
    verdicts.set(model, { valid: 'unknown', reason: 'sessions', detail });
  }
  const isLevelDoubted = (level: IsolationLevel, valid: boolean): boolean =>
    isDoubted(valid, verdictIn(reversed, level));
  return downgradeLevels({ ...analysis, ...summarize(verdicts) }, why, isLevelDoubted);
}
