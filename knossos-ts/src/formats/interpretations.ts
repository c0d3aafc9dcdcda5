/** Records where a reader ignored or reinterpreted data in a way that could change the verdict. */
import { abridged, showValue } from '../history/value.ts';

type Names = readonly string[];

const quoted = (names: Names): string => abridged(names, showValue);

/** Each sentence receives the names that were reported with it. */
const sentences = {
  versions: () =>
    'Register values were read as [version value], and the versions were ignored, so a read of an old version with the current value goes unnoticed',
  observation: () =>
    'Failures that reveal the state, such as a missing key or a rejected cas, were checked as observations',
  okWithError: () => 'Operations of type ok that have an error were taken as successful',
  unclearOutcome: () =>
    'Operations without a clear outcome were taken as indeterminate, which may hide a violation; give them the status ok or fail',
  errorOverridesOk: () =>
    'Operations with the status ok and an error were taken as indeterminate, which may hide a violation; leave the error of a successful operation empty',
  okOnlyForCas: () =>
    'No operation other than a cas has ok: true, so reads and writes with ok: false and unknown: false were taken as successful',
  notFound: () => 'Reads with found: false were taken as reads of null, although they have a value',
  finalOnCompletion: () => 'A final flag on a completion was ignored; put it on the invocation',
  finalNotBoolean: () => 'A final flag that is neither true nor false was ignored',
  errorInResult: () => 'Updates whose result holds an error were taken as indeterminate, and ended their sessions',
  processes: (names: Names) => `The events of named processes were ignored: ${quoted(names)}`,
  timeField: (names: Names) =>
    `The field ${quoted(names)} behaves like a clock, and was read as the time of each event; if it is none, name it in --ignore-fields`,
  nodeField: (names: Names) =>
    `The field ${quoted(names)} was read as the node that served each operation; if it is something else, name it in --ignore-fields`,
  clientNames: (pairs: Names) => `Clients are shown as numbered processes: ${abridged(pairs, String)}`,
  logLines: () => 'Log lines with an incomplete operation were ignored',
} as const;

/**
 * The ways in which records of whole operations can leave a client's order open.
 * - `split-sessions`: a client continued after an indeterminate operation, which was taken to end its session.
 * - `tied-calls`: calls of a client started and returned at the same time, and were taken in the order of their lines.
 */
const orderGuesses = ['split-sessions', 'tied-calls'] as const;

export interface OrderGuess {
  readonly kind: (typeof orderGuesses)[number];
  /** The first line to which the guess applies. */
  readonly line: number;
}

/**
 * A way in which the reader ignored or reinterpreted data. The kind `fields` means that a field was ignored, and `sets`
 * that a set was sorted into a list. These and the guesses of a client's order have no entry in `sentences`: the
 * verdict lists the ignored fields separately, and the others matter only to some models.
 */
export type Interpretation = keyof typeof sentences | 'fields' | 'sets' | OrderGuess['kind'];

const hasSentence = (kind: Interpretation): kind is keyof typeof sentences => kind in sentences;

/** Reports an interpretation. `name` is that of a field or a process. */
export type OnInterpretation = (kind: Interpretation, line: number, name?: string) => void;

/** Bounds the memory for files whose field names contain data. */
const maxNames = 100;

/** Collects interpretations. Reading a file again adds nothing new. */
export class Interpretations {
  readonly #found = new Map<Interpretation, { line: number; readonly names: Set<string> }>();

  readonly add: OnInterpretation = (kind, line, name) => {
    const found = this.#found.get(kind) ?? { line, names: new Set() };
    found.line = Math.min(found.line, line);
    if (name !== undefined && found.names.size < maxNames) found.names.add(name);
    this.#found.set(kind, found);
  };

  /** The names of the ignored fields that could change the verdict. */
  get fields(): readonly string[] {
    return [...(this.#found.get('fields')?.names ?? [])];
  }

  /** The first line with a set of several elements, or undefined if there is none. */
  get setLine(): number | undefined {
    return this.#found.get('sets')?.line;
  }

  get orderGuesses(): readonly OrderGuess[] {
    return orderGuesses.flatMap((kind) => {
      const line = this.#found.get(kind)?.line;
      return line === undefined ? [] : { kind, line };
    });
  }

  /** Returns one sentence for each kind, in line order. */
  sentences(): readonly string[] {
    return [...this.#found]
      .toSorted(([, one], [, other]) => one.line - other.line)
      .flatMap(([kind, { line, names }]) =>
        hasSentence(kind) ? `${sentences[kind]([...names])} (first on line ${line}).` : [],
      );
  }
}
