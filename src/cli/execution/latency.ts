/** Translates `--latency` and `--latency-dist` into the settings of `--network`. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { maxDelay } from '../../run/plan/network.ts';
import { type FlagValues, readNumber, readString } from '../flag-values.ts';

/** The network setting of each distribution, given its mean in milliseconds. */
const distributions: ReadonlyMap<string, (mean: number) => string> = new Map([
  ['constant', (mean: number) => `delay=${mean}-${mean}`],
  ['uniform', (mean: number) => `delay=0-${2 * mean}`],
  ['exponential', (mean: number) => `exponential=${mean}`],
]);

/**
 * The minimum latency in milliseconds. Without any delay, virtual time would stand still while two nodes exchange
 * messages.
 */
const minLatency = 0.1;
const maxLatency = maxDelay / 2;

/** Returns the value of `--network`, with `--latency` translated into the equivalent setting. */
export function readNetwork(flags: FlagValues): string | undefined {
  const network = readString(flags, 'network');
  const mean = readNumber(flags, 'latency');
  const name = readString(flags, 'latency-dist');
  const toSetting = distributions.get(name ?? 'constant');
  if (toSetting === undefined) throw unknownName('latency distribution', name ?? '', [...distributions.keys()]);
  if (mean === undefined) {
    if (name === undefined) return network;
    throw new UsageError('--latency-dist needs the mean latency in milliseconds. Add --latency 100, for example.');
  }
  if (mean < 0 || mean > maxLatency)
    throw new UsageError(`--latency must be from 0 to ${maxLatency} milliseconds; got ${mean}.`);
  const setting = toSetting(Math.max(mean, minLatency));
  if (network === undefined) return setting;
  const conflict = /(?:^|,)\s*(delay|exponential)=/.exec(network)?.[1];
  if (conflict === undefined) return `${setting},${network}`;
  throw new UsageError(`--latency and --network ${conflict} both set the delay of messages. Keep one.`);
}
