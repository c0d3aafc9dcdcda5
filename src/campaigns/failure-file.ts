/**
 * failure.json holds the facts about a saved failure that only its command knows: which options the user had given, and
 * which cases of a sweep had the same result. `harness keep` reads it.
 */
import { ignoreErrors } from '../core/errors.ts';
import type { FailureSymptom } from '../report/failure-symptom.ts';
import type { RunFolder } from '../run/results/run-folders.ts';
import type { Tested } from './known-verdict.ts';

export const failureFile = 'failure.json';

export interface SavedSymptoms {
  readonly tested: Tested;
  readonly symptoms: readonly FailureSymptom[];
}

/** An error is ignored, because a folder that cannot be written is reported when the run itself is saved. */
export const writeFailureFile = (folder: RunFolder | null, saved: SavedSymptoms): void =>
  void ignoreErrors(() => folder?.write(failureFile, `${JSON.stringify(saved, null, 2)}\n`));
