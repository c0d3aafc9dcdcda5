/**
 * The places at which one thread of a simulated server can stall while its other threads run. A blocked log pipe or a
 * slow disk has this effect on a real machine.
 */

/** A place in a program, without the data that differs from one visit to the next. */
export interface StallSite {
  /** `log` is a write to standard output or standard error. */
  readonly call: 'log' | 'sync';
  /** The first words of the log line, or the path of the synced file with `*` for the parts that vary. */
  readonly text: string;
  /** For a sync, the program's functions, innermost first. Empty without symbols, and for interpreters. */
  readonly functions: readonly string[];
}

const maxWords = 24;

/** Reduces output to the words of its first line. A word with a digit is dropped, because it is probably data. */
export const generalizeLine = (output: string): string =>
  (
    output
      .trimStart()
      .split('\n', 1)[0]
      ?.match(/[\p{L}\d]+/gu) ?? []
  )
    .filter((word) => !/\d/.test(word))
    .slice(0, maxWords)
    .join(' ');

/** Returns a text that is equal for the calls of one site. */
export const identifyStallSite = ({ call, text, functions }: StallSite): string =>
  `${call} ${text} ${functions.join()}`;

/** Returns a phrase such as ``before it synced `wal`, in `flush` < `append` ``. */
export function describeStallSite({ call, text, functions }: StallSite): string {
  const action = call === 'log' ? `logged “${text}”` : `synced ${text === '' ? 'the data folder' : `\`${text}\``}`;
  return `before it ${action}${functions.length === 0 ? '' : `, in \`${functions.join('` < `')}\``}`;
}
