/**
 * Checks that the explanation of a counterexample is literally true. Each claim in the sentence is verified against the
 * whole history, including operations that failed or were refused. The check shares no logic with the code that wrote
 * the sentence.
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, showValue } from '../history/value.ts';
import { must } from './legal-order.ts';

interface Claim {
  /** Matches the claim in a sentence. The first capture group is the value that the claim is about. */
  readonly pattern: RegExp;
  readonly holds: (about: Context) => boolean;
}

interface Context {
  /** The value as shown in the sentence. */
  readonly value: string;
  readonly history: readonly Operation[];
  readonly subject: Operation;
  /** The earlier operation that the sentence cites. */
  readonly observer: Operation | undefined;
}

const writes = ({ f, input }: Operation): Value | undefined =>
  f === 'write' || f === 'insert' ? input : f === 'cas' && isList(input) ? input[1] : undefined;

const mayTakeEffect = ({ f, type, output }: Operation): boolean =>
  type === 'info' || (type === 'ok' && !isRefused(f, output));

const isRefused = (f: string, output: Value): boolean =>
  (f === 'cas' && !(output as { swapped: boolean }).swapped) ||
  (f === 'insert' && !(output as { inserted: boolean }).inserted);

/** Returns the operations, other than the subject, that tried to write the value. */
const attempts = ({ value, history, subject }: Context): Operation[] =>
  history.filter((other) => {
    const written = writes(other);
    return other !== subject && written !== undefined && showValue(written) === value;
  });
/** Returns the writes from `attempts` that may have taken effect. */
const writers = (about: Context): Operation[] => attempts(about).filter(mayTakeEffect);

const since = ({ observer }: Context, operation: Operation): boolean =>
  observer === undefined || operation.called > observer.returned;
const until = ({ subject }: Context, operation: Operation): boolean => operation.called <= subject.returned;

const claims: readonly Claim[] = [
  {
    pattern: /but nothing (?:else )?ever tried to write (.*) there\.$/,
    holds: (about) => attempts(about).length === 0,
  },
  {
    pattern: /but nothing (?:else )?had tried to write (.*) there by then\.$/,
    holds: (about) => attempts(about).length > 0 && attempts(about).every((other) => !until(about, other)),
  },
  {
    pattern: /no (?:other )?operation that could restore (.*) was ever invoked/,
    holds: (about) => attempts(about).length === 0,
  },
  {
    pattern: /no operation that could restore (.*) took effect/,
    holds: (about) => writers(about).length === 0 && attempts(about).length > 0,
  },
  {
    pattern: /(?:definitely failed|was refused) and nothing else ever wrote (.*)\.$/,
    holds: (about) => writers(about).length === 0 && attempts(about).length > 0,
  },
  {
    pattern: /and no operation that could restore (.*) was in progress after that/,
    holds: (about) =>
      writers(about).every(
        (writer) => !until(about, writer) || writer.returned <= (about.observer?.returned ?? -Infinity),
      ),
  },
  {
    pattern: /, and ([^,]*) had been written only once by then/,
    holds: (about) => writers(about).filter((writer) => until(about, writer)).length === 1 && about.value !== 'null',
  },
  {
    pattern: /although (.*) was written only once\.$/,
    holds: (about) => writers(about).length === 1 && about.value !== 'null',
  },
  {
    pattern: /although (.*) was the initial value and was never written\.$/,
    holds: (about) => writers(about).length === 0 && about.value === 'null',
  },
  {
    pattern: /had its cas from .*no operation (that could change the value was invoked) after that/,
    holds: (about) =>
      about.history.every(
        (other) =>
          other === about.subject || writes(other) === undefined || !since(about, other) || !until(about, other),
      ),
  },
  {
    pattern: /had its cas from .*no operation (that could change the value took effect) after that/,
    holds: (about) =>
      about.history.every(
        (other) =>
          other === about.subject ||
          writes(other) === undefined ||
          !mayTakeEffect(other) ||
          !until(about, other) ||
          other.returned <= (about.observer?.returned ?? -Infinity),
      ),
  },
];

/**
 * Checks the claims in a sentence, and returns the number of claims checked. Each operation in the history must have
 * its own process.
 */
export function mustBeTrue(sentence: string, history: readonly Operation[]): number {
  const subject = history.find(({ process }) => sentence.startsWith(`Process ${process} `));
  if (subject === undefined) return 0;
  const observer = history.find(({ process }) => new RegExp(`\\bprocess ${process}(?: had |'s )`).test(sentence));
  let checked = 0;
  for (const { pattern: words, holds } of claims) {
    const value = words.exec(sentence)?.[1];
    if (value === undefined) continue;
    checked++;
    must(holds({ value, history, subject, observer }), () => `false explanation: ${sentence}`);
  }
  return checked;
}
