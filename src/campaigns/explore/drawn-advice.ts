/** A run's advice on its load and timing does not apply to a search, which draws those options for each seed. */

const drawnOptions =
  /--(?:rate|time-limit|nemesis-interval|attempt-timeout)\b|changes of --fault-pattern|run longer|make the faults longer/i;

/** Removes the sentences that advise changing a drawn option. The first sentence states the problem, and stays. */
export const withoutDrawnAdvice = (reason: string): string =>
  reason
    .split(/(?<=\.) (?=[A-Z])/)
    .filter((sentence, index) => index === 0 || !drawnOptions.test(sentence))
    .join(' ');
