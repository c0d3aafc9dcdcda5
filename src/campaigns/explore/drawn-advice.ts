import { type VerdictReason, describeReason } from '../../report/reasons.ts';

/**
 * Describes the reason for a verdict, but omits advice to change the load or the timing, such as "Raise --time-limit."
 * That advice does not apply to a search, which draws those options at random for each seed.
 */
export const withoutDrawnAdvice = (reason: VerdictReason): string =>
  describeReason(
    'advice' in reason ? { ...reason, advice: reason.advice.filter(({ flag }) => flag === undefined) } : reason,
  );
