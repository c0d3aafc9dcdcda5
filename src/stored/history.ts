/**
 * Upgrades the history of a run of format 1. Its nemesis events (marks) record some facts only in prose, such as which
 * nodes stalled. The patterns here parse the sentences in those files, so do not change them when you reword a message.
 */
import { type HistoryEvent, RecordedHistory, type Value, nemesisEventsIn } from 'knossos-ts';
import type { Circumstance, ExitKind } from '../core/observed/exits.ts';
import type { DataLoss, FaultEffect } from '../core/observed/fault-effects.ts';
import { readQuotedExit } from '../environments/quoted-exit.ts';
import { noticeKinds } from '../report/notices.ts';
import { type Fields, isFields } from './format.ts';

/** Returns the events in the current format. `nodes` are the nodes of the run. Every event keeps its index. */
export function upgradeHistory(events: readonly HistoryEvent[], nodes: readonly string[]): readonly HistoryEvent[] {
  const marks: Mark[] = [];
  const changed = new Map<number, Fields>();
  for (const { index, time, value } of nemesisEventsIn(events)) {
    if (!isFields(value)) continue;
    const fields = withNotice(withStalledNodes(withEffects(withExit(value, time)), nodes));
    marks.push({ time, fields });
    if (fields !== value) changed.set(index, fields);
  }
  const exits = listUnrecordedExits(marks);
  const last = events.at(-1);
  if (last === undefined || changed.size + exits.length === 0) return events;
  const history = new RecordedHistory();
  for (const event of events) {
    const value = changed.get(event.index) as Value | undefined;
    history.add(value === undefined ? event : { ...event, value });
  }
  const added = { time: last.time, process: 'nemesis', type: 'info', f: 'observation', key: null } as const;
  for (const [position, exit] of exits.entries())
    history.add({ ...added, index: last.index + 1 + position, value: exit as Value });
  return history.events;
}

interface Mark {
  readonly time: number;
  readonly fields: Fields;
}

const listFields = (list: unknown): readonly Fields[] => (Array.isArray(list) ? list.filter(isFields) : []);

/**
 * Adds `effects` to the mark that starts a kill or disk fault, by parsing its text. If the mark already records that a
 * node crashed or exited in reaction, that effect gets the mark's text instead.
 */
function withEffects(mark: Fields): Fields {
  const { text, held, kind } = mark;
  if (typeof text !== 'string') return mark;
  const stored = listFields(mark['effects']);
  if (stored.some(isReaction))
    return { ...mark, effects: stored.map((one) => (isReaction(one) ? { ...one, text } : one)) };
  const isParsed = mark['mark'] === 'begun' && held === true && (kind === 'kill' || kind === 'disk');
  if (!isParsed || mark['effects'] !== undefined) return mark;
  const effects = text.split('; ').flatMap((clause): readonly FaultEffect[] => {
    const node = affectedCall.exec(clause)?.[1];
    return node === undefined ? readDataLoss(clause) : [{ kind: 'affected-call', node }];
  });
  return effects.length === 0 ? mark : { ...mark, effects };
}

const isReaction = ({ kind }: Fields): boolean => kind === 'crashed' || kind === 'exited';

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

export const readCount = (digits = '0'): number => Number(digits.replaceAll(',', ''));

/**
 * Adds `nodes` to a liveness finding, by parsing its text. Node names in the list of healthy nodes or in a quoted error
 * are ignored.
 */
function withStalledNodes(mark: Fields, all: readonly string[]): Fields {
  if (mark['mark'] !== 'finding' || mark['kind'] !== 'liveness' || mark['nodes'] !== undefined) return mark;
  const [line = ''] = String(mark['text']).split('\n', 1);
  const words = line
    .replace(/^With only .*? healthy/, '')
    .replace(/ Last error: .*/, '')
    .split(/[^\w.:-]+|[.,:]+(?=\s|$)/);
  return { ...mark, nodes: all.filter((node) => words.includes(node)) };
}

/** Replaces a remark by its observation if that is one of `noticeKinds`, whose text is now generated and not stored. */
function withNotice(mark: Fields): Fields {
  const observation = listFields(mark['observations']).find(({ kind }) => String(kind) in noticeKinds);
  return mark['mark'] === 'remark' && observation !== undefined ? { mark: 'observation', observation } : mark;
}

/** Format 1 had a separate kind of observation for each circumstance in which a node exited. This maps one to the other. */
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

/**
 * Converts a mark with one of the `oldExits` to an observation of the kind `exit`. Returns other marks unchanged. `time`
 * is the time of the mark.
 */
function withExit(mark: Fields, time: number): Fields {
  const old: OldExit | undefined = listFields([mark['observation'] ?? mark['observations']].flat())[0];
  const circumstance = oldExits[old?.kind ?? ''];
  if (old === undefined || circumstance === undefined) return mark;
  const { service, node = service, at = time, fault, isClean, how, lines = [] } = old;
  const text = old.exit ?? [`${node} ${how}.`, ...lines].join('\n    ');
  // Format 1 classified only crashes after a disk error. Other unclean exits become `error`, which by default does not
  // fail a run.
  const quoted = readQuotedExit(text);
  const kind = isClean || quoted.status === 0 ? 'clean' : how === undefined ? 'error' : 'memory-error';
  const exit = { ...quoted, kind, circumstances: [circumstance] };
  return {
    mark: 'observation',
    observation: { kind: 'exit', node, at, text, exit, ...(fault !== undefined && { fault }) },
  };
}

/**
 * Creates marks for the node exits that format 1 recorded only indirectly: in a warning after a stalled thread, or as the
 * effect of a disk fault.
 */
function listUnrecordedExits(marks: readonly Mark[]): readonly Fields[] {
  const recorded = marks.flatMap(({ fields: { observation } }) =>
    isFields(observation) && isFields(observation['exit']) ? observation['exit']['circumstances'] : [],
  );
  const toMark = (circumstance: Circumstance, kind: ExitKind, details: Fields): readonly Fields[] => {
    const exit = { ...readQuotedExit(String(details['text'])), kind, circumstances: [circumstance] };
    const observation = { kind: 'exit', ...details, exit };
    return recorded.includes(circumstance) ? [] : [{ mark: 'observation', observation }];
  };
  return marks.flatMap(({ time, fields: { warning, effects, kind, id, text } }) => {
    if (isFields(warning) && warning['kind'] === 'exit-after-stall') {
      const node = [warning['nodes']].flat().at(-1);
      return toMark('thread-stall', 'error', { node, at: warning['at'], text: warning['text'] });
    }
    return listFields(effects)
      .filter((effect) => effect['kind'] === 'crashed' && kind !== 'packets')
      .flatMap(({ node }) => toMark('disk-error', 'memory-error', { node, at: time, text, fault: id }));
  });
}
