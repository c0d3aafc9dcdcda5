/**
 * Packs the operations of a run into a compact string for the page, which `unpack.ts` reads. The times of a long run
 * are rounded; see `chooseResolution`.
 */
import { deflateSync } from 'node:zlib';
import type { NamedColumn } from './columns.ts';
import { IntegerWriter } from './integers.ts';
import type { RunOperations } from './run-operations.ts';
import { writeTexts } from './texts.ts';
import type { PackedHeader } from './unpack.ts';

export function pack({ operations, ...rest }: RunOperations): string {
  const { length, id, invoked, latency, process, f, key, node, type, marked, text, error } = operations;
  const integers = new IntegerWriter();
  const all = (textOf: (index: number) => string): string[] => Array.from({ length }, (_, index) => textOf(index));
  const zeros = chooseResolution(invoked);
  integers.add(differences(id));
  integers.add(differences(invoked.map((seconds) => Math.round((seconds * 1e9) / 10 ** zeros))));
  integers.add(latency.map((seconds) => encodeLatency(seconds, zeros)));
  integers.add(process);
  integers.add(f.index);
  integers.add(encodeKeys(key));
  integers.add(node.index);
  integers.add(type);
  integers.add(marked);
  const texts = writeTexts(all(text), key.index, integers);
  const errors = writeTexts(all(error), key.index, integers);
  const head: PackedHeader = { ...rest, f: f.names, key: key.names, node: node.names, texts, errors, zeros };
  return compress(head, integers);
}

/** Compresses a JSON header and columns of integers into base64, which `decompress` reads. */
export const compress = (head: object, { layouts, parts }: IntegerWriter): string =>
  // A zero byte ends the header, since JSON never contains one.
  deflateSync(Buffer.concat([Buffer.from(`${JSON.stringify([head, layouts])}\0`), ...parts])).toString('base64');

/** Times are stored without rounding if a run has at most this many operations. */
const maxExact = 20_000;

/**
 * Returns the exponent n for which times are rounded to 10^n nanoseconds. In a long run, that unit is at most 1/50 of
 * the mean time between invocations, and at most 10 microseconds.
 */
function chooseResolution(invoked: Float64Array): number {
  if (invoked.length <= maxExact) return 0;
  const meanGap = ((invoked.at(-1) as number) * 1e9) / invoked.length;
  return Math.max(0, Math.min(Math.floor(Math.log10(meanGap / 50)), 4));
}

export const differences = (values: Float64Array): Float64Array =>
  values.map((value, index) => value - (index === 0 ? 0 : (values[index - 1] as number)));

/**
 * Encodes each key index as its distance from the highest index so far. Workloads rotate through a few keys at a time,
 * so the distances are small.
 */
function encodeKeys({ index }: NamedColumn): Float64Array {
  let newest = -1;
  return Float64Array.from(index, (key) => {
    const distance = newest - key;
    newest = Math.max(newest, key);
    return distance;
  });
}

/**
 * Rounds a latency to digits * 10^exponent nanoseconds, and encodes it as 8 * digits + exponent. Returns -1 if the
 * operation never completed. The result is at least as precise as the packed times, and keeps at least the three
 * significant digits that reports show.
 */
function encodeLatency(seconds: number, maxZeros: number): number {
  if (seconds === Infinity) return -1;
  const nanoseconds = Math.max(0, Math.round(seconds * 1e9));
  const zeros = Math.max(0, Math.min(Math.floor(Math.log10(nanoseconds)) - 2, maxZeros));
  return 8 * Math.round(nanoseconds / 10 ** zeros) + zeros;
}
