/**
 * Parses and formats the simulated network profile of `--network`, for example
 * `delay=1-20,slow=0.05,slow-max=80,loss=0.01,duplicate=0.01`. Times are in milliseconds; the other values are
 * probabilities. Omitted settings keep their defaults. `exponential=100` adds an exponentially distributed delay with
 * that mean, and `client=5` adds 5 ms to every request of a client and to every reply. `late-init=500` delays the
 * `init` message of a node program by up to 500 ms. `repair-loss=0.9` drops a protocol's repair messages, and makes the
 * network reliable after the main phase. More settings come in pairs:
 *
 * - `hold=0.05,hold-max=900` holds back some messages for up to 900 ms.
 * - `stale=0.2,stale-max=9000` holds some messages until their recipient has the same role in a later term, and
 *   drops some messages of rare types, such as snapshots.
 * - `late-duplicate=0.05,late-duplicate-max=900` duplicates some messages and delivers the copy up to 900 ms later.
 * - `late-request=0.1,late-request-max=900` delays some client requests by up to 900 ms.
 * - `replay=0.5,replay-max-age=2000` replays messages up to 2000 ms old when their recipient is in the same state again.
 */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Duration, inMilliseconds, milliseconds } from '../../core/time.ts';
import type { NetworkProfile } from '../../environments/environment.ts';
import type { Settings } from '../../core/options/settings.ts';
import { slowRoundTrip } from '../../protocol/claim.ts';

export type PlannedNetwork = Partial<NetworkProfile>;

const example = 'Example: --network delay=1-20,loss=0.01';
const names = [
  'delay',
  'client',
  'slow',
  'slow-max',
  'loss',
  'repair-loss',
  'duplicate',
  'exponential',
  'hold',
  'hold-max',
  'stale',
  'stale-max',
  'late-init',
  'late-duplicate',
  'late-duplicate-max',
  'late-request',
  'late-request-max',
  'replay',
  'replay-max-age',
];
/** The maximum delay in milliseconds. Protocols with timeouts treat a slower message as lost. */
export const maxDelay = 60_000;

/** Splits the text of `--network` into its settings. */
export function splitNetwork(text: string): Settings {
  const settings = new Map<string, string>();
  for (const part of text.split(',').map((value) => value.trim())) {
    const [, name, value = ''] = /^([^=]+)=(.*)$/.exec(part) ?? [];
    if (name === undefined)
      throw new UsageError(`--network must be a comma-separated list of name=value pairs; got "${part}". ${example}`);
    if (settings.has(name)) throw new UsageError(`--network sets ${name} twice. Keep one.`);
    settings.set(name, value);
  }
  return Object.fromEntries(settings);
}

/** Returns the profile with these settings. Throws a UsageError that describes the accepted values. */
export function parseNetwork(values: Settings = {}): PlannedNetwork {
  const given = new Map<string, string>();
  for (const [name, value] of Object.entries(values)) {
    if (!names.includes(name)) throw unknownName('network setting', name, names);
    given.set(name, String(value));
  }
  const read = <T>(name: string, parse: (name: string, value: string) => T): T | undefined => {
    const value = given.get(name);
    return value === undefined ? undefined : parse(name, value);
  };
  const delay = read('delay', parseRange);
  const slowest = read('slow-max', parseTime);
  const slowShare = read('slow', parseProbability);
  const loss = read('loss', parseProbability);
  const duplication = read('duplicate', parseProbability);
  const exponential = read('exponential', parseTime);
  const clientDelay = read('client', parseTime);
  const heldShare = read('hold', parseProbability);
  const longestHold = read('hold-max', parseTime);
  const staleShare = read('stale', parseProbability);
  const maxStale = read('stale-max', parseTime);
  const repairLoss = read('repair-loss', parseProbability) || undefined;
  const maxInitDelay = read('late-init', parseTime);
  const oldShare = read('late-duplicate', parseProbability);
  const oldest = read('late-duplicate-max', parseTime);
  const lateShare = read('late-request', parseProbability);
  const latest = read('late-request-max', parseTime);
  const echoShare = read('replay', parseProbability);
  const echoWithin = read('replay-max-age', parseTime);
  for (const [part, max] of [
    ['hold', 'hold-max'],
    ['stale', 'stale-max'],
    ['late-duplicate', 'late-duplicate-max'],
    ['late-request', 'late-request-max'],
    ['replay', 'replay-max-age'],
  ] as const)
    if (given.has(part) !== given.has(max))
      throw new UsageError(`--network needs both ${part} and ${max}, for example ${part}=0.1,${max}=500.`);
  const lateness = {
    heldShare,
    longestHold,
    staleShare,
    maxStale,
    maxInitDelay,
    oldShare,
    oldest,
    lateShare,
    latest,
    echoShare,
    echoWithin,
  };
  const settings = { delay, clientDelay, slowShare, slowest, loss, repairLoss, duplication, exponential, ...lateness };
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
}

/** The worst network on which a protocol with its default timeouts must make progress. */
export const progressLimits: Readonly<Record<'delay' | 'clientDelay' | 'slowest' | 'slowShare' | 'loss', number>> = {
  delay: milliseconds(40),
  clientDelay: milliseconds(10),
  slowest: milliseconds(400),
  slowShare: 0.12,
  loss: 0.1,
};

/**
 * Whether a protocol that is tuned for a normal network can still make progress: nearly all round trips take less than
 * 100 ms, and few messages are lost. Most profiles that `explore` generates qualify. `pace` is the ratio of the
 * system's timeouts to their defaults; shorter timeouts need a faster network.
 */
export const allowsProgress = (
  {
    delay,
    clientDelay = 0 as Duration,
    slowShare = 0,
    slowest,
    loss = 0,
    heldShare = 0,
    staleShare = 0,
    exponential,
  }: PlannedNetwork,
  pace = 1,
): boolean =>
  heldShare === 0 &&
  staleShare === 0 &&
  (exponential === undefined || exponential === 0) &&
  (delay === undefined || delay[1] <= pace * progressLimits.delay) &&
  clientDelay <= pace * progressLimits.clientDelay &&
  (slowest === undefined || slowest <= pace * progressLimits.slowest) &&
  slowShare <= progressLimits.slowShare &&
  loss <= progressLimits.loss;

/**
 * The round-trip time, with a margin, if both the request and the response have the maximum delay. Capped at
 * `slowRoundTrip`.
 */
export const maxRoundTrip = ({ slowest }: PlannedNetwork): Duration =>
  slowest === undefined ? slowRoundTrip : (Math.min(slowRoundTrip, 2.5 * slowest) as Duration);

/** Formats a profile in `--network` syntax. Returns an empty string for the defaults. */
export function formatNetwork(network: PlannedNetwork): string {
  const { delay, slowShare, slowest, loss, duplication, oldShare, oldest, lateShare, latest, echoShare, echoWithin } =
    network;
  const settings: string[] = [];
  if (delay !== undefined) settings.push(`delay=${inMilliseconds(delay[0])}-${inMilliseconds(delay[1])}`);
  if (network.clientDelay !== undefined) settings.push(`client=${inMilliseconds(network.clientDelay)}`);
  if (slowShare !== undefined) settings.push(`slow=${slowShare}`);
  if (slowest !== undefined) settings.push(`slow-max=${inMilliseconds(slowest)}`);
  if (loss !== undefined) settings.push(`loss=${loss}`);
  if (network.repairLoss !== undefined) settings.push(`repair-loss=${network.repairLoss}`);
  if (duplication !== undefined) settings.push(`duplicate=${duplication}`);
  if (network.exponential !== undefined) settings.push(`exponential=${inMilliseconds(network.exponential)}`);
  if (network.heldShare !== undefined) settings.push(`hold=${network.heldShare}`);
  if (network.longestHold !== undefined) settings.push(`hold-max=${inMilliseconds(network.longestHold)}`);
  if (network.staleShare !== undefined) settings.push(`stale=${network.staleShare}`);
  if (network.maxStale !== undefined) settings.push(`stale-max=${inMilliseconds(network.maxStale)}`);
  if (network.maxInitDelay !== undefined) settings.push(`late-init=${inMilliseconds(network.maxInitDelay)}`);
  if (oldShare !== undefined) settings.push(`late-duplicate=${oldShare}`);
  if (oldest !== undefined) settings.push(`late-duplicate-max=${inMilliseconds(oldest)}`);
  if (lateShare !== undefined) settings.push(`late-request=${lateShare}`);
  if (latest !== undefined) settings.push(`late-request-max=${inMilliseconds(latest)}`);
  if (echoShare !== undefined) settings.push(`replay=${echoShare}`);
  if (echoWithin !== undefined) settings.push(`replay-max-age=${inMilliseconds(echoWithin)}`);
  return settings.join(',');
}

function parseRange(name: string, value: string): readonly [Duration, Duration] {
  const [, min = '', max = min] = /^([\d.]+)(?:-([\d.]+))?$/.exec(value) ?? [];
  const from = parseTime(name, min);
  const to = parseTime(name, max);
  if (from <= to) return [from, to];
  throw new UsageError(`--network ${name} must have the shorter time first; got "${value}". ${example}`);
}

function parseTime(name: string, value: string): Duration {
  const count = number(value);
  if (count >= 0 && count <= maxDelay) return milliseconds(count);
  const wanted = name === 'delay' ? 'a time, or a range such as 1-20,' : 'a time';
  throw new UsageError(`--network ${name} must be ${wanted} in milliseconds, up to ${maxDelay}. ${example}`);
}

function parseProbability(name: string, value: string): number {
  const part = number(value);
  if (part >= 0 && part <= 1) return part;
  throw new UsageError(`--network ${name} must be a probability from 0 to 1; got "${value}". ${example}`);
}

const number = (text: string): number => (text.trim() === '' ? Number.NaN : Number(text));
