/**
 * The name of the file in a failed run's folder that `harness keep` reads to add the run to the known failures. It
 * holds facts that the run's report lacks: which options the user gave, and which cases of a sweep had the same result.
 */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../core/errors.ts';
import { type FailureId, distinctSymptoms, omitAlias } from '../report/failure-id.ts';
import type { Tested } from './known-verdict.ts';

export const failureFile = 'failure.json';

export interface SavedSymptoms {
  readonly tested: Tested;
  readonly symptoms: readonly FailureId[];
}

/** An error is ignored, because a folder that cannot be written is reported when the run itself is saved. */
export function writeFailureFile(folder: string | undefined, saved: SavedSymptoms): void {
  const content = { ...saved, symptoms: distinctSymptoms(saved.symptoms) };
  if (folder !== undefined)
    ignoreErrors(() => writeFileSync(join(folder, failureFile), `${JSON.stringify(content, omitAlias, 2)}\n`));
}

/** Copies failure.json to the folder of a shrunk run, because the original run may be deleted first. */
export const copyFailureFile = (from: string, to: string): void =>
  void ignoreErrors(() => copyFileSync(join(from, failureFile), join(to, failureFile)));
