/**
 * Recovers typed data from the messages of older runs, which stored only text. The patterns here match what released
 * versions wrote, so do not change them when you reword a message.
 */
import type { DataLoss, FaultEffect } from '../../core/fault-effects.ts';
import type { VerdictReason } from '../../report/reasons.ts';

interface Confirmation {
  readonly kind: string;
  readonly held: boolean;
  readonly text: string;
  readonly effects?: readonly FaultEffect[];
}

/** Fills in the `effects` of an older fault confirmation by parsing its text. */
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
 * Extracts the stalled nodes from a stall message. Ignores the message's list of healthy nodes and any quoted error.
 */
export function readStalledNodes(text: string, all: readonly string[]): readonly string[] {
  const [line = ''] = text.split('\n', 1);
  const words = line
    .replace(/^With only .*? healthy/, '')
    .replace(/ Last error: .*/, '')
    .split(/[^\w.:-]+|[.,:]+(?=\s|$)/);
  return all.filter((node) => words.includes(node));
}

/**
 * Parses the reason why a seed was inconclusive. `text` comes from a stored shard of a search. Only reasons that affect
 * the merged verdict are recognized.
 */
export function readSeedReason(text: string): VerdictReason | undefined {
  if (text.startsWith('The system claims nothing with these options')) return { kind: 'no-claim' };
  const [, calls, environment] = refusedCalls.exec(text) ?? [];
  if (calls !== undefined)
    return { kind: 'refused-calls', calls: calls.split(' or '), environment: environment as 'local' | 'docker' };
  const stopped = { kind: 'coverage', name: 'every phase', text } as const;
  const node = /the program on (\S+), because (?:it never waits|.* without (?:ever )?waiting)/.exec(text)?.[1];
  if (node !== undefined) return { ...stopped, observations: [{ kind: 'spin', node, message: text }] };
  const [, steps, seconds] = /took ([\d,]+) steps in (\S+) .* rejected and resent without end/.exec(text) ?? [];
  if (steps === undefined) return undefined;
  return {
    ...stopped,
    observations: [{ kind: 'message-loop', steps: readCount(steps), elapsed: Number(seconds) * 1e9 }],
  };
}

/** Returns a key for grouping the reasons in a stored shard. Reasons that differ only in their numbers get one key. */
export const identifyOldReason = (text: string): string => text.replaceAll(/\d+/g, '#');

const refusedCalls = /^The failure may be due to the simulation, which does not support (.*)\. .* --env (\w+)\.$/;

/**
 * Returns the first finding of a failed seed in a stored shard. Its reason has the form `crash on n1 (3 times): error`.
 */
export const readSeedFinding = (finding: string, text: string): VerdictReason => ({
  kind: 'finding',
  finding,
  nodes: [],
  count: 1,
  error: /: (.*)/.exec(text)?.[1] ?? '',
});
