/**
 * Watches of a store with revisions, such as etcd. Each watch is one bounded call that returns the responses it
 * received. Revisions are chosen from those that earlier calls returned.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { type Json, isObject } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import type { Generator, GeneratorEvent, Thread } from '../../src/generators/generator.ts';
import { callsWith, integerInput, noInput } from '../../src/generators/inputs.ts';
import { keyName } from '../../src/generators/key-rotation.ts';
import type { OptionValues, Workload } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';
import type { OptionDefinition } from '../../src/protocol/option-definition.ts';
import type { KeyDeletion, WatchRequest, WatchResponse } from '../../src/protocol/watches.ts';
import { checkWatches, staleProgressRemarks } from './check.ts';
import { eventsIn } from './revisions.ts';

const options: readonly OptionDefinition[] = [
  {
    name: 'compact',
    summary:
      'The revisions to compact at: those of all writes, only those of puts, or none. With --nodes and on Kubernetes, the default is none.',
    fallback: 'writes',
    // Do not compact a cluster that may have other users. A compaction discards the old revisions of their keys too.
    sharedFallback: 'none',
    choices: ['writes', 'puts', 'none'],
  },
  {
    name: 'progress-fraction',
    summary: 'Fraction of the watches that request progress notices.',
    fallback: 0.3,
    range: [0, 1],
    fractions: true,
  },
  {
    name: 'future-fraction',
    summary: 'Fraction of the watches that start at a future revision.',
    fallback: 0.2,
    range: [0, 1],
    fractions: true,
  },
];

/** The prefix of all keys. */
const key = keyName(1);
const names = ['a', 'b', 'c', 'd'];
/** The number of recent writes whose revisions watches and compactions choose from. */
const recentWrites = 20;
/** Longer than the 100 ms that etcd may take to serve past events, and shorter than any timeout of a call. */
const milliseconds = 300;
/** The maximum number of revisions that the final watches go back. */
const finalRevisions = 1000;
/** How often the final put, and each node's final watch, may be tried. */
const finalAttempts = 20;

const isName = (name: Json | undefined): boolean => typeof name === 'string';

export const watch: Workload = {
  name: 'watch',
  summary: 'Puts, deletes, compactions and watches. Each watch must receive every change once, in revision order.',
  options,
  functions: ({ compact }) => [
    'putKeys',
    'deleteKey',
    'readRevision',
    'watchKeys',
    ...(compact === 'none' ? [] : ['compactAt']),
  ],
  accepts: callsWith({
    putKeys(put) {
      const { names: given, value = null } = isObject(put) ? put : ({} as Record<string, Json>);
      const list: readonly Json[] = Array.isArray(given) ? given : [];
      return list.length > 0 && list.every(isName) && new Set(list).size === list.length && integerInput(value);
    },
    deleteKey: isName,
    readRevision: noInput,
    compactAt: integerInput,
    watchKeys: (request) =>
      isObject(request) && ['from', 'until', 'milliseconds'].every((field) => integerInput(request[field] ?? null)),
  }),
  decides: [],
  property: { name: 'watch-integrity', claimedAs: ['linearizable', 'strict-serializable'], check: checkWatches },
  remarks: staleProgressRemarks,
  generator: ({ values }) => mainCalls(values, nothingKnown),
  final: () => finalPut(nothingKnown, finalAttempts),
};

/** The facts that the generators collect from the calls so far. */
interface Known {
  readonly puts: number;
  readonly openWatches: number;
  /** The latest acknowledged changes, in the order of their acknowledgment. */
  readonly recent: readonly { readonly revision: number; readonly isPut: boolean }[];
  /** The highest revision at which a compaction was requested, or 0. */
  readonly compacted: number;
}

const nothingKnown: Known = { puts: 0, openWatches: 0, recent: [], compacted: 0 };

function learn(known: Known, event: GeneratorEvent): Known {
  const { f, value } = event.call;
  if (f === 'watchKeys') return { ...known, openWatches: known.openWatches + (event.kind === 'invoke' ? 1 : -1) };
  if (event.kind === 'invoke') {
    if (f === 'compactAt') return { ...known, compacted: Math.max(known.compacted, value as number) };
    return f === 'putKeys' ? { ...known, puts: known.puts + 1 } : known;
  }
  if (event.outcome.type !== 'ok' || (f !== 'putKeys' && f !== 'deleteKey')) return known;
  const isPut = f === 'putKeys';
  const result = event.outcome.value;
  if (!isPut && !(result as KeyDeletion).deleted) return known;
  const revision = isPut ? (result as number) : (result as KeyDeletion).revision;
  return { ...known, recent: [...known.recent.slice(1 - recentWrites), { revision, isPut }] };
}

const latestRevision = ({ recent }: Known): number => Math.max(...recent.map(({ revision }) => revision));

/** Each put has its own value, which identifies it in events. */
const nextPut = ({ puts }: Known, random: Random): Call => ({
  f: 'putKeys',
  key,
  value: { names: random.shuffle(names).slice(0, 1 + random.below(3)), value: puts + 1 },
});

const watchCall = (request: Omit<WatchRequest, 'milliseconds'>): Call => ({
  f: 'watchKeys',
  key,
  value: { ...request, milliseconds },
});

const mainCalls = (values: OptionValues, known: Known): Generator => ({
  next({ free, threads, random }) {
    // Keep half of the threads for the writes that the watches wait for.
    const mayWatch = known.openWatches < threads.length / 2;
    const call = drawCall(values, known, mayWatch, random);
    return { kind: 'call', process: random.pick(free).process, call, rest: this };
  },
  update: (event) => mainCalls(values, learn(known, event)),
});

function drawCall(values: OptionValues, known: Known, mayWatch: boolean, random: Random): Call {
  if (known.recent.length === 0) return nextPut(known, random);
  if (mayWatch && random.chance(0.3)) return drawWatch(values, known, random);
  const { compact } = values;
  const targets = known.recent.filter(
    ({ revision, isPut }) => revision > known.compacted && (compact === 'writes' || (compact === 'puts' && isPut)),
  );
  if (targets.length > 0 && random.chance(0.06)) return { f: 'compactAt', key, value: random.pick(targets).revision };
  if (random.chance(0.15)) return { f: 'readRevision', key, value: null };
  return random.chance(0.35) ? { f: 'deleteKey', key, value: random.pick(names) } : nextPut(known, random);
}

function drawWatch(values: OptionValues, known: Known, random: Random): Call {
  const latest = latestRevision(known);
  const past = known.compacted > 0 && random.chance(0.4) ? known.compacted : random.pick(known.recent).revision;
  const from = random.chance(Number(values['future-fraction'])) ? latest + 1 + random.below(8) : past;
  const progress = random.chance(Number(values['progress-fraction']));
  return watchCall({ from, until: Math.max(from, latest) + random.below(16), progress });
}

/** Writes once more, so that the final revision has an event that no compaction has removed. */
const finalPut = (known: Known, attempts: number, hasStarted = false): Generator => ({
  next({ free, threads, random }) {
    if (free.length < threads.length) return { kind: 'wait', until: 'event', rest: this };
    if (attempts === 0) return { kind: 'done' };
    const rest = finalPut(known, attempts - 1, true);
    return { kind: 'call', process: (threads[0] as Thread).process, call: nextPut(known, random), rest };
  },
  update(event) {
    const learned = learn(known, event);
    if (!hasStarted || event.kind !== 'complete' || event.outcome.type !== 'ok')
      return finalPut(learned, attempts, hasStarted);
    const until = latestRevision(learned);
    const from = Math.max(1, known.compacted, until - finalRevisions);
    return {
      next(context) {
        const cursors = context.threads.map(({ home }) => [home, { from, attempts: finalAttempts }] as const);
        return finalWatches(until, new Map(cursors), new Map()).next(context);
      },
    };
  },
});

interface Cursor {
  readonly from: number;
  readonly attempts: number;
}

/** Watches at every node, and resumes each watch until it reaches the final revision. `running` is keyed by thread. */
const finalWatches = (
  until: number,
  waiting: ReadonlyMap<NodeId, Cursor>,
  running: ReadonlyMap<number, readonly [NodeId, Cursor]>,
): Generator => ({
  next({ free, threads }) {
    for (const { index, home, process } of free) {
      const cursor = waiting.get(home);
      if (cursor === undefined) continue;
      const others = new Map([...waiting].filter(([node]) => node !== home));
      const rest = finalWatches(until, others, new Map(running).set(index, [home, cursor]));
      return { kind: 'call', process, call: watchCall({ from: cursor.from, until, progress: false }), rest };
    }
    return free.length < threads.length ? { kind: 'wait', until: 'event', rest: this } : { kind: 'done' };
  },
  update(event) {
    const [node, cursor] = running.get(event.thread) ?? [];
    if (event.kind !== 'complete' || node === undefined || cursor === undefined) return this;
    let { from } = cursor;
    for (const response of event.outcome.type === 'ok' ? (event.outcome.value as readonly WatchResponse[]) : []) {
      if ('compacted' in response) from = Math.max(from, response.compacted);
      for (const { revision } of eventsIn(response)) from = Math.max(from, revision + 1);
    }
    if (from > until || cursor.attempts === 1) return this;
    return finalWatches(until, new Map(waiting).set(node, { from, attempts: cursor.attempts - 1 }), running);
  },
});
