/**
 * Simulated network conditions as the text of `--weather`: `delay=1-20,slow=0.05,slowest=80,loss=0.01,duplicate=0.01`.
 * Times are milliseconds, the others shares from 0 to 1. What is not named keeps its default. `old=0.05,oldest=900`
 * sends another copy of some frames, which arrives up to that much later; `late=0.1,latest=900` delays some requests of
 * clients; `echo=0.5,echoing=2000` repeats frames of up to that age when their node is in the same situation again.
 */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Duration, inMilliseconds, milliseconds } from '../../core/time.ts';
import type { NetworkProfile } from '../../environments/environment.ts';
import { slowExchange } from '../../protocol/system.ts';

export type PlannedWeather = Partial<NetworkProfile>;

const example = 'Example: --weather delay=1-20,loss=0.01';
const names = ['delay', 'slow', 'slowest', 'loss', 'duplicate', 'old', 'oldest', 'late', 'latest', 'echo', 'echoing'];
/** Milliseconds. Protocols with timeouts treat a slower frame as lost. */
export const longestDelay = 60_000;

/** Throws a UsageError that describes the accepted values. */
export function parseWeather(text: string): PlannedWeather {
  const given = new Map<string, string>();
  for (const part of text.split(',').map((word) => word.trim())) {
    const [, name, value] = /^([^=]+)=(.*)$/.exec(part) ?? [];
    if (name === undefined || value === undefined)
      throw new UsageError(
        `--weather must be name=value, or several with commas between them; got "${part}". ${example}`,
      );
    if (!names.includes(name)) throw unknownName('kind of weather', name, names);
    if (given.has(name)) throw new UsageError(`--weather names ${name} twice. Keep one.`);
    given.set(name, value);
  }
  const read = <T>(name: string, parse: (name: string, value: string) => T): T | undefined => {
    const value = given.get(name);
    return value === undefined ? undefined : parse(name, value);
  };
  const [delay, slowest] = [read('delay', range), read('slowest', time)];
  const [slowShare, loss, duplication] = [read('slow', share), read('loss', share), read('duplicate', share)];
  const [oldShare, oldest] = [read('old', share), read('oldest', time)];
  const [lateShare, latest] = [read('late', share), read('latest', time)];
  const [echoShare, echoWithin] = [read('echo', share), read('echoing', time)];
  for (const [part, most] of [
    ['old', 'oldest'],
    ['late', 'latest'],
    ['echo', 'echoing'],
  ] as const)
    if (given.has(part) !== given.has(most))
      throw new UsageError(`--weather needs both ${part} and ${most}, for example ${part}=0.1,${most}=500.`);
  return {
    ...(delay === undefined ? {} : { delay }),
    ...(slowShare === undefined ? {} : { slowShare }),
    ...(slowest === undefined ? {} : { slowest }),
    ...(loss === undefined ? {} : { loss }),
    ...(duplication === undefined ? {} : { duplication }),
    ...(oldShare === undefined ? {} : { oldShare }),
    ...(oldest === undefined ? {} : { oldest }),
    ...(lateShare === undefined ? {} : { lateShare }),
    ...(latest === undefined ? {} : { latest }),
    ...(echoShare === undefined ? {} : { echoShare }),
    ...(echoWithin === undefined ? {} : { echoWithin }),
  };
}

/**
 * Whether a protocol whose timeouts suit normal network conditions still makes progress: nearly all exchanges take less
 * than 100 ms, and few frames are lost. Most conditions that exploring draws are like this. `pace`: the timeouts of the
 * system as a share of its defaults; with shorter ones, the network must be faster, too.
 */
export const allowsProgress = ({ delay, slowShare = 0, slowest, loss = 0 }: PlannedWeather, pace = 1): boolean =>
  (delay === undefined || delay[1] <= pace * milliseconds(40)) &&
  (slowest === undefined || slowest <= pace * milliseconds(400)) &&
  slowShare <= 0.12 &&
  loss <= 0.1;

/** The time for a request and its answer if both are as slow as frames get. Never more than normal (`allowsProgress`). */
export const exchangeIn = ({ slowest }: PlannedWeather): Duration =>
  slowest === undefined ? slowExchange : (Math.min(slowExchange, 2.5 * slowest) as Duration);

/** The inverse of `parseWeather`. Empty for the defaults. */
export function formatWeather(weather: PlannedWeather): string {
  const { delay, slowShare, slowest, loss, duplication, oldShare, oldest, lateShare, latest, echoShare, echoWithin } =
    weather;
  const words: string[] = [];
  if (delay !== undefined) words.push(`delay=${inMilliseconds(delay[0])}-${inMilliseconds(delay[1])}`);
  if (slowShare !== undefined) words.push(`slow=${slowShare}`);
  if (slowest !== undefined) words.push(`slowest=${inMilliseconds(slowest)}`);
  if (loss !== undefined) words.push(`loss=${loss}`);
  if (duplication !== undefined) words.push(`duplicate=${duplication}`);
  if (oldShare !== undefined) words.push(`old=${oldShare}`);
  if (oldest !== undefined) words.push(`oldest=${inMilliseconds(oldest)}`);
  if (lateShare !== undefined) words.push(`late=${lateShare}`);
  if (latest !== undefined) words.push(`latest=${inMilliseconds(latest)}`);
  if (echoShare !== undefined) words.push(`echo=${echoShare}`);
  if (echoWithin !== undefined) words.push(`echoing=${inMilliseconds(echoWithin)}`);
  return words.join(',');
}

function range(name: string, value: string): readonly [Duration, Duration] {
  const [, least = '', most = ''] = /^([\d.]+)-([\d.]+)$/.exec(value) ?? [];
  const [from, to] = [time(name, least), time(name, most)];
  if (from <= to) return [from, to];
  throw new UsageError(`--weather ${name} must have the shorter time first; got "${value}". ${example}`);
}

function time(name: string, value: string): Duration {
  const count = number(value);
  if (count >= 0 && count <= longestDelay) return milliseconds(count);
  const wanted = name === 'delay' ? 'two times, for example 1-20,' : 'a time';
  throw new UsageError(`--weather ${name} must be ${wanted} in milliseconds, up to ${longestDelay}. ${example}`);
}

function share(name: string, value: string): number {
  const part = number(value);
  if (part >= 0 && part <= 1) return part;
  throw new UsageError(`--weather ${name} must be a share from 0 to 1; got "${value}". ${example}`);
}

const number = (text: string): number => (text.trim() === '' ? Number.NaN : Number(text));
