/** What the result of a command lacks. The log, the summary, the files and the page take it from here. */
import { printable } from 'knossos-ts';
import { formatCount } from '../../src/core/format.ts';
import type { CommandRecord, Gap } from '../../src/report/run-summary.ts';
import { headingOf } from './brief.ts';

/** Older versions named only the places of the cells that were left. */
export const gapsIn = ({ gaps, matrix }: Pick<CommandRecord, 'gaps' | 'matrix'>): readonly Gap[] =>
  gaps ??
  (matrix?.left ?? []).map((place) => ({
    title: matrix?.cells[place] ?? '',
    brief: 'not run',
    sentence: 'The matrix was interrupted.',
    repeat: null,
  }));

/** Without files that were lost. */
export const notRunIn = (record: Pick<CommandRecord, 'gaps' | 'matrix'>): readonly Gap[] =>
  gapsIn(record).filter(({ brief }) => brief === 'not run');

/** Gaps with the same reason, which readers look at once. */
export interface GapGroup extends Omit<Gap, 'title'> {
  readonly titles: readonly string[];
}

export function groupsOf(gaps: readonly Gap[]): readonly GapGroup[] {
  const groups = new Map<string, GapGroup>();
  for (const { title, ...why } of gaps) {
    const key = JSON.stringify(Object.values(why));
    groups.set(key, { ...why, titles: [...(groups.get(key)?.titles ?? []), title] });
  }
  return [...groups.values()];
}

/** `raft × kill: not run`, `3 not run` */
export const gapHeading = ({ titles, brief }: GapGroup): string =>
  titles.length === 1
    ? headingOf({ title: titles.join(), brief: gapLabel(brief) })
    : `${formatCount(titles.length)} ${gapLabel(brief)}`;

/** Returns the display text for a stored `Gap.brief`. */
export const gapLabel = (brief: Gap['brief']): string => (brief === 'not kept' ? 'not saved' : brief);

/** The reason, and the command that fills the gap. */
export const gapText = ({ sentence, repeat }: Pick<Gap, 'sentence' | 'repeat'>): string =>
  [printable(sentence), ...(repeat === null ? [] : [`continue: ${printable(repeat)}`])].join('\n');
