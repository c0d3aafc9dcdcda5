/** Reads the string that `pack.ts` writes. It runs in the page, so it uses only APIs that browsers and Node share. */
import type { NamedColumn } from './columns.ts';
import { IntegerReader, type Layout } from './integers.ts';
import type { RunOperations } from './run-operations.ts';
import { readTexts } from './texts.ts';

/** The JSON header that precedes the integer columns. */
export interface PackedHeader extends Omit<RunOperations, 'operations'> {
  readonly f: readonly string[];
  readonly key: readonly string[];
  readonly node: readonly string[];
  readonly texts: readonly string[];
  readonly errors: readonly string[];
  readonly layouts: readonly Layout[];
}

/** The resolution of invocation times. */
export const unitsPerSecond = 1e5;

export async function unpack(text: string): Promise<RunOperations> {
  const bytes = await inflate(decodeBase64(text));
  const end = bytes.indexOf(0);
  const head = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end))) as PackedHeader;
  const { f, key, node, texts, errors, layouts, ...rest } = head;
  const integers = new IntegerReader(layouts, bytes.subarray(end + 1));
  const id = prefixSums(integers.take());
  const invoked = prefixSums(integers.take()).map((units) => units / unitsPerSecond);
  const latency = integers.take().map(decodeLatency);
  const process = integers.take();
  const functions = named(f, integers.take());
  const keys = named(key, decodeKeys(integers.take()));
  const nodes = named(node, integers.take());
  const type = new Uint8Array(integers.take());
  const marked = new Uint8Array(integers.take());
  const operations = {
    length: id.length,
    id,
    invoked,
    latency,
    process,
    f: functions,
    key: keys,
    node: nodes,
    type,
    marked,
    text: readTexts(texts, keys.index, integers),
    error: readTexts(errors, keys.index, integers),
  };
  return { ...rest, operations };
}

const named = (names: readonly string[], index: Float64Array): NamedColumn => ({
  names,
  index: new Uint32Array(index),
});

/** Decodes base64 with a plain loop, which avoids the copies that shorter idioms make. */
function decodeBase64(text: string): Uint8Array<ArrayBuffer> {
  const characters = atob(text);
  const bytes = new Uint8Array(characters.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = characters.charCodeAt(index);
  return bytes;
}

async function inflate(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  const { readable, writable } = new DecompressionStream('deflate');
  const writer = writable.getWriter();
  const [all] = await Promise.all([new Response(readable).arrayBuffer(), writer.write(bytes), writer.close()]);
  return new Uint8Array(all);
}

/** Reverses `differences`, in place. */
function prefixSums(values: Float64Array): Float64Array {
  for (let index = 1; index < values.length; index++) {
    values[index] = (values[index] as number) + (values[index - 1] as number);
  }
  return values;
}

/** Reverses the key encoding of `pack.ts`, in place. */
function decodeKeys(distances: Float64Array): Float64Array {
  let newest = -1;
  for (let index = 0; index < distances.length; index++) {
    const key = newest - (distances[index] as number);
    distances[index] = key;
    if (key > newest) newest = key;
  }
  return distances;
}

const powersOfTen = Array.from({ length: 20 }, (_, power) => 10 ** power);

/** Reverses `encodeLatency`. */
function decodeLatency(code: number): number {
  if (code < 0) return Infinity;
  const zeros = Math.floor(code / 1024);
  return ((code - 1024 * zeros) * (powersOfTen[zeros] as number)) / 1e9;
}
