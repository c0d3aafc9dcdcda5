/** Expresses Maelstrom's `--latency` and `--latency-dist` as a setting of `--network`. */
import { unknownName } from '../suggest.ts';

/** For each distribution, a function that formats the `--network` setting from the mean latency in milliseconds. */
const distributions = new Map<string, (mean: number) => string>([
  ['constant', (mean) => `delay=${mean}-${mean}`],
  ['uniform', (mean) => `delay=0-${2 * mean}`],
  ['exponential', (mean) => `exponential=${mean}`],
]);

/**
 * The minimum latency in milliseconds. Without any delay, virtual time would stand still while two nodes exchange
 * messages.
 */
const minLatency = 0.1;

/** @throws UsageError if the distribution is unknown. */
export function formatLatency(mean: number, distribution: string = 'constant'): string {
  const format = distributions.get(distribution);
  if (format === undefined) throw unknownName('latency distribution', distribution, [...distributions.keys()]);
  return format(Math.max(mean, minLatency));
}
