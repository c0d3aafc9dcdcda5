/**
 * The model that a file is checked against: the one that the user named, or the detected one. Detection runs during the
 * check. The check starts with a guess, and starts over when an operation rules that guess out, which is usually within
 * the first few events.
 */
import { analysisOf } from '../check/summary.ts';
import { renamer } from '../data-types/usual-name.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { isInvariant, vocabularyOf, type FileModel } from '../invariants/catalogue.ts';
import type { Counterexample, KeyVerdict } from '../verdict.ts';
import { ModelDetector } from './detect-model.ts';
import { detectionDoubt } from './detection-doubt.ts';
import type { FileAnalysis } from './file-options.ts';

/** An analysis that does not yet say which model it is about. */
export type Judged = Omit<FileAnalysis, 'model'>;

class GuessRuledOut extends Error {}

export class ModelChoice {
  readonly #named: FileModel | undefined;
  readonly #detector = new ModelDetector();

  constructor(named: FileModel | undefined) {
    this.#named = named;
  }

  get model(): FileModel {
    return this.#named ?? this.#detector.detection.model;
  }

  /**
   * Runs `check` until it has seen the whole history with the right model. This ends, because the detector forgets
   * nothing and distinguishes only finitely many histories.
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
   * Returns the function that a check within `settle` passes each event through. It feeds the detector, and gives the
   * event the function name of the data type. Invariants are checked side by side and rename for themselves, so a set
   * and a counter need not be told apart before their final read.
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

  /** Adds the model, and makes a violation `unknown` if it may only come from the choice of the model. */
  conclude(analysis: Judged): FileAnalysis {
    const { model } = this;
    const detected = this.#detector.detection;
    const isRelated = this.#detector.sharesUpdatesWith(model);
    if (this.#named === undefined) {
      // Writes and cas make it a register. The check itself judges nothing after an operation that it does not know.
      const isRegister = model === 'cas-register' && isRelated && this.#detector.unknownTo(model).length > 0;
      const isCertain = detected.fit === 'exact' || isRegister;
      const why = `The model was detected automatically; if the store should satisfy it, use --model ${model}`;
      const facts = { model, hasInsertResults: this.#detector.hasInsertResults };
      return { ...doubted(analysis, (found) => (isCertain ? detectionDoubt(found, facts) : why)), model, detected };
    }
    if (this.#detector.unknownTo(model).length === 0) return { ...analysis, model };
    const judged = isRelated ? analysis : doubted(analysis, () => `The operations do not match the model ${model}`);
    const hasAdvice = judged.verdict.valid === 'unknown' && detected.fit !== 'partial';
    return { ...judged, model, ...(hasAdvice ? { suggested: detected.model } : {}) };
  }
}

/** `doubt`: why a violation may not count; undefined if it does. */
function doubted(analysis: Judged, doubt: (found: Counterexample) => string | undefined): Judged {
  if (analysis.verdict.valid !== false) return analysis;
  const keys = analysis.keys.map((one): KeyVerdict => {
    if (one.verdict.valid !== false) return one;
    const why = doubt(one.verdict.counterexample);
    if (why === undefined) return one;
    const detail = `${one.verdict.counterexample.sentence} ${why}`;
    return { ...one, verdict: { valid: 'unknown', reason: 'error', detail } };
  });
  return { ...analysis, ...analysisOf(keys, analysis.tied, analysis.milliseconds) };
}
