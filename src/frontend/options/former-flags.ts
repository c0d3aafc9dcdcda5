/**
 * The flags of earlier releases. They are `--sweep`, and the flags that have become settings of `--network` or
 * `--fault-pattern`.
 */
import type { PatternSettings, NetworkSweepOptions, RunOptions } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import type { Optional } from '../../core/options/option-values.ts';
import type { Settings } from '../../core/options/settings.ts';
import { unknownName } from '../../core/suggest.ts';
import { maxDelay } from '../../run/plan/network.ts';
import { patternSettingTwice } from './run-values.ts';

export type FormerOptions = Optional<{
  latency: number;
  latencyDist: string;
  faultBursts: number;
  quorumChurn: number;
  churnProfile: string;
}>;

/** The options that make `explore` run a sweep, as in earlier releases. */
export type FormerSweepOptions = Pick<NetworkSweepOptions, 'stages' | 'site' | 'skipSite' | 'hold'> &
  Optional<{
    /** @deprecated Call `sweep('disk', options)` or `sweep('network', options)`. */
    sweep: boolean;
  }>;

/** The network setting of each distribution, given its mean in milliseconds. */
const distributions = new Map<string, (mean: number) => Settings>([
  ['constant', (mean) => ({ delay: `${mean}-${mean}` })],
  ['uniform', (mean) => ({ delay: `0-${2 * mean}` })],
  ['exponential', (mean) => ({ exponential: mean })],
]);

/**
 * The minimum latency in milliseconds. Without any delay, virtual time would stand still while two nodes exchange
 * messages.
 */
const minLatency = 0.1;
const maxLatency = maxDelay / 2;

type Upgradable = FormerOptions & Pick<RunOptions, 'network' | 'faultPattern'>;

/** Adds the values of the former flags to `network` and `faultPattern`. */
export const withFormerFlags = <Options extends Upgradable>(options: Options): Options => ({
  ...options,
  network: addLatency(options),
  faultPattern: addPatternSettings(options),
});

function addPatternSettings({ faultPattern, faultBursts, quorumChurn, churnProfile }: Upgradable): PatternSettings {
  const former = Object.entries({ timeout: faultBursts, changes: quorumChurn, profile: churnProfile });
  const given = former.filter(([, value]) => value !== undefined);
  const [twice] = given.find(([key]) => Object.hasOwn(faultPattern ?? {}, key)) ?? [];
  if (twice !== undefined) throw patternSettingTwice(twice);
  return { name: undefined, ...faultPattern, ...Object.fromEntries(given) };
}

function addLatency({ network, latency: mean, latencyDist: name }: Upgradable): Settings | undefined {
  const toSetting = distributions.get(name ?? 'constant');
  if (toSetting === undefined) throw unknownName('latency distribution', name ?? '', [...distributions.keys()]);
  if (mean === undefined) {
    if (name === undefined) return network;
    throw new UsageError('--latency-dist needs the mean latency in milliseconds. Add --latency 100, for example.');
  }
  if (mean < 0 || mean > maxLatency)
    throw new UsageError(`--latency must be from 0 to ${maxLatency} milliseconds; got ${mean}.`);
  const conflict = ['delay', 'exponential'].find((key) => network?.[key] !== undefined);
  if (conflict === undefined) return { ...toSetting(Math.max(mean, minLatency)), ...network };
  throw new UsageError(`--latency and --network ${conflict} both set the delay of messages. Keep one.`);
}
