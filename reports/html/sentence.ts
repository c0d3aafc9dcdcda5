/**
 * Finds the values in a checker's explanation, so that the page can highlight them and link each to its operation. The
 * text itself is not changed.
 */
import { type Counterexample, type Operation, type Value, printable } from 'knossos-ts';
import { shown } from '../wording.ts';

export type SentencePart = string | { readonly text: string; readonly operation: Operation };

/** Splits a sentence into plain text and values. Joining the parts restores the sentence. */
export function splitSentence(sentence: string, counterexample: Counterexample): readonly SentencePart[] {
  const printed = printable(sentence);
  const parts: SentencePart[] = [];
  let from = 0;
  for (const { index, text } of occurrences(printed, counterexample)) {
    const operation = findOperation(printed.slice(0, index), text, counterexample);
    if (operation === undefined) continue;
    if (index > from) parts.push(printed.slice(from, index));
    parts.push({ text, operation });
    from = index + text.length;
  }
  if (from < printed.length) parts.push(printed.slice(from));
  return parts;
}

const maxValueLength = 80;

/** Returns the values of an operation that a sentence may mention. */
const mentionableValues = ({ f, input, output }: Operation): readonly string[] =>
  (f === 'cas' && Array.isArray(input) ? [...(input as readonly Value[]), observedValue(output)] : [input, output])
    .filter((value) => value !== null && typeof value !== 'object')
    .map((value) => shown(value, maxValueLength));

/** Returns the current value that a failed cas observed. */
const observedValue = (output: Value): Value =>
  typeof output === 'object' && output !== null && 'current' in output ? (output.current ?? null) : null;

function* occurrences(
  printed: string,
  { operations }: Counterexample,
): Generator<{ readonly index: number; readonly text: string }> {
  const texts = [...new Set(operations.flatMap(mentionableValues))].toSorted((one, other) => other.length - one.length);
  if (operations.some(({ output, f }) => f === 'read' && output === null)) texts.push('null');
  if (texts.length === 0) return;
  const words = texts.map((text) => text.replace(/[^\w\s]/g, String.raw`\$&`)).join('|');
  // A number after "process" or "key", or before a unit, is not a value.
  const value = new RegExp(
    String.raw`(?<![\w.,-]|(?:[Pp]rocess|[Pp]rocesses|[Kk]ey|[Nn]ode|[Oo]peration) )(?:${words})(?![\w-]|[.,]\d| (?:ns|µs|ms|s|seconds|operations|keys|times)\b)`,
    'g',
  );
  for (const match of printed.matchAll(value)) yield { index: match.index, text: match[0] };
}

/**
 * Finds the operation that a value refers to: one of the process mentioned last if it has the value, otherwise the
 * write of that value.
 */
function findOperation(
  before: string,
  text: string,
  { operations, impossible }: Counterexample,
): Operation | undefined {
  const named = [...before.matchAll(/process (\d+)/gi)].at(-1)?.[1];
  const having = operations.filter(
    (one) => mentionableValues(one).includes(text) || (text === 'null' && one.output === null),
  );
  return (
    having.find(({ process, id }) => String(process) === named && id === impossible) ??
    having.find(({ process }) => String(process) === named) ??
    having.find(({ f }) => f !== 'read') ??
    having[0]
  );
}
