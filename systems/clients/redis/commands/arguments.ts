/**
 * Draws the arguments of a command from the server's description of it. That description gives only the syntax and a few
 * types, so the range of each value is guessed from the argument's name. A wrong guess only gets the command rejected.
 */
import type { Random } from '../../../../src/core/random.ts';
import type { Argument, CommandDescription } from './description.ts';
import type { Words } from './syntax.ts';

/** The kinds of unusual value that a phase of a run uses. */
export interface ValueFeatures {
  readonly large: boolean;
  /** Numbers at the limits of their types. */
  readonly extreme: boolean;
  /** Strings that are empty, binary, or look like numbers or keywords, and repeated arguments. */
  readonly odd: boolean;
  /** Expiry times in the past. */
  readonly expired: boolean;
  /** Commands with hundreds of members. */
  readonly wide: boolean;
}

const extremeIntegers = [7n, 12n, 16n, 31n, 32n, 53n, 63n, 64n].flatMap((bits) =>
  [2n ** bits - 1n, 2n ** bits, 1n - 2n ** bits, -(2n ** bits)].map(String),
);
/** The limits of the types in which servers keep an expiry time. */
const extremeTimes = [46n, 48n, 53n, 63n].map((bits) => String(2n ** bits - 1n));
const extremeDoubles = ['inf', '-inf', '-0', 'nan', '1e308', '-1e308', '5e-324', '1e-17', '1e17', '4503599627370497.5'];
const oddStrings = ['', ' ', '007', '-0', '+1', '1.0', '1e3', 'a\r\nb', '\0', 'a\0b', '\u00FF\u00FE', '*'];
const documents = [
  '1',
  '2.5',
  '"s"',
  'true',
  'null',
  '[]',
  '[1,[2],"x"]',
  '{}',
  '{"a":1,"b":[1,2]}',
  '{"a":{"a":"x"}}',
];
const paths = ['$', '$', '$', '$.a', '$.b', '$..a', '$.*', '$[0]', '$..*', '.a'];
/** Sizes around the limits of compact encodings and of buffers. */
const largeSizes = [63, 65, 254, 4095, 8200, 20_000, 70_000];
/** Nothing may expire during a run: the start of the year 2100, and about twelve days. */
const future = { instant: 4_102_444_800, seconds: 1_000_000 };

/** One call of a command. `count` is the number of times that each repeatable argument occurs. */
interface Draft {
  readonly command: CommandDescription;
  readonly count: number;
}

export class ArgumentDraws {
  readonly #random: Random;
  readonly #features: ValueFeatures;
  readonly #groups: readonly string[];
  readonly #keysPerGroup: number;
  readonly #memberCount: number;
  /** For each optional argument, how often this phase uses it. */
  readonly #frequencies = new Map<string, number>();
  /** The time of the latest stream id. */
  #clock = 1;

  /** `groups` are the families of commands that have keys in this phase. */
  constructor(random: Random, features: ValueFeatures, groups: readonly string[]) {
    this.#random = random;
    this.#features = features;
    this.#groups = groups;
    this.#keysPerGroup = random.pick([1, 2, 3]);
    this.#memberCount = random.pick([2, 4, 12]);
  }

  draw(command: CommandDescription): Words {
    const random = this.#random;
    const count = this.#isDrawn('wide', 0.08) ? random.pick([20, 70, 140, 600]) : random.pick([1, 1, 1, 2, 2, 3]);
    const words =
      command.arguments?.flatMap((one) => this.#drawArgument(one, { command, count })) ?? this.#guess(command);
    // A command that may block must keep its arguments in place, because another number could become its timeout.
    if (this.#isDrawn('odd', 0.03) && !mayBlock(command))
      words.splice(random.below(words.length + 1), 0, ...words.slice(-2));
    return [...command.name.toUpperCase().split('|'), ...words];
  }

  #isDrawn(feature: keyof ValueFeatures, probability: number): boolean {
    return this.#features[feature] && this.#random.chance(probability);
  }

  #frequency(name: string): number {
    const frequency = this.#frequencies.get(name) ?? this.#random.pick([0, 0.1, 0.3, 0.7]);
    this.#frequencies.set(name, frequency);
    return frequency;
  }

  #drawArgument(argument: Argument, draft: Draft): string[] {
    const { flags } = argument;
    const frequencyOf = (one: Argument): number => this.#frequency(`${draft.command.name} ${one.token ?? one.name}`);
    if (flags.includes('optional') && !this.#random.chance(frequencyOf(argument))) return [];
    const token = argument.token === undefined ? [] : [argument.token];
    const drawBody = (): string[] => {
      if (argument.type === 'pure-token') return [];
      if (argument.type === 'block') return argument.parts.flatMap((part) => this.#drawArgument(part, draft));
      if (argument.type !== 'oneof') return [this.#drawValue(argument, draft)].flat().map(String);
      const favored = argument.parts.filter((part) => frequencyOf(part) > 0.1);
      return this.#drawArgument(
        this.#random.pick(favored.length > 0 && this.#random.chance(0.9) ? favored : argument.parts),
        draft,
      );
    };
    const count = flags.includes('multiple') ? draft.count : 1;
    const bodies = Array.from({ length: count }, drawBody);
    return flags.includes('multiple_token')
      ? bodies.flatMap((body) => [...token, ...body])
      : [...token, ...bodies.flat()];
  }

  #drawValue(argument: Argument, { command, count }: Draft): string | number | readonly (string | number)[] {
    const random = this.#random;
    const { name, type } = argument;
    if (type === 'key') return this.#key(command.group);
    if (/^num(?:keys|fields|ids)/.test(name)) return count;
    if (isTimeout(argument)) return type === 'double' ? 0.001 : 1;
    if (name.includes('idle-time')) return random.pick([0, 0, 0, 1e12]);
    if (/seconds|^ttl$|duration/.test(name)) return name === 'ttl' && random.chance(0.5) ? 0 : this.#expiry(argument);
    // The dump reads only the first database.
    if (/(?:^|-)db$|^index\d/.test(name)) return 0;
    if (name === 'serialized-value') return `<dump:${this.#key()}>`;
    if (/^(?:group|consumer|pid|iid)$/.test(name)) return `${name.charAt(0)}${random.pick([0, 0, 0, 1])}`;
    if (command.group === 'stream' && type === 'string' && /id$|start|threshold/.test(name))
      return this.#streamId(name, command);
    if (name === 'encoding') return random.pick(['u1', 'u8', 'i5', 'i16', 'u63', 'i64']);
    if (/^(?:min|max)$/.test(name))
      return random.pick([this.#integer(), this.#double(), '(1', '-inf', '+inf', '-', '+', '[v1', '(v3']);
    if (name === 'vector') return [2, this.#double(), this.#double()];
    if (/json|attributes/.test(name)) return random.pick(documents);
    if (type === 'pattern')
      return random.pick(['#', 'nosort', `${this.#key().slice(0, -1)}*`, `${this.#key().slice(0, -1)}*->v0`]);
    if (type === 'integer') return /offset|index/.test(name) ? this.#offset() : this.#integer();
    return type === 'double' || name.endsWith('bound') ? this.#double() : this.#text(count);
  }

  /** Draws the arguments of a command of which only the number of words is known. */
  #guess({ name, group, arity }: CommandDescription): string[] {
    const random = this.#random;
    const length = Math.max(0, Math.abs(arity) - 2 + (arity < 0 ? random.pick([0, 0, 1, 2]) : 0));
    const drawWord = (position: number): string | number => {
      if (group === 'json') return random.pick(position === 0 ? paths : [...documents, this.#double()]);
      if (/expire|ex$/.test(name) && position === 0) return future.instant * 1000;
      return random.pick([this.#integer(), this.#integer(), this.#double(), this.#text(1), 0.01, this.#key(group)]);
    };
    return [this.#key(group), ...Array.from({ length }, (_, position) => String(drawWord(position)))];
  }

  /** Usually returns a key of the command's own family, because a key of another type only gets the command rejected. */
  #key(group = ''): string {
    const random = this.#random;
    const family = this.#groups.includes(group) && random.chance(0.95) ? group : random.pick(this.#groups);
    return `${family}${random.below(this.#keysPerGroup)}`;
  }

  #integer(): string | number {
    return this.#random.pick<string | number>(
      this.#isDrawn('extreme', 0.12) ? extremeIntegers : [0, 0, 1, 1, 1, 2, 2, 3, 5, 10, 100, -1, -1, -2],
    );
  }

  /** A valid offset near 2^31 would allocate hundreds of megabytes, so extreme offsets lie beyond every valid one. */
  #offset(): string | number {
    if (this.#isDrawn('wide', 0.3)) return this.#random.below(20_000);
    const offset = this.#integer();
    return Math.abs(Number(offset)) > 2 ** 20 && Math.abs(Number(offset)) < 2 ** 40 ? 0 : offset;
  }

  #double(): string | number {
    return this.#random.pick(
      this.#isDrawn('extreme', 0.15) ? extremeDoubles : [this.#integer(), this.#integer(), 0.1, 1.5, -2.25, 100 / 3],
    );
  }

  #text(count: number): string | number {
    const random = this.#random;
    if (this.#isDrawn('large', count > 1 ? 0.03 : 0.2))
      return `<${random.pick(['x', 'digits'])}*${random.pick(largeSizes)}>`;
    if (this.#isDrawn('odd', 0.15)) return random.pick(oddStrings);
    if (this.#isDrawn('extreme', 0.08)) return random.pick(extremeIntegers);
    const member = random.below(count > 5 ? 4 * count : this.#memberCount);
    return random.chance(this.#frequency('numeric members') / 0.7) ? member : `v${member}`;
  }

  #expiry({ name, type }: Argument): string | number {
    const random = this.#random;
    const isInstant = type === 'unix-time';
    if (this.#isDrawn('expired', 0.15)) return random.pick(isInstant ? [1, 0, -1] : [0, -1]);
    if (this.#isDrawn('extreme', 0.1)) return random.pick(extremeTimes);
    const seconds = (isInstant ? future.instant : future.seconds) + 1000 * random.below(5);
    return /milli|ttl/.test(name) ? 1000 * seconds + random.below(1000) : seconds;
  }

  #streamId(name: string, command: CommandDescription): string | number {
    const random = this.#random;
    if (name === 'threshold' && random.chance(0.6)) return random.below(12);
    if (name === 'id' && command.name === 'xadd' && random.chance(0.9))
      return `${++this.#clock}-${random.pick([0, 0, 0, '*'])}`;
    if (mayBlock(command) && random.chance(0.75)) return '>';
    if (this.#isDrawn('extreme', 0.03))
      return `${random.pick(extremeIntegers)}-${random.pick([0, ...extremeIntegers])}`;
    const time = random.pick([
      this.#clock,
      this.#clock - random.below(4),
      random.below(this.#clock + 1),
      this.#clock + 1,
      0,
    ]);
    return `${Math.max(0, time)}-${random.pick([0, 0, 0, 1])}`;
  }
}

const isTimeout = ({ name, token }: Argument): boolean => name === 'timeout' || token === 'BLOCK';

export const mayBlock = (command: CommandDescription): boolean => command.arguments?.some(isTimeout) === true;
