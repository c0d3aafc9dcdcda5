/** The readers of the options that describe a run. */
import type { PatternSettings, TimeBudget } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import type { NemesisList } from '../../core/options/nemesis-list.ts';
import { type Settings, splitSettings } from '../../core/options/settings.ts';
import { unknownName } from '../../core/suggest.ts';
import { durationLimits } from '../../run/plan/plan.ts';
import { type KeepData, keepDataPolicies } from '../../run/results/node-data.ts';
import { type Reader, asNames, asNumber, asSeconds, asText, asWords } from './values.ts';
import { seconds as toDuration } from '../../core/time.ts';
import { type Timing, timingNames } from '../../protocol/store-timing.ts';

/** `harness matrix` joins nemeses with a plus sign, so every command accepts it. */
export const asNemeses = (given: unknown, flag: string): NemesisList =>
  asNames(
    asWords(given, flag).map((word) => word.replaceAll('+', ',')),
    flag,
  );

/** Reads a duration in seconds, and checks it against the plan's limits for `setting`, which usually is the flag itself. */
export function asPlanTime(given: unknown, flag: string, setting = flag as keyof typeof durationLimits): number {
  const seconds = asSeconds(given, flag);
  const [min, max] = durationLimits[setting];
  const text = asText(given, flag).trim();
  // The plan validates plain numbers itself, under the name of the setting. Other values are checked here, so that the
  // error quotes them as typed.
  if ((String(seconds) === text && setting === flag) || (seconds >= min && seconds <= max)) return seconds;
  throw new UsageError(`--${flag} must be from ${min} to ${max} seconds, for example 30s; got "${text}".`);
}

/**
 * The maximum of `--hold`, in seconds. It stays below an hour, which is the maximum client timeout, because that
 * timeout must be a little longer than the time for which a message is held.
 */
const maxHold = 3_000;

export function asHoldTime(given: unknown, flag: string): number {
  const seconds = asSeconds(given, flag);
  if (seconds > 0 && seconds <= maxHold) return seconds;
  throw new UsageError(`--${flag} must be above 0 and at most ${maxHold} seconds, for example 30s; got ${seconds}.`);
}

const patternSettings: {
  readonly [Key in 'timeout' | 'changes' | 'profile']: Reader<PatternSettings[Key] & {}>;
} = {
  timeout: (given) => asPlanTime(given, 'fault-pattern timeout'),
  changes: (given) => asNumber(given, 'fault-pattern changes'),
  profile: asText,
};

/** Reads a pattern such as `churn,timeout=1s,changes=40`. */
export function asFaultPattern(given: unknown, flag: string): PatternSettings {
  const words = asText(given, flag)
    .split(',')
    .map((word) => word.trim());
  const [name, other] = words.filter((word) => !word.includes('='));
  if (other !== undefined)
    throw new UsageError('--fault-pattern takes one name, followed by settings, as in churn,timeout=1s.');
  const settings = new Map<string, unknown>();
  for (const [key = '', value] of words.filter((word) => word.includes('=')).map((word) => word.split(/=(.*)/s))) {
    const [, read] = Object.entries(patternSettings).find(([known]) => known === key) ?? [];
    if (read === undefined) throw unknownName('setting of --fault-pattern', key, Object.keys(patternSettings));
    if (settings.has(key)) throw new UsageError(`The ${key} of --fault-pattern was given twice. Keep one.`);
    settings.set(key, read(value, flag));
  }
  return { name, ...Object.fromEntries(settings) };
}

/** Reads times such as `failover=30s,restart=20s`. */
export function asTiming(given: unknown, flag: string): Timing {
  const times = asNames(given, flag).map((setting) => {
    const [key = '', value] = setting.split(/\s*=\s*(.*)/s);
    if (value === undefined) throw new UsageError(`--timing takes times such as failover=30s; got "${setting}".`);
    if (!timingNames.some((name) => name === key)) throw unknownName('time of --timing', key, timingNames);
    if (key === 'failover' && value === 'none') return [key, null] as const;
    const time = asSeconds(value, `timing ${key}`);
    if (time > 0 && time <= 3_600) return [key, toDuration(time)] as const;
    throw new UsageError(`--timing ${key} must be more than 0 and at most 1h; got "${value}".`);
  });
  requireDistinct(
    flag,
    times.map(([key]) => key),
  );
  return Object.fromEntries(times);
}

export function asAvailability(given: unknown, flag: string): 'total' | number {
  const text = asText(given, flag);
  const fraction = text.trim() === '' ? Number.NaN : Number(text);
  if (text === 'total') return text;
  if (fraction >= 0 && fraction <= 1) return fraction;
  throw new UsageError(`--availability must be total or a fraction from 0 to 1, for example 0.95; got "${text}".`);
}

const byteUnits: { readonly [unit: string]: number } = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };
/** Node.js itself needs this much memory. */
const minMemory = 64 * 2 ** 20;

/** Reads a size in bytes. */
export function asMemory(given: unknown, flag: string): number {
  const text = asText(given, flag);
  const [, count = '', unit = ''] = /^(\d+)([kmg]?)$/i.exec(text) ?? [];
  const bytes = Number(count) * (byteUnits[unit.toLowerCase()] ?? 0);
  if (bytes >= minMemory) return bytes;
  throw new UsageError(`--node-memory must be at least 64m, for example 256m or 2g; got "${text}".`);
}

export function asCpus(given: unknown, flag: string): number {
  const cpus = asNumber(given, flag);
  if (cpus >= 0.01 && cpus <= 1_000) return cpus;
  throw new UsageError(`--node-cpus must be a number from 0.01 to 1000, for example 0.5; got ${cpus}.`);
}

/** Throws for an unknown value, so that a typo never deletes data. */
export function asKeepData(given: unknown): KeepData {
  const policy = keepDataPolicies.find((known) => known === given);
  if (policy !== undefined) return policy;
  throw new UsageError(`--keep-data must be failed, always or never; got ${JSON.stringify(given)}.`);
}

export function asTimeBudget(given: unknown, flag: string): TimeBudget {
  const seconds = asSeconds(given, flag);
  const text = asText(given, flag);
  if (seconds > 0 && seconds <= 30 * 86_400) return { seconds, text: Number(text) === seconds ? `${seconds}s` : text };
  throw new UsageError(`--for must be more than 0 and at most 30d, for example 8h; got "${text}".`);
}

/** Reads an axis of a matrix. Returns undefined for `all`, the default. */
export function asAxis(given: unknown, flag: string): readonly string[] | undefined {
  const names = asNames(given, flag);
  if (names.includes(''))
    throw new UsageError(
      `--${flag} must be a comma-separated list of names; got "${asText(given, flag)}". Remove the empty name.`,
    );
  return names.join() === 'all' ? undefined : requireDistinct(flag, names);
}

/** Reads the option sets of a matrix. */
export const asOptionSets: Reader<readonly (Settings | 'all')[]> = (given, flag) =>
  requireDistinct(flag, asWords(given, flag)).map((set) =>
    set === 'all' ? set : splitSettings(set === 'defaults' || set === '' ? [] : [set]),
  );

/** Throws a UsageError if a value occurs twice. */
function requireDistinct(flag: string, values: readonly string[]): readonly string[] {
  const twice = values.find((value, index) => values.indexOf(value) !== index);
  if (twice !== undefined) throw new UsageError(`--${flag} lists ${twice} twice. Remove the duplicate.`);
  return values;
}
