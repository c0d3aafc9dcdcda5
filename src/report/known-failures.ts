/** Counts the failures of a command that are like an entry in the user's folder of failures. */
import { printable } from 'knossos-ts';
import { formatCount, joinNames, pluralize, withPeriod } from '../core/format.ts';

/** The entry that a failure is like. That does not prove that both come from the same bug. */
export interface Likeness {
  readonly name: string;
  /** The user's note. It is arbitrary text. */
  readonly note: string;
  readonly isTolerated: boolean;
  /** A clause that says why the failure is not tolerated although the entry asks for that. */
  readonly refusal?: string;
}

export interface LikeCount extends Likeness {
  readonly count: number;
}

export interface KnownFailures {
  readonly entries: readonly LikeCount[];
  /** The number of seeds or cases that were run. */
  readonly total: number;
  readonly unit: 'run' | 'seed' | 'case';
  /** Whether the command also had a failure that is like no entry. */
  readonly hasOthers: boolean;
}

interface Judged {
  readonly exitCode: number;
  readonly known?: KnownFailures | undefined;
}

/** Whether a verdict or a row has a failure that is like no entry. Such failures come first in every output. */
export const hasNewFailure = ({ exitCode, known }: Judged): boolean => exitCode === 1 && known?.hasOthers !== false;

/** Whether the exit code is 0 although there were failures. */
export const isTolerating = ({ exitCode, known }: Judged): boolean => exitCode === 0 && known !== undefined;

export const nameEntries = (entries: readonly Likeness[]): string => joinNames(entries.map(({ name }) => name));

/** Returns one line for each entry. */
export const describeKnown = (known: KnownFailures | undefined): readonly string[] =>
  known?.entries.map(({ name, note, count, isTolerated, refusal }) => {
    const subject =
      known.total === 1 ? `The ${known.unit}` : `${formatCount(count)} of ${pluralize(known.total, known.unit)}`;
    const why = refusal ?? 'the entry does not have "tolerate": true';
    const verdict = isTolerated ? 'Tolerated.' : `Not tolerated, because ${withPeriod(why)}`;
    return printable(`${subject} failed like ${name}. ${verdict}${note === '' ? '' : ` Note: ${note}`}`);
  }) ?? [];
