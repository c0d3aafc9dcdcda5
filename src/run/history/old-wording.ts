/**
 * Recovers typed data from the messages of older runs, which stored only text. The patterns here match what released
 * versions wrote, so do not change them when you reword a message.
 */
import type { Circumstance, NodeExit } from '../../core/observed/exits.ts';
import type { DataLoss, FaultEffect } from '../../core/observed/fault-effects.ts';
import { splitPosition } from '../../core/observed/stack-trace.ts';
import { readExit } from '../../environments/read-exit.ts';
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
  const bytes = readCount(/([\d,]+) unsynced/.exec(amounts)?.[1]);
  const metadataChanges = readCount(/([\d,]+) metadata/.exec(amounts)?.[1]);
  const tornWrites = readCount(/([\d,]+) torn/.exec(amounts)?.[1]);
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
 * Reads an exit from the text of a finding, which quotes the program's output in its indented lines. The finding about a
 * node that hangs during its restart has no exit either, so its last error is found in the same way.
 */
export function readQuotedExit(text: string): NodeExit {
  const { summary, position } = splitPosition(text);
  const [, code, signal = null] =
    /exited with code (\d+)|(?:ended by |crashed with |crashed \()(SIG[A-Z]+)/.exec(summary) ?? [];
  const quoted = text.split('\n').filter((line) => /^ +\S/.test(line));
  const indent = Math.min(...quoted.map((line) => line.search(/\S/)));
  const exit = readExit(
    code === undefined ? signal : Number(code),
    quoted.map((line) => line.slice(indent)).join('\n'),
  );
  return position === null ? exit : { ...exit, position };
}

/** Up to version 1.0, each circumstance of an exit had its own kind of observation. */
const oldExits: { readonly [kind: string]: Circumstance } = {
  'late-start': 'restart',
  'policy-restarts': 'restart-policy',
  'exit-after-message': 'message-fault',
  'crash-after-disk-error': 'disk-error',
};

type OldExit = { readonly [Name in 'kind' | 'node' | 'service' | 'exit' | 'how']?: string } & {
  readonly at?: number;
  readonly fault?: number;
  readonly isClean?: true;
  readonly lines?: readonly string[];
};

/** Converts a stored mark with such an observation. `time` is the time of the mark. Returns other values unchanged. */
export function withOldExit(value: unknown, time: number): unknown {
  const mark = value as { readonly observation?: OldExit; readonly observations?: readonly OldExit[] } | null;
  const old = mark?.observation ?? mark?.observations?.[0];
  const circumstance = oldExits[old?.kind ?? ''];
  if (old === undefined || circumstance === undefined) return value;
  const { service, node = service, at = time, fault, isClean, how, lines = [] } = old;
  const text = old.exit ?? [`${node} ${how}.`, ...lines].join('\n    ');
  // Only a crash after a disk error was classified. The others count as error exits, which fail no run by default.
  const quoted = readQuotedExit(text);
  const kind = isClean || quoted.status === 0 ? 'clean' : how === undefined ? 'error' : 'memory-error';
  const exit = { ...quoted, kind, circumstances: [circumstance] };
  return { mark: 'observation', observation: { kind: 'exit', node, at, text, exit, fault } };
}

/** Returns the `identity` of a failed seed in a stored shard. A reason has the form `crash on n1 (3 times): error`. */
export const identifyOldSeed = (
  headline: string,
  [finding]: readonly string[],
  [reason = '']: readonly string[],
): string =>
  identifyOldReason(finding === undefined ? headline : `${finding} ${/^(?:crash|exit).*?: (.*)/.exec(reason)?.[1]}`);
