/**
 * Lists and formats gaps, which are results that a command should have produced but did not. They appear in the log,
 * the job summary, the result files and the HTML pages.
 */
import { printable } from 'knossos-ts';
import { formatCount } from '../../src/core/format.ts';
import type { CommandRecord, Gap } from '../../src/report/run-summary.ts';
import { formatHeading } from './brief.ts';

export const listGaps = ({ gaps = [] }: Pick<CommandRecord, 'gaps'>): readonly Gap[] => gaps;

/** Returns only the gaps for cells that were not run. */
export const listNotRun = (record: Pick<CommandRecord, 'gaps'>): readonly Gap[] =>
  listGaps(record).filter(({ brief }) => brief === 'not run');

/** Gaps that share a reason and are shown together. */
export interface GapGroup extends Omit<Gap, 'title'> {
  readonly titles: readonly string[];
}

export function groupGaps(gaps: readonly Gap[]): readonly GapGroup[] {
  const groups = new Map<string, GapGroup>();
  for (const { title, ...why } of gaps) {
    const key = JSON.stringify(Object.values(why));
    groups.set(key, { ...why, titles: [...(groups.get(key)?.titles ?? []), title] });
  }
  return [...groups.values()];
}

/** Formats a group as `raft × kill: not run` or `3 not run`. */
export const gapHeading = ({ titles, brief }: GapGroup): string =>
  titles.length === 1
    ? formatHeading({ title: titles.join(), brief: gapLabel(brief) })
    : `${formatCount(titles.length)} ${gapLabel(brief)}`;

/** Returns the display text for a stored `Gap.brief`. */
export const gapLabel = (brief: Gap['brief']): string => (brief === 'not kept' ? 'not saved' : brief);

/** Formats the reason for a gap, followed by the command that produces the missing result. */
export const gapText = ({ sentence, repeat }: Pick<Gap, 'sentence' | 'repeat'>): string =>
  [printable(sentence), ...(repeat === null ? [] : [`continue: ${printable(repeat)}`])].join('\n');

/** Whether the record is that of a search which had not ended when the record was written. */
export const isCutOff = ({ command, isOpen }: Pick<CommandRecord, 'command' | 'isOpen'>): boolean =>
  command === 'explore' && isOpen === true;

export const cutOffText = 'This search has not ended: it was killed, or is still running.';
