import { type VerdictReason, describeReason } from '../../report/reasons.ts';

/** Words a reason without its advice on the load and timing, because a search draws those options for each seed. */
export const withoutDrawnAdvice = (reason: VerdictReason): string =>
  describeReason(
    'advice' in reason ? { ...reason, advice: reason.advice.filter(({ flag }) => flag === undefined) } : reason,
  );
