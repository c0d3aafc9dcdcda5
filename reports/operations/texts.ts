/**
 * Encodes many similar strings as a few templates plus numbers: `write 42` is the template `write #` with 42. Each
 * string has a topic, such as its key. A number is stored as the difference from the previous number of that topic,
 * because most operations on a key see a recent value.
 */
import type { IntegerReader, IntegerWriter } from './integers.ts';

/** The placeholder for a number. Printable text never contains it. */
const placeholder = '\0';

/** Matches numbers that survive parsing and printing unchanged, and whose differences are safe integers. */
const number = /(?<!\d)(?:0|[1-9]\d{0,14})(?!\d)/g;

/** Encodes each string into `integers` as a template index and numbers. Returns the distinct templates. `topics` has one entry per string. */
export function writeTexts(
  texts: readonly string[],
  topics: ArrayLike<number>,
  integers: IntegerWriter,
): readonly string[] {
  const templateIndexes = new Map<string, number>();
  const last = new Map<number, number>();
  const differences: number[] = [];
  const used = texts.map((text, index) => {
    const topic = topics[index] as number;
    const template = text.replace(number, (digits) => {
      const value = Number(digits);
      differences.push(value - (last.get(topic) ?? 0));
      last.set(topic, value);
      return placeholder;
    });
    const position = templateIndexes.get(template) ?? templateIndexes.size;
    templateIndexes.set(template, position);
    return position;
  });
  integers.add(used);
  integers.add(differences);
  return [...templateIndexes.keys()];
}

/** Returns a function that reconstructs the string at an index. */
export function readTexts(
  templates: readonly string[],
  topics: ArrayLike<number>,
  integers: IntegerReader,
): (index: number) => string {
  const used = integers.take();
  const numbers = integers.take();
  const parts = templates.map((template) => template.split(placeholder));
  const last = new Map<number, number>();
  const starts = new Uint32Array(used.length);
  let at = 0;
  for (let index = 0; index < used.length; index++) {
    const template = used[index] as number;
    starts[index] = at;
    const topic = topics[index] as number;
    for (let left = (parts[template] as readonly string[]).length - 1; left > 0; left--, at++) {
      const value = (numbers[at] as number) + (last.get(topic) ?? 0);
      numbers[at] = value;
      last.set(topic, value);
    }
  }
  return (index) => {
    const [first = '', ...rest] = parts[used[index] as number] as readonly string[];
    const start = starts[index] as number;
    return rest.reduce((text, part, position) => `${text}${numbers[start + position]}${part}`, first);
  };
}
