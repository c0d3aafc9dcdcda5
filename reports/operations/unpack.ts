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
  /** Invocation times are stored in units of 10^zeros nanoseconds. */
  readonly zeros: number;
}

/** Reads the header and the columns that `compress` wrote. */
export async function decompress(text: string): Promise<readonly [head: unknown, integers: IntegerReader]> {
  const bytes = await inflate(decodeBase64(text));
  const end = bytes.indexOf(0);
  const [head, layouts] = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end))) as [unknown, Layout[]];
  return [head, new IntegerReader(layouts, bytes.subarray(end + 1))];
}

export async function unpack(text: string): Promise<RunOperations> {
  const [head, integers] = await decompress(text);
  const { f, key, node, texts, errors, zeros, ...rest } = head as PackedHeader;
  const id = prefixSums(integers.take());
  const invoked = prefixSums(integers.take()).map((units) => (units * 10 ** zeros) / 1e9);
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

/** Decodes base64 with a plain loop, because the usual one-liners make extra copies of the data. */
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
export function prefixSums(values: Float64Array): Float64Array {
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

const powersOfTen = Array.from({ length: 8 }, (_, power) => 10 ** power);

/** Reverses `encodeLatency`. */
const decodeLatency = (code: number): number =>
  code < 0 ? Infinity : (Math.floor(code / 8) * (powersOfTen[code % 8] as number)) / 1e9;
