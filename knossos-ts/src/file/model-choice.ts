/**
 * Chooses the model to check a file against. If the user specified no model, the model is detected during the check.
 * The check starts with a guess and restarts when an operation rules that guess out, usually within the first few
 * events.
 */
import { sep } from 'node:path';
import { partFunction } from '../data-types/cells.ts';
import { renamer, canonicalName } from '../data-types/function-names.ts';
import { partsIn } from '../history/results.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, sameValue } from '../history/value.ts';
import { isInvariant, vocabularyOf, type FileModel } from '../invariants/catalogue.ts';
import { downgradeViolations } from './downgrade.ts';
import type { FileAnalysis, Detection } from './file-options.ts';
import { LockUsage } from './lock-usage.ts';
import type { RegisterVariant } from './variants.ts';

/** An analysis without its model. */
export type Judged = Omit<FileAnalysis, 'model'>;

/** Facts about how a history uses its functions. They determine which variants of the detected model apply. */
export interface Usages extends RegisterVariant {
  readonly hasReadArguments: boolean;
  readonly hasLockArguments: boolean;
  readonly lock: Readonly<LockUsage>;
}

class GuessRuledOut extends Error {}

export class ModelChoice {
  readonly #named: FileModel | undefined;
  readonly #detector: ModelDetector;

  /** `path` is the absolute path of the history, before it was unpacked or copied. */
  constructor(named: FileModel | undefined, path: string = '') {
    this.#named = named;
    // Jepsen and Maelstrom save a history as WORKLOAD/TIME/history.edn.
    this.#detector = new ModelDetector(
      path
        .split(sep)
        .slice(-3)
        .some((name) => /counters?(?![a-z])/i.test(name)),
    );
  }

  get model(): FileModel {
    return this.#named ?? this.#detector.detection.model;
  }

  get usages(): Usages {
    return this.#detector.usages;
  }

  /**
   * Runs `check` with the current model, and restarts it whenever the detected model changes. The loop terminates,
   * because the detector only accumulates facts, and there are finitely many.
   */
  async settle(check: (model: FileModel) => Promise<Judged>): Promise<Judged> {
    for (;;) {
      try {
        return await check(this.model);
      } catch (error) {
        if (!(error instanceof GuessRuledOut)) throw error;
      }
    }
  }

  /**
   * Returns a function that a check inside `settle` must call on every event. The function passes the event to the
   * model detector, and throws if the detected model changes. It returns the event with `f` replaced by the name that
   * the data type uses.
   *
   * Invariants are an exception. They rename functions themselves. They are also all checked at once, so a change from
   * one invariant to another needs no restart.
   */
  watcher(): (event: HistoryEvent) => HistoryEvent {
    const guess = this.model;
    const rename = isInvariant(guess) ? undefined : renamer(vocabularyOf(guess));
    return (event) => {
      if (event.process === 'nemesis') return event;
      if (this.#detector.add(event)) {
        const { model } = this;
        if (model !== guess && !(isInvariant(model) && isInvariant(guess))) throw new GuessRuledOut();
      }
      return rename === undefined ? event : rename(event);
    };
  }

  /** Adds the model to the analysis. A violation becomes `unknown` if the model does not fit the operations. */
  conclude(analysis: Judged): FileAnalysis {
    const { model } = this;
    const detected = this.#detector.detection;
    const isRelated = this.#detector.sharesUpdatesWith(model);
    if (this.#named === undefined) {
      // A history with writes or cas operations counts as a register history, even if it also has unknown functions.
      // Those cannot cause a false positive, because the check ignores everything after an unknown operation.
      const isRegister = model === 'cas-register' && isRelated && this.#detector.unknownTo(model).length > 0;
      const why = `The model was detected automatically; if the store should satisfy it, use --model ${model}`;
      return {
        ...(detected.fit !== 'partial' || isRegister ? analysis : downgradeViolations(analysis, why)),
        model,
        detected,
      };
    }
    if (this.#detector.unknownTo(model).length === 0) return { ...analysis, model };
    const judged = isRelated
      ? analysis
      : downgradeViolations(analysis, `The operations do not match the model ${model}`);
    const hasAdvice = judged.verdict.valid === 'unknown' && detected.fit !== 'partial';
    return { ...judged, model, ...(hasAdvice ? { suggested: detected.model } : {}) };
  }
}

/** The kinds of values. Each kind is a bit, so a set of kinds fits in a number. */
const kind = { null: 1, boolean: 2, number: 4, text: 8, emptyText: 16, list: 32, map: 64 } as const;
const collection = kind.list | kind.map;
const anyText = kind.text | kind.emptyText;

function kindOf(value: Value): number {
  if (typeof value === 'object') return value === null ? kind.null : isList(value) ? kind.list : kind.map;
  if (typeof value === 'string') return value === '' ? kind.emptyText : kind.text;
  return typeof value === 'boolean' ? kind.boolean : kind.number;
}

/** The kinds of values that a function received and returned, as bit sets. */
interface Usage {
  inputs: number;
  results: number;
}

/**
 * A view of how the history uses each function. Functions are looked up under the names that one particular model gives
 * them.
 */
interface View {
  /** Returns the usage of a function, including its aliases. */
  readonly of: (f: string) => Usage;
  /** Returns the usage of `r`, `w` or `append` within transactions. */
  readonly part: (f: string) => Usage;
  readonly lock: Readonly<LockUsage>;
  /** Whether the history's name is that of a counter, or another process repeated the first add of a number. */
  readonly suggestsCounter: boolean;
}

const only = (kinds: number, allowed: number): boolean => (kinds & ~(allowed | kind.null)) === 0;

/**
 * Whether the history fits a register. If reads return only collections but no operation wrote a collection, the
 * history belongs to a set or a bank instead.
 */
function fitsRegister({ of, part }: View): boolean {
  const read = (of('read').results | part('r').results) & ~kind.null;
  const written = of('write').inputs | of('insert').inputs | of('cas').inputs | part('w').inputs;
  return part('append').inputs === 0 && (read === 0 || !only(read, collection) || (written & collection) !== 0);
}

/**
 * Whether the history fits `append-string`. All values must be strings. In addition, the history must have an append,
 * or else a get that returned an empty string that no put wrote.
 */
const fitsText = ({ of }: View): boolean =>
  only(of('get').results | of('put').inputs | of('append').inputs, anyText) &&
  (of('append').inputs !== 0 || (of('get').results & ~of('put').inputs & kind.emptyText) !== 0);

/**
 * Whether the history fits `owned-lock`: its acquires name an owner and return fencing tokens, or they have no argument
 * and return the owner.
 *
 * If the token is a field of a record, the history fits `mutex` too. In that case, this function returns false if a
 * release has an argument that no acquire had. The arguments may then be request ids instead of owners, as in Jepsen's
 * Hazelcast tests.
 */
const fitsOwnedLock = ({ of, lock }: View): boolean =>
  lock.hasOwnersInResults ||
  ((of('acquire').inputs & kind.null) === 0 &&
    ((of('acquire').results & kind.number) !== 0 || (lock.tokenField !== undefined && !lock.hasUnmatchedRelease)));

/**
 * Whether the history fits a counter: it has adds, and its reads return numbers. If only numbers are added, reads may
 * also return text, so that the counter model is still chosen and can report the wrong type.
 */
const fitsCounter = ({ of }: View): boolean =>
  of('add').inputs !== 0 &&
  only(of('read').results, kind.number | (only(of('add').inputs, kind.number) ? kind.text : 0));

/**
 * Whether the history fits a set: it has adds, and its reads return lists. If no read succeeded, its name and its
 * adds decide, because tests add unique elements to a set, but the same few amounts to a counter.
 */
const fitsSet = ({ of, suggestsCounter }: View): boolean =>
  of('add').inputs !== 0 &&
  (of('read').results === 0
    ? !(suggestsCounter && only(of('add').inputs, kind.number))
    : only(of('read').results, kind.list));

/** The candidate models, in order of preference. */
const candidates: readonly (readonly [FileModel, (view: View) => boolean])[] = [
  ['append-string', fitsText],
  ['cas-register', fitsRegister],
  ['key-value', fitsRegister],
  ['list-append', ({ of, part }) => part('w').inputs === 0 && (of('append').inputs | of('txn').inputs) !== 0],
  ['bank', ({ of }) => of('transfer').inputs !== 0],
  ['eventual-set', fitsSet],
  ['eventual-counter', fitsCounter],
  ['unordered-queue', ({ of }) => (of('enqueue').inputs | of('dequeue').inputs | of('drain').inputs) !== 0],
  ['owned-lock', fitsOwnedLock],
  ['mutex', ({ of }) => (of('acquire').inputs | of('release').inputs) !== 0],
  ['set', ({ of }) => (of('remove').inputs | of('contains').inputs) !== 0],
];

/** The maximum number of function names to track. No model has nearly this many, so further names are ignored. */
const maxFunctions = 100;

/**
 * Records the `Usage` of each function name. There are so few names that a linear search is faster than a map, which
 * matters because every event needs a lookup.
 */
class UsageTable<Name> {
  readonly all: (Usage & { readonly name: Name })[] = [];

  /**
   * Records an input or a result of the function `name`. Returns true if that kind of value is new for the function.
   */
  add(name: Name, isResult: boolean, value: Value): boolean {
    const usage = this.#of(name);
    const bit = kindOf(value);
    if (usage === undefined || ((isResult ? usage.results : usage.inputs) & bit) !== 0) return false;
    if (isResult) usage.results |= bit;
    else usage.inputs |= bit;
    return true;
  }

  /** Returns the combined usage of all matching names. */
  merged(matches: (name: Name) => boolean): Usage {
    const usages = this.all.filter(({ name }) => matches(name));
    return {
      inputs: usages.reduce((kinds, { inputs }) => kinds | inputs, 0),
      results: usages.reduce((kinds, { results }) => kinds | results, 0),
    };
  }

  #of(name: Name): Usage | undefined {
    const { all } = this;
    for (let at = 0; at < all.length; at++) if (all[at]!.name === name) return all[at];
    if (all.length >= maxFunctions) return undefined;
    all.push({ name, inputs: 0, results: 0 });
    return all.at(-1);
  }
}

/**
 * Detects the model of a history from its function names and the kinds of their values. The detector chooses the
 * weakest model that fits, because a history does not record what the store guarantees. Registers are the exception:
 * they are checked for linearizability, as in Knossos.
 */
export class ModelDetector {
  readonly #functions = new UsageTable<string>();
  readonly #parts = new UsageTable<Value>();
  readonly #lock = new LockUsage();
  #hasLocks = false;
  #firstAdd: HistoryEvent | undefined;
  #suggestsCounter: boolean;
  #detection: Detection | undefined;

  constructor(isNamedAsCounter: boolean = false) {
    this.#suggestsCounter = isNamedAsCounter;
  }

  /** The model detected from the events added so far. Adding an event twice does not change it. */
  get detection(): Detection {
    return (this.#detection ??= this.#detect());
  }

  get usages(): Usages {
    const { model } = this.detection;
    const { of } = this.#view(model);
    const mayWriteEmpty = (of('write').inputs & kind.emptyText) !== 0 || of('cas').inputs !== 0;
    const readsEmpty = model === 'cas-register' && (of('read').results & kind.emptyText) !== 0;
    return {
      upserts:
        model === 'key-value' &&
        // A put-if-absent never overwrites.
        this.#names().some((f) => f.toLowerCase() === 'insert') &&
        (of('insert').results & (kind.boolean | kind.map)) === 0,
      emptyString: !readsEmpty ? 'value' : mayWriteEmpty ? 'either' : 'missing',
      hasReadArguments: !isInvariant(model) && !only(of('read').inputs | of('get').inputs, kind.emptyText),
      hasLockArguments: !only(of('acquire').inputs | of('release').inputs, 0),
      lock: this.#lock,
    };
  }

  /** Adds a client event. Returns whether the detection may have changed. */
  add(event: HistoryEvent): boolean {
    const { type, f, value } = event;
    const isResult = type === 'ok';
    if (!isResult && type !== 'invoke') return false;
    let isNew = this.#functions.add(f, isResult, value);
    if (f === 'txn' && this.#addParts(partsIn(value) ?? [], isResult)) isNew = true;
    if (isNew) this.#hasLocks ||= canonicalName(f, vocabularyOf('mutex')) !== undefined;
    if (this.#hasLocks && this.#lock.add(event)) isNew = true;
    if (!isResult && f === 'add' && typeof value === 'number' && !this.#suggestsCounter) {
      const first = (this.#firstAdd ??= event);
      this.#suggestsCounter =
        value === first.value && event.process !== first.process && sameValue(event.key, first.key);
      isNew ||= this.#suggestsCounter;
    }
    if (isNew) this.#detection = undefined;
    return isNew;
  }

  /** Returns the functions in the history that the model does not support. */
  unknownTo(model: FileModel): readonly string[] {
    return this.#names().filter((f) => canonicalName(f, vocabularyOf(model)) === undefined);
  }

  /** Whether the model supports at least one update function in the history. */
  sharesUpdatesWith(model: FileModel): boolean {
    const names = this.#names().map((f) => canonicalName(f, vocabularyOf(model)));
    return names.some((f) => f !== undefined && f !== 'read' && f !== 'get');
  }

  #addParts(parts: readonly Value[], isResult: boolean): boolean {
    let isNew = false;
    for (const part of parts)
      if (isList(part) && this.#parts.add(part[0] ?? null, isResult, part[2] ?? null)) isNew = true;
    return isNew;
  }

  #names(): readonly string[] {
    return this.#functions.all.map(({ name }) => name);
  }

  #detect(): Detection {
    const functions = this.#names();
    const [best] = candidates
      .filter(([model, fits]) => fits(this.#view(model)))
      .map(([model]) => ({ model, unknown: this.unknownTo(model).length }))
      .toSorted((one, other) => one.unknown - other.unknown);
    if (best === undefined || best.unknown > 0) {
      // No model fits, so choose the closest. Prefer a model that has all the history's functions, even if the values
      // do not fit it. Skip `append-string`, because a register or a list has the same functions and is more common.
      const [closest = best?.model ?? 'cas-register'] =
        candidates.find(([model]) => model !== 'append-string' && this.unknownTo(model).length === 0) ?? [];
      return { model: closest, functions, fit: 'partial' };
    }
    const { model } = best;
    const isStrict = model === 'set' || (model === 'list-append' && !functions.includes('txn'));
    return { model, functions, fit: isStrict ? 'strict' : 'exact' };
  }

  #view(model: FileModel): View {
    const vocabulary = vocabularyOf(model);
    return {
      of: (f) => this.#functions.merged((name) => canonicalName(name, vocabulary) === f),
      part: (f) => this.#parts.merged((name) => partFunction(name) === f),
      lock: this.#lock,
      suggestsCounter: this.#suggestsCounter,
    };
  }
}
