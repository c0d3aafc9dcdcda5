/**
 * Reading a history from bytes must give the same events as reading it from a string, which bypasses the scanners.
 * Lines are mutated at random, because a scanner must fall back to the general reader for every line that it cannot
 * handle.
 */
import { expect, test } from 'vitest';
import type { HistoryEvent } from '../history/operation.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { pick, seeded, type Random } from '../testing/seeded.ts';
import { formats } from './catalogue.ts';
import { writtenTime } from './exact-times.ts';
import type { FormatName, ReaderOptions } from './format.ts';
import type { Piece } from './piece.ts';

/** Parts of lines. In each list, the first items are the usual ones. */
interface Notation {
  readonly fields: { readonly [name: string]: readonly string[] };
  readonly write: (fields: readonly (readonly [string, string])[], random: Random) => string;
  /** Characters that are inserted into a line or replace one of its characters. */
  readonly noise: readonly string[];
}

const numbers = ['0', '7', '12', '1234567890', '999999999999999', '1e3', '1.0', '2.5', '-1', '01', '9007199254740993'];

const notations: { readonly [name in FormatName]?: Notation } = {
  jsonl: {
    fields: {
      index: numbers,
      time: [...numbers, '1766000000000000001', '1766000000000001', '1766000000000000.5', '"12"', 'null'],
      process: ['0', '3', '"nemesis"', '"1"', '1.0', '-2', 'null'],
      type: ['"invoke"', '"ok"', '"fail"', '"info"', '"oK"', '"inv\\u006fke"', 'null'],
      f: ['"read"', '"write"', '"cas"', '"txn"', '""', '"wr\\u0069te"', '3', 'null'],
      key: ['1', '"a"', 'null', '"ä€😀"', '[1,"b"]', '{"a":1}', ...numbers],
      value: [
        '1',
        'null',
        '[1,2]',
        '{"swapped":true}',
        '{"swapped":false,"current":3}',
        '{"swapped":false,"current":01}',
        '[1, 2]',
        '[]',
        '[ ]',
        '[[]]',
        '"a b"',
        '"a\\"]}"',
        '[["r",1,null],["append",2,[1,2]]]',
        '[1,]',
        '[1 2]',
        'true',
        'nullx',
        '{"a":{"b":[1,{}]}}',
        `${'['.repeat(199)}1${']'.repeat(199)}`,
        `${'['.repeat(201)}1${']'.repeat(201)}`,
        '{"a":9007199254740993}',
        '{"__proto__":1}',
        '"\t"',
        ...numbers,
      ],
      error: [
        '{"code":1,"text":"a"}',
        '{"code":null,"text":"b"}',
        '"c"',
        'null',
        '{"code":"x"}',
        '{"code":20,"text":""}',
      ],
      node: ['"n1"', 'null', '5', '"n\\n"'],
      'a b': ['1', '{"index":4}', '[', '"}"'],
    },
    write: (fields, random) => {
      const [colon, comma] = pick(random, [[':', ','] as const, [': ', ', '] as const, [' :', ' ,'] as const]);
      return `{${fields.map(([name, value]) => `"${name}"${colon}${value}`).join(comma)}}`;
    },
    noise: ['{', '}', '[', ']', '"', ',', ':', ' ', '\\', '0', '1', 'e', '.', '-', '\t', '\r', '\u00a0', 'ä', ''],
  },
  edn: {
    fields: {
      index: [...numbers.slice(0, 4), '12N', '1.0', '01', 'nil'],
      time: [...numbers, '1766000000000000001', '1.25e9', '1766000000000000.123456', '"12"', 'nil'],
      process: ['0', '3', ':nemesis', '7', '"1"', '1.0', '-2', 'nil', ':nemesis2'],
      type: [':invoke', ':ok', ':fail', ':info', ':okay', '"ok"', 'ok', 'nil'],
      f: [':read', ':write', ':cas', ':txn', '"read"', ':', 'read', '3'],
      value: [
        '[1 2]',
        '[1 nil]',
        '[1 [2 3]]',
        '["a" nil]',
        'nil',
        '5',
        '[[:r 1 nil] [:append 2 [1 2]]]',
        '[1, 2]',
        '[1 #{1 2}]',
        '[1 {:a 1, "b" [2]}]',
        '[1 "a\\"]}"]',
        '[1 \\a]',
        '[1 ...]',
        '#jepsen.independent/tuple [1 2]',
        '[1 #object[a.B 0x1 "c"]]',
        '[1 #_2 3]',
        '[1 ; comment\n 2]',
        '[1\n\n2]',
        '[1 (2 3)]',
        '[1 2',
        'nil]',
        '[1 1/2]',
        '[1 -5.5]',
        `${'['.repeat(18)}1${']'.repeat(18)}`,
        '^:a [1 2]',
      ],
      key: ['nil', '1', '"a"', ':k'],
      error: [':timeout', '[:precondition-failed 3]', '"no"', '20', '[:not-found "no such key"]'],
      node: ['"n1"', 'nil', ':n1'],
      result: ['1', 'nil', '[1 2]', '{:swapped true}'],
      other: ['1', '{:index 4}', '"}"', '#inst "2026"'],
    },
    write: (fields, random) => {
      const comma = pick(random, [', ', ' ', ',']);
      const tag = pick(random, ['', '', '', '#jepsen.history.Op', '#jepsen.history.Op ', '#_', '#other', '#:a']);
      return `${tag}{${fields.map(([name, value]) => `:${name} ${value}`).join(comma)}}`;
    },
    noise: ['{', '}', '[', ']', '(', '"', ',', ':', ' ', '\\', '0', 'e', '.', '-', '#', ';', '^', '\n', '\r', 'ä', ''],
  },
};

function lineOf({ fields, write, noise }: Notation, index: number, random: Random): string {
  const isOdd = (): boolean => random() < 0.1;
  const optional = new Set([
    'error',
    'node',
    'a b',
    'result',
    'other',
    ...(isOdd() || 'result' in fields ? ['key'] : []),
  ]);
  const chosen = Object.entries(fields).flatMap(([name, values]): [string, string][] => {
    if (random() < (optional.has(name) ? 0.9 : 0.01)) return [];
    return [[name, name === 'index' && !isOdd() ? String(index) : pick(random, isOdd() ? values : values.slice(0, 4))]];
  });
  if (isOdd()) chosen.push(pick(random, chosen));
  if (isOdd()) chosen.reverse();
  const line = write(chosen, random);
  if (random() < 0.9) return line;
  const at = Math.floor(random() * line.length);
  return line.slice(0, at) + pick(random, noise) + line.slice(at + Math.floor(random() * 2));
}

/** Padding, because a line is only scanned if some text follows it. */
const scanned = ' '.repeat(40);

/** Returns each event with its line and written time, up to and including the first error. */
function read(format: FormatName, pieces: readonly Piece[], options: ReaderOptions): readonly unknown[] {
  const reader = formats[format].read(options);
  const found: unknown[] = [];
  const add = (events: Iterable<HistoryEvent>): void => {
    for (const event of events) found.push([reader.line, event, writtenTime(event)]);
  };
  try {
    for (const piece of pieces) add(reader.push(piece));
    add(reader.end());
  } catch (error) {
    found.push(error);
  }
  return [...found, reader.torn, reader.line];
}

for (const [name, notation] of Object.entries({ ...notations, json: notations.jsonl! })) {
  const format = name as FormatName;
  test(`${format}: bytes and strings yield the same events`, () => {
    const random = seeded(Number(process.env['SEED'] ?? 1));
    for (let trial = 0; trial < sampleSize(500, 2_000, 30_000); trial++) {
      const ends = pick(random, ['\n', '\n', '\r\n', '\n\n', ' \n']);
      const lines = Array.from({ length: 1 + Math.floor(random() * 3) }, (_, index) => lineOf(notation, index, random));
      const written =
        (random() < 0.1 ? '\uFEFF' : '') + lines.join(ends) + pick(random, [`${ends}${scanned}`, ends, '']);
      // Noise may have cut a character in two.
      const text = Buffer.from(written).toString();
      const half = Math.floor(random() * text.length);
      const isPair = /[\uD800-\uDBFF]/.test(text.charAt(half - 1));
      const parts = random() < 0.5 || isPair ? [text] : [text.slice(0, half), text.slice(half)];

      const options = { independent: random() < 0.5 };

      const found = read(
        format,
        parts.map((part) => Buffer.from(part)),
        options,
      );

      expect({ text, found }).toEqual({ text, found: read(format, [text], options) });
    }
  });
}
