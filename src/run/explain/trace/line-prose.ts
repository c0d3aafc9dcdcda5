/** Turns log lines into verb phrases in the past tense. It relies only on English grammar, and knows no protocol. */
import { joinNames, pluralize } from '../../../core/format.ts';
import { parseRecovery } from '../../../core/logs/log-lines.ts';
import { shorten } from './story-event.ts';

const maxLength = 160;

/** The name of a component, as in `config: voted for n1`. */
export const componentPrefix: RegExp = /^([a-z]+): /;

const pastTense =
  /^(?:(?!un|expected )[a-z]+[a-df-z]ed|became|began|caught|chose|forgot|found|kept|lost|read|sent|took|won|wrote) /;
const progressive = /^(?![a-z]*thing |during |incoming |missing |outgoing |pending |string |warning )[a-z]{3,}ing /;

/**
 * Turns a log line into a verb phrase: `stored k1 = 7; copies on n1 n2` becomes `stored k1 = 7 (copies on n1 and n2)`.
 * A line that does not start with a verb is quoted.
 */
export function toPredicate(line: string, isPlural: boolean): string {
  const text = tidy(line);
  const recovery = parseRecovery(text);
  if (recovery?.isTorn === false && recovery.survived < recovery.written) {
    const kept = recovery.survived === 0 ? 'none' : `only ${recovery.survived}`;
    return `recovered ${kept} of the ${pluralize(recovery.written, 'record')} that it had written`;
  }
  const [clause = '', ...details] = joinNodeLists(text.replace(componentPrefix, '').replace(/\.$/, '')).split('; ');
  if (!pastTense.test(clause) && !progressive.test(clause)) return quoteLines([line]);
  const auxiliary = pastTense.test(clause) ? '' : isPlural ? 'were ' : 'was ';
  const notes = [...(componentPrefix.exec(text)?.slice(1) ?? []), ...details];
  if (notes.length === 0) return `${auxiliary}${clause}`;
  return `${auxiliary}${/\(\w+\)$/.test(clause) ? `${clause.slice(0, -1)}; ` : `${clause} (`}${notes.join('; ')})`;
}

/**
 * If a log line starts with `verb`, returns the rest of it: `leader` for the verb `became` and the line
 * `became leader`. Otherwise returns undefined.
 */
export function afterVerb(verb: string, line = ''): string | undefined {
  const [first, ...rest] = line.split(' ');
  return first === verb && rest.length > 0 ? rest.join(' ') : undefined;
}

export const quoteLines = (lines: readonly string[]): string =>
  `logged ${joinNames(lines.map((line) => `“${tidy(line)}”`))}`;

/** Drops digests and other long hexadecimal ids, which mean nothing to a reader. */
const tidy = (line: string): string => shorten(line.replaceAll(/\b(?=\d*[a-f])[\da-f]{12,}\b/g, '…'), maxLength);

const joinNodeLists = (text: string): string =>
  text.replaceAll(/\bn\d+(?: n\d+)+(?!\w|\.\d)/g, (nodes) => joinNames(nodes.split(' ')));
