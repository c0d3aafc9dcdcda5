/**
 * Formats numbers, times and values for the reports. Names and values that come from a system under test are made
 * printable.
 */
import { type Operation, printable, type Value } from 'knossos-ts';
import { capitalize, formatCount } from '../src/core/format.ts';
import type { DeltaReport, FaultReport, ModelReport, RunReport } from '../src/report/run-report.ts';
import type { RunSummary } from '../src/report/run-summary.ts';

/** `seed 118`, `20 seeds from 1`, `20 seeds from 1, 3 of them failed` */
export function seedsText({ first, count: seeds, failed }: RunSummary['seeds']): string {
  if (seeds <= 1) return `seed ${first}`;
  return `${formatCount(seeds)} seeds from ${first}${failed === 0 ? '' : `, ${formatCount(failed)} of them failed`}`;
}

/** `redis 7.0.15`, or `mykv (version unknown)`. Empty for systems that are written for harness. */
export function versionText({ system, version }: { system: string; version?: string | null | undefined }): string {
  if (version === undefined) return '';
  return `${printable(system)} ${version === null ? '(version unknown)' : clip(printable(version), 120)}`;
}

/** `Tested: etcd 3.4.23; redis 7.0.15`. No line if no row is about a store. */
export function testedLines(rows: readonly Pick<RunSummary, 'system' | 'version'>[]): readonly string[] {
  const texts = [...new Set(rows.map(versionText))].filter((text) => text !== '');
  return texts.length === 0 ? [] : [`Tested: ${texts.join('; ')}`];
}

/** A length of time with three digits at most: `431 ms`, `2.2 ms`, `8.0 s`. */
export function duration(nanoseconds: number): string {
  if (!Number.isFinite(nanoseconds)) return 'no end';
  if (nanoseconds < 1e3) return `${nanoseconds} ns`;
  if (nanoseconds < 1e6) return `${threeDigits(nanoseconds / 1e3)} µs`;
  if (nanoseconds < 1e9) return `${threeDigits(nanoseconds / 1e6)} ms`;
  return `${threeDigits(nanoseconds / 1e9)} s`;
}

const threeDigits = (number: number): string =>
  number >= 99.95 ? formatCount(Math.round(number)) : number >= 9.995 ? number.toFixed(1) : number.toFixed(2);

/** A moment of the run, exact enough to find it in the history: `18.9340 s`. */
export const moment = (nanoseconds: number, decimals = 4): string => `${(nanoseconds / 1e9).toFixed(decimals)} s`;

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** `20 Nov 2026, 13:45 UTC` of an ISO 8601 instant in UTC; anything else stays as it is. */
export function day(iso: string): string {
  const [, year, month, date, time] = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}:\d{2})/.exec(iso) ?? [];
  return time === undefined ? printable(iso) : `${Number(date)} ${months[Number(month) - 1]} ${year}, ${time} UTC`;
}

/** At most `limit` characters; says how many it left out, where that takes less room than they do. */
export function clip(text: string, limit: number): string {
  if (text.length <= limit) return text;
  const kept = text.slice(0, limit).replace(/[\ud800-\udbff]$/, '');
  return limit < 60 ? `${kept}…` : `${kept}… (${formatCount(text.length - kept.length)} more characters)`;
}

/** A value in the notation of JSON; a big integer as its digits. Cut at `limit` characters. */
export function shown(value: Value, limit = 200): string {
  const text = typeof value === 'string' ? clip(value, limit) : value;
  const json = JSON.stringify(text, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
  return clip(printable(typeof value === 'bigint' ? String(value) : json), limit);
}

/** A key without quotes if it is a plain word, otherwise in the notation of JSON. */
export const shownKey = (key: Value, limit = 60): string =>
  typeof key === 'string' && /^[\w.:/-]+$/.test(key) ? clip(key, limit) : shown(key, limit);

/** An operation with its result: `read 41`, `write 42`, `cas 3→4`, `cas 3→4 found 7`, `insert 4 found 7`. */
export function call({ f, input, type, output }: Operation, limit = 40): string {
  const name = clip(printable(f), limit);
  if (f === 'cas' && Array.isArray(input) && input.length === 2) {
    const [from, to] = input as [Value, Value];
    return `${name} ${shown(from, limit)}→${shown(to, limit)}${seen(output, limit)}`;
  }
  if (f === 'insert') return `${name} ${shown(input, limit)}${seen(output, limit)}`;
  if (f === 'txn' && Array.isArray(input)) return clip(`${name} ${transaction(input, output)}`, limit);
  if (input === null && type !== 'ok') return name;
  return `${name} ${shown(input === null ? output : input, limit)}`;
}

/**
 * `if alice is 3, alice := 70, read bob = 80 (2)`, or `append 3 to k1, read k2 = [1,2]`: versions are numbers, and the result
 * of a read follows it.
 */
function transaction(input: readonly Value[], output: Value): string {
  const { parts, current } = (output ?? {}) as { readonly [name: string]: Value | undefined };
  const answered = Array.isArray(output) ? output : parts;
  const done = (
    Array.isArray(answered)
      ? (answered as readonly Value[]).map((part) => partOf(part, true))
      : input.map((part) => partOf(part))
  ).join(', ');
  if (!Array.isArray(current)) return done;
  return `${done}: refused, ${(current as readonly Value[]).map((one) => partOf(one).replace(/^if /, '')).join(', ')}`;
}

function partOf(part: Value, isAnswered = false): string {
  if (!Array.isArray(part)) return shown(part);
  const [f = null, key = null, value = null] = part as readonly Value[];
  const on = shownKey(key);
  if (f === 'w' || f === 'write') return `${on} := ${shown(value)}`;
  if (f === 'c') return `if ${on} is ${shown(value)}`;
  if (f === 'append') return `append ${shown(value)} to ${on}`;
  if (f !== 'r' && f !== 'read') return shown(part);
  if (value === null && !isAnswered) return `read ${on}`;
  const { value: held, version } = (value ?? {}) as { readonly [name: string]: Value | undefined };
  return held === undefined || version === undefined
    ? `read ${on} = ${shown(value)}`
    : `read ${on} = ${shown(held)} (${shown(version)})`;
}

function seen(output: Value, limit: number): string {
  if (output === null || typeof output !== 'object' || Array.isArray(output)) return '';
  const { swapped, inserted, current } = output as { readonly [name: string]: Value | undefined };
  if (swapped !== false && inserted !== false) return '';
  if (current !== undefined) return ` found ${shown(current, limit)}`;
  return swapped === false ? ' not swapped' : ' not inserted';
}

const acronyms: ReadonlySet<string> = new Set(['pram']);

/** `Linearizable`, `PRAM`. */
export const modelTitle = (model: string): string => (acronyms.has(model) ? model.toUpperCase() : capitalize(model));

/** `partition n1 | n2 n3`. What the liveness phase breaks, it breaks until its end. */
export const faultName = ({ nemesis, kind, targets }: Pick<FaultReport, 'nemesis' | 'kind' | 'targets'>): string =>
  nemesis === 'liveness'
    ? `${kind} ${targets.replace(/ for good$/, '')}, in the liveness phase`
    : `${nemesis} ${targets}`;

/** `2 partition, 3 kill`, in the order of their first appearance. */
export function tally(names: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, times]) => `${formatCount(times)} ${name}`).join(', ');
}

/** The Delta-atomicity of the run as a sentence. */
export function deltaText(delta: DeltaReport): string {
  if (delta.kind === 'none')
    return 'Stale reads are not the only problem: no bound on staleness makes the history linearizable (no Delta-atomicity).';
  if (delta.kind === 'unknown')
    return `Delta-atomicity is unknown: the check timed out after ${duration(delta.seconds * 1e9)}.`;
  if (delta.nanoseconds === 0) return 'Delta-atomicity is 0: the history is linearizable.';
  return `The history is linearizable if reads may be ${duration(delta.nanoseconds)} stale (Delta-atomicity).`;
}

/** Whether a run is judged by the model, and who says so. */
export function standingOf({ claimed, judged }: ModelReport, { plan }: Pick<RunReport, 'plan'>): string {
  if (plan.promise !== undefined) return claimed ? 'required by --claim' : 'not required';
  return claimed ? (judged ? 'claimed' : 'claimed but not enforced') : 'not claimed';
}
