/**
 * Derives typed facts from the wording of runs that were stored without them. The patterns describe what released
 * versions wrote, so they stay the same when a message is reworded.
 */
import type { DataLoss, FaultEffect } from '../../core/fault-effects.ts';

interface Confirmation {
  readonly kind: string;
  readonly held: boolean;
  readonly text: string;
  readonly effects?: readonly FaultEffect[];
}

/** Adds the effects of a fault that only the text of its confirmation states. */
export function withOldEffects<T extends Confirmation>(mark: T): T {
  if (mark.effects !== undefined || !mark.held || (mark.kind !== 'kill' && mark.kind !== 'disk')) return mark;
  const effects = mark.text.split('; ').flatMap((clause): readonly FaultEffect[] => {
    const node = affectedCall.exec(clause)?.[1];
    return node === undefined ? readDataLoss(clause) : [{ kind: 'affected-call', node }];
  });
  return effects.length === 0 ? mark : { ...mark, effects };
}

const affectedCall = /^(\S+)(?:'s .* (?:failed with|was cut to)| (?:was killed|lost power) right after) /;
const dataLoss = /^(\S+) lost ([\d,]+ (?:unsynced|metadata) .*?) in (.*?)(?: and ([\d,]+) other files?)?$/;

function readDataLoss(clause: string): readonly DataLoss[] {
  const [, node, amounts = '', files = '', others] = dataLoss.exec(clause) ?? [];
  if (node === undefined) return [];
  const [bytes, metadataChanges, tornWrites] = [
    readCount(/([\d,]+) unsynced/.exec(amounts)?.[1]),
    readCount(/([\d,]+) metadata/.exec(amounts)?.[1]),
    readCount(/([\d,]+) torn/.exec(amounts)?.[1]),
  ];
  const paths = files.split(', ');
  const fileCount = paths.length + readCount(others);
  return [{ kind: 'lost-data', node, bytes, metadataChanges, tornWrites, paths, fileCount }];
}

const readCount = (digits = '0'): number => Number(digits.replaceAll(',', ''));

/**
 * Returns the nodes that the text of a stall names. Ignores nodes that appear only in its list of healthy nodes or in a
 * quoted error.
 */
export function readStalledNodes(text: string, all: readonly string[]): readonly string[] {
  const [line = ''] = text.split('\n', 1);
  const words = line
    .replace(/^With only .*? healthy/, '')
    .replace(/ Last error: .*/, '')
    .split(/[^\w.:-]+|[.,:]+(?=\s|$)/);
  return all.filter((node) => words.includes(node));
}
