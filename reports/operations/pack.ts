/**
 * Packs the operations of a run into a compact string for the page, which `unpack.ts` reads. Times are rounded to 10
 * microseconds, and latencies to the three significant digits that reports show.
 */
import { deflateSync } from 'node:zlib';
import type { NamedColumn } from './columns.ts';
import { IntegerWriter } from './integers.ts';
import type { RunOperations } from './run-operations.ts';
import { writeTexts } from './texts.ts';
import { type PackedHeader, unitsPerSecond } from './unpack.ts';

export function pack({ operations, ...rest }: RunOperations): string {
  const { length, id, invoked, latency, process, f, key, node, type, marked, text, error } = operations;
  const integers = new IntegerWriter();
  const all = (textOf: (index: number) => string): string[] => Array.from({ length }, (_, index) => textOf(index));
  integers.add(differences(id));
  integers.add(differences(invoked.map((seconds) => Math.round(seconds * unitsPerSecond))));
  integers.add(latency.map(encodeLatency));
  integers.add(process);
  integers.add(f.index);
  integers.add(encodeKeys(key));
  integers.add(node.index);
  integers.add(type);
  integers.add(marked);
  const texts = writeTexts(all(text), key.index, integers);
  const errors = writeTexts(all(error), key.index, integers);
  const { layouts, parts } = integers;
  const head: PackedHeader = { ...rest, f: f.names, key: key.names, node: node.names, texts, errors, layouts };
  // A zero byte ends the header, since JSON never contains one.
  return deflateSync(Buffer.concat([Buffer.from(`${JSON.stringify(head)}\0`), ...parts])).toString('base64');
}

const differences = (values: Float64Array): Float64Array =>
  values.map((value, index) => value - (index === 0 ? 0 : (values[index - 1] as number)));

/**
 * Encodes each key as its distance from the newest key so far. Workloads rotate through a few keys at a time, so the
 * distances are small.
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
 * Encodes a latency in nanoseconds as 1024 * exponent + three significant digits, or as -1 if the operation never
 * completed.
 */
function encodeLatency(seconds: number): number {
  if (seconds === Infinity) return -1;
  const nanoseconds = Math.round(seconds * 1e9);
  const zeros = Math.max(0, Math.floor(Math.log10(nanoseconds)) - 2);
  return 1024 * zeros + Math.round(nanoseconds / 10 ** zeros);
}
