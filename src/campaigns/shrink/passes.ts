/**
 * The passes of the shrinker. They edit a run's calls, its faults and its disturbances (the simulation's background noise,
 * such as a lost message or a clock offset). Most passes use delta-debugging.ts.
 */
import { noKey } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { instant, milliseconds } from '../../core/time.ts';
import { keysOfCall } from '../../generators/final-reads.ts';
import { type Action, type CallAction, type InjectAction, callsIn, faultsIn } from '../../run/plan/script.ts';
import {
  type Candidate,
  compactClients,
  cutEnd,
  cutTime,
  healingTimes,
  insertTime,
  removeCalls,
  removeDisturbances,
  removeFaults,
  removeNode,
  renameInjection,
  replaceActions,
  permuteNodes,
  withScript,
} from '../trials/edits.ts';
import type { Search } from './search.ts';
import { type Parts, removeChunks, removeEach, lazily, tryEach } from './delta-debugging.ts';

export type Pass = (search: Search) => Promise<void>;

/**
 * The shrinking passes for one kind of run. The `coarse` passes run once. The `fine` passes repeat until the run stops
 * getting smaller. The `final` passes only make the result easier to read.
 */
export type PassPlan = Readonly<Record<'coarse' | 'fine' | 'final', readonly Pass[]>>;

export const faults: Parts<InjectAction> = { list: ({ script }) => faultsIn(script), remove: removeFaults };

/**
 * The calls of the main phase. The calls of a liveness phase are not removed one by one, because a few failed calls
 * would not prove a stall.
 */
export const calls: Parts<CallAction> = {
  list: ({ script }) => callsIn(script).filter(({ at }) => at <= script.end.at),
  remove: removeCalls,
};

export const disturbances: Parts<Candidate['script']['disturbances'][number]> = {
  list: ({ script }) => script.disturbances,
  remove: removeDisturbances,
};

/**
 * Removes everything after the failure. If the time of the failure is unknown, removes ever smaller parts from the end
 * of the run.
 */
export async function trimEnd(search: Search): Promise<void> {
  const { best, result } = search;
  if (result.visibleAt !== null) {
    if (result.visibleAt + 1 < best.script.end.at) await search.attempt(cutEnd(best, result.visibleAt));
    return;
  }
  const start = best.script.actions[0]?.at ?? 0;
  // Try the shortest runs first. They tend to pass, and a passing trial is cheap, whereas a failing trial has to wait
  // for a deadline.
  const lengths = [32, 16, 8, 4]
    .map((parts) => (best.script.end.at - start) / parts)
    .filter((one) => one > search.problem.pace);
  await search.tryInOrder(lazily(lengths, (length) => cutEnd(best, Math.round(start + length))));
  for (let length = (search.best.script.end.at - start) / 2; length > search.problem.pace; length /= 2)
    await search.attempt(cutEnd(search.best, Math.round(search.best.script.end.at - length)));
}

/**
 * `trimStart` tries a cut only if it removes at least one fault, or more than this fraction of the run's duration. A
 * smaller cut is not worth the trials, because a run often stops failing when its start is removed.
 */
const minSaving = 0.25;

/**
 * Removes everything before the last few faults that precede the counterexample. These candidates are short and
 * therefore cheap. Each cut is tried several times with different delays, which change the winners of elections.
 */
export async function trimStart(search: Search): Promise<void> {
  const {
    best,
    problem: { pace, readyAt, isSlow },
  } = search;
  const { elections = [], script } = best;
  const start = readyAt ?? Math.max(script.actions[0]?.at ?? 0, elections[0]?.at ?? 0);
  const cuts = listCuts(search).filter(
    (at) =>
      at > start + pace / 2 && (at - start > minSaving * script.end.at || faultsIn(script).some((one) => one.at < at)),
  );
  function* candidates(): Iterable<Candidate> {
    const attempts = isSlow ? 3 : 6;
    // Interleave cuts and attempts: cut 0; then cut 1 and a retry of cut 0; and so on. Earlier cuts leave shorter runs,
    // so the cheap candidates get several tries before the first expensive one.
    for (let diagonal = 0; diagonal < cuts.length + attempts; diagonal++)
      for (let attempt = 0; attempt < attempts; attempt++) {
        const to = cuts[diagonal - attempt];
        if (to === undefined) continue;
        const rest = skipTo(search, start, Math.round(start + (0.2 + 0.137 * attempt) * pace), to);
        yield rest;
        if (attempt === 0 && !isSlow && elections.length === 0)
          for (const order of reorderings(best.nodes.length)) yield permuteNodes(rest, order, start);
      }
  }
  await search.tryInOrder(candidates());
}

/** Returns the times at which the run might start, latest first. */
function listCuts({ best: { script }, result, problem: { pace } }: Search): readonly number[] {
  const evidence = callsIn(script).filter((_, index) => result.calls[index] === 'evidence');
  const latest = (evidence.at(-2) ?? evidence.at(-1) ?? script.end).at;
  const times = [
    ...faultsIn(script)
      .map(({ at }) => at)
      .filter((at) => at < latest),
    ...(evidence.length > 0 ? [latest] : []),
  ].filter((at, index, all) => at - (all[index - 1] ?? -Infinity) > pace / 4);
  return [1, 2, 3, 4, 6, 9, 14].flatMap((count) => times.at(-count) ?? []).map((at) => Math.round(at - pace / 4));
}

/**
 * Removes everything before the time `cut`, and shifts the rest of the run so that it starts at `from`. Faults that are
 * active at the cut are injected again at `from`. The last removed write of each key that is still used moves to
 * `start` and goes to the leader, so that it can complete before those faults.
 */
function skipTo(search: Search, start: number, from: number, cut: number): Candidate {
  const { best, result } = search;
  const { elections = [], script } = best;
  // Do not start in the middle of an election.
  const nextFault = faultsIn(script).find(({ at }) => at >= cut)?.at ?? 0;
  const to =
    elections.findLast(({ at }) => at > cut && at <= Math.min(nextFault, cut + search.problem.pace / 4))?.at ?? cut;
  const leader = elections.findLast(({ at }) => at <= to);
  const all = callsIn(script);
  const later = new Set(all.filter(({ at }) => at >= to).map(({ key }) => key));
  const writes = new Map<string, CallAction>();
  for (const [index, call] of all.entries())
    if (call.at < to && result.calls[index] !== 'inert' && later.has(call.key)) {
      const client = leader === undefined ? call.client : best.nodes.indexOf(leader.node) % best.concurrency;
      writes.set(call.key, { ...asWrite(call), client, at: instant(start), order: 0 });
    }
  const healedAt = healingTimes(script);
  const rest = script.actions.filter((one) =>
    one.type === 'call' ? one.at >= to : (healedAt.get(one.id) ?? Infinity) > to,
  );
  const kept = {
    ...withScript(best, {
      actions: [...writes.values(), ...rest.map((one) => ({ ...one, at: instant(Math.max(to, one.at)) }))],
      disturbances: script.disturbances.filter((one) => one.kind === 'clock-offset' || one.at >= to || one.at < start),
    }),
    elections: [
      ...elections.filter(({ at }) => at < start),
      ...(leader === undefined ? [] : [{ node: leader.node, at: start }]),
      ...elections.filter(({ at }) => at > to),
    ],
  };
  return cutTime(kept, Math.min(from, to), to);
}

/**
 * Returns the rotations and reflections of `count` indexes, except the identity. For three indexes, this covers all
 * permutations.
 */
function reorderings(count: number): readonly (readonly number[])[] {
  const rotations = Array.from({ length: count }, (_, by) =>
    Array.from({ length: count }, (__, at) => (at + by) % count),
  );
  return [...rotations.slice(1), ...(count > 2 ? rotations.map((order) => order.toReversed()) : [])];
}

/**
 * The periods from the start of one fault to the start of the next. Removing whole periods lets the later faults hit
 * nearly the same cluster state as before.
 */
const periods: Parts<readonly [from: number, to: number]> = {
  list: ({ script }) => faultsIn(script).map(({ at }, index, all) => [at - 1, (all[index + 1] ?? script.end).at - 1]),
  remove: (candidate, parts) => cutTime(candidate, parts[0]?.[0] ?? 0, parts.at(-1)?.[1] ?? 0),
};

/**
 * Turns a cas into a write of its new value. The write has the same effect as a successful cas, but does not depend on
 * earlier calls.
 */
const asWrite = (call: CallAction): CallAction =>
  call.f === 'cas' ? { ...call, f: 'write', value: (call.value as readonly Json[])[1] ?? null } : call;

/**
 * Tries to remove all calls that are not part of the counterexample. A stall or a crash has no counterexample, so this
 * then tries the run without any calls.
 */
export async function keepEvidence(search: Search): Promise<void> {
  const { best, result } = search;
  const others = calls.list(best).filter((_, index) => result.calls[index] !== 'evidence');
  if (others.length > 0) await search.attempt(removeCalls(best, others));
}

/**
 * Removes whole classes of calls that are unlikely to matter: those on other keys, those without an effect, and
 * large chunks of those outside the counterexample.
 */
export async function removeUnrelatedCalls(search: Search): Promise<void> {
  const select = (isRemoved: (call: CallAction, role: string | undefined) => boolean): Candidate | null => {
    const { best, result } = search;
    const removed = calls.list(best).filter((call, index) => isRemoved(call, result.calls[index]));
    return removed.length === 0 ? null : removeCalls(best, removed);
  };
  const evidence = calls.list(search.best).filter((_, index) => search.result.calls[index] === 'evidence');
  const keys = new Set(evidence.flatMap(keysOfCall));
  if (keys.size > 0) {
    await search.apply(keepEvidence);
    await search.attempt(select((call) => !keysOfCall(call).some((key) => keys.has(key))));
  } else await removeChunks(search, callsByKey, 8);
  await search.attempt(select((_, role) => role === 'inert'));
  if (keys.size === 0) return;
  const list: typeof calls.list = (best) =>
    calls.list(best).filter((_, index) => search.result.calls[index] !== 'evidence');
  await removeChunks(search, { ...calls, list }, 4);
}

const callsByKey: Parts<string> = {
  list: (candidate) => [...new Set(calls.list(candidate).map(({ key }) => key))],
  remove: (candidate, keys) =>
    removeCalls(
      candidate,
      calls.list(candidate).filter(({ key }) => keys.includes(key)),
    ),
};

const maxSimplifiedCalls = 25;

/** Tries to turn each cas into a write, and to remove single micro-operations from each transaction. */
async function simplifyCalls(search: Search): Promise<void> {
  if (calls.list(search.best).length > maxSimplifiedCalls) return;
  await tryEach(search, (best) =>
    calls.list(best).flatMap((call) => {
      const parts = call.f === 'txn' && Array.isArray(call.value) ? (call.value as readonly Json[]) : [];
      const shorter = parts.length < 2 ? [] : parts.map((_, index) => ({ ...call, value: parts.toSpliced(index, 1) }));
      const simpler = call.f === 'cas' ? [asWrite(call)] : shorter;
      return simpler.map((other) => () => replaceActions(best, (one) => [one === call ? other : one]));
    }),
  );
}

/** Tries to merge two faults that affect the same node. One of the two is kept, and is extended to cover both. */
async function mergeFaults(search: Search): Promise<void> {
  await tryEach(search, (best) => {
    const all = faultsIn(best.script);
    return all.flatMap((first, index) => {
      const second = all.slice(index + 1).find(({ nodes }) => nodes.some((node) => first.nodes.includes(node)));
      return second === undefined ? [] : [first, second].map((kept) => () => mergePair(best, first, second, kept));
    });
  });
}

function mergePair(best: Candidate, first: InjectAction, second: InjectAction, kept: InjectAction): Candidate {
  const healedAt = healingTimes(best.script);
  const one = healedAt.get(first.id) ?? Infinity;
  const other = healedAt.get(second.id) ?? Infinity;
  const lastId = one > other ? first.id : second.id;
  return replaceActions(best, (action) => {
    if (action.type === 'call' || (action.id !== first.id && action.id !== second.id)) return [action];
    if (action.type === 'heal') return action.id === lastId ? [{ ...action, id: first.id }] : [];
    return action === first ? [{ ...kept, id: first.id, at: first.at, order: first.order }] : [];
  });
}

/**
 * `removeIncidentalCauses` retries each removal in many variations, which is affordable only up to this many faults and
 * disturbances.
 */
const maxIncidentalParts = 12;

/**
 * Removes the faults and disturbances that the failure needs only indirectly. They may decide which node gets a role,
 * or make the other faults last long enough. Each removal is therefore retried with the nodes permuted, and with the
 * last fault extended.
 */
export async function removeIncidentalCauses(search: Search): Promise<void> {
  for (let isSmaller = true; isSmaller;) {
    const { best } = search;
    const allFaults = faults.list(best);
    const allDisturbances = disturbances.list(best);
    if (allFaults.length + allDisturbances.length > maxIncidentalParts) return;
    const smaller = [
      ...allFaults.map((one) => removeFaults(best, [one])),
      ...(allDisturbances.length === 0 ? [] : [removeDisturbances(best, allDisturbances)]),
    ];
    isSmaller = (await search.tryInOrder(vary(smaller, search.problem.pace))) >= 0;
  }
}

/** The time by which `removeIncidentalCauses` extends the last fault, as a multiple of the system's longest timeout. */
const longFault = 4;

function* vary(candidates: readonly Candidate[], pace: number): Iterable<Candidate> {
  for (const candidate of candidates) {
    const { actions } = candidate.script;
    const last = faultsIn(candidate.script).at(-1);
    const variations = last === undefined ? [candidate] : [candidate, insertTime(candidate, last.at, longFault * pace)];
    for (const one of variations) {
      yield one;
      for (const order of reorderings(one.nodes.length)) yield permuteNodes(one, order, actions[0]?.at ?? 0);
    }
  }
}

/** Removes single nodes from the faults that affect several. */
async function narrowFaults(search: Search): Promise<void> {
  await tryEach(search, (best) =>
    faultsIn(best.script).flatMap((action) =>
      ('nodes' in action.fault && action.nodes.length > 1 ? action.nodes : []).map((node) => () => {
        const narrower = renameInjection(action, (name) => (name === (node as string) ? null : name)) ?? action;
        return replaceActions(best, (one) => [one === action ? narrower : one]);
      }),
    ),
  );
}

async function removeNodes(search: Search): Promise<void> {
  for (let left = search.best.nodes.length; left > 1; left--) {
    const { best } = search;
    const indexes = best.nodes.map((_, index) => index).toReversed();
    if ((await search.tryInOrder(lazily(indexes, (index) => removeNode(best, index)))) < 0) return;
  }
}

/** Reassigns a client's calls to an earlier client of the same node, and then renumbers the clients. */
async function mergeClients(search: Search): Promise<void> {
  await tryEach(search, (best) => {
    const clients = [...new Set(callsIn(best.script).map(({ client }) => client))];
    return clients.flatMap((client, index) => {
      const other = clients.slice(0, index).find((one) => (one - client) % best.nodes.length === 0);
      if (other === undefined) return [];
      const move = (one: Action): Action =>
        one.type === 'call' && one.client === client ? { ...one, client: other } : one;
      return [() => replaceActions(best, (one) => [move(one)])];
    });
  });
  const compact = compactClients(search.best);
  if (compact.concurrency < search.best.concurrency) await search.attempt(compact);
}

/**
 * Delays each call that starts at the same instant as another operation completes. A checker that sees only timestamps
 * would otherwise treat the two as concurrent.
 */
async function separateCalls(search: Search): Promise<void> {
  const { best } = search;
  const tied = new Set<Action>(calls.list(best).filter(({ order = 0 }) => order > 0));
  if (tied.size === 0) return;
  const later = replaceActions(best, (one) => [
    tied.has(one) ? { ...one, at: instant(one.at + 1_000), order: 0 } : one,
  ]);
  const last = calls.list(best).at(-1)?.at ?? 0;
  await search.attempt(
    withScript(later, { end: { ...best.script.end, at: instant(Math.max(best.script.end.at, last + 1_001)) } }),
  );
}

/**
 * Renames the keys to `k1`, `k2` and so on. This shortens the final reads, which cover all keys up to the highest one.
 */
async function compactKeys(search: Search): Promise<void> {
  const { best } = search;
  const keys = [...new Set(callsIn(best.script).flatMap(keysOfCall))];
  if (!keys.every((key) => /^k\d+$/.test(key))) return;
  if (keys.every((key) => Number(key.slice(1)) <= keys.length)) return;
  const rename = (key: Json): string => `k${keys.indexOf(key as string) + 1}`;
  await search.attempt(
    replaceActions(best, (one) => {
      if (one.type !== 'call') return [one];
      if (one.key !== noKey) return [{ ...one, key: rename(one.key) }];
      return [{ ...one, value: (one.value as readonly Json[][]).map((part) => part.with(1, rename(part[1] ?? null))) }];
    }),
  );
}

/** Periods without an action are shortened only if they are longer than this. */
const minGap = milliseconds(20);

/** Lists the periods between the actions of the main phase, without the time that elections take. */
const listGaps = ({
  script,
  elections = [],
}: Candidate): readonly { readonly from: number; readonly length: number }[] =>
  [...script.actions.filter(({ at }) => at <= script.end.at), script.end].map(({ at }, index, all) => {
    const from = Math.max(all[index - 1]?.at ?? 0, elections.findLast((one) => one.at <= at)?.at ?? 0);
    return { from, length: at - from };
  });

/** Shortens the longest periods in which the script does nothing. */
async function shortenGaps(search: Search, maxGaps: number): Promise<void> {
  const shortest = Math.max(minGap, search.problem.pace / 4);
  const longest = listGaps(search.best)
    .map(({ length }, index) => ({ length, index }))
    .filter(({ length }) => length > shortest)
    .toSorted((one, other) => other.length - one.length);
  for (const { index } of longest.slice(0, maxGaps)) {
    const { best } = search;
    const { from = 0, length = 0 } = listGaps(best)[index] ?? {};
    const kept = [shortest / 4, 3 * search.problem.pace, length / 2].filter((one) => one < 0.6 * length);
    const cut = (one: number): Candidate =>
      cutTime(best, Math.round(from + one / 2), Math.round(from + length - one / 2));
    await search.tryInOrder(
      lazily(
        kept.toSorted((one, other) => one - other),
        cut,
      ),
      ({ script }) => script.end.at < best.script.end.at,
    );
  }
}

/** The number of calls that a reduced liveness phase keeps. */
const livenessCalls = 4;
/** The length of the liveness phase after the recovery time, in operation timeouts. */
const livenessTimeouts = 10;

/**
 * Tries to remove the liveness phase, or else to reduce it to a few calls by one client. Those calls come after the
 * recovery time and test a single liveness requirement. The phase's other clients and disturbances are removed, so that
 * they cannot make those calls fail.
 */
async function reduceLiveness(search: Search): Promise<void> {
  const { best } = search;
  const { ending, end } = best.script;
  if (ending.kind !== 'liveness' || search.problem.plan.stallTime !== undefined) return;
  const late = callsIn(best.script).filter(({ at }) => at > end.at);
  const main = withScript(best, {
    actions: best.script.actions.filter(({ at }) => at <= end.at),
    disturbances: best.script.disturbances.filter((one) => one.kind === 'clock-offset' || one.at <= end.at),
  });
  const from = (late.at(-1)?.at ?? 0) - livenessTimeouts * search.problem.plan.operationTimeout;
  const single = (late.length > livenessCalls ? ending.required : []).map((required) => {
    const isHome = ({ client }: CallAction): boolean => {
      const home = best.nodes[client % best.nodes.length];
      return required.node === null ? ending.healthy.some((node) => node === home) : home === required.node;
    };
    const tries = late.filter((call) => call.at >= from && call.f === required.f && isHome(call));
    const [first] = tries;
    if (first === undefined || tries.length < livenessCalls) return null;
    const picked = Array.from({ length: livenessCalls }, (_, index) => ({
      ...(tries[Math.floor((index * tries.length) / livenessCalls)] ?? first),
      client: first.client,
    }));
    return withScript(main, {
      actions: [...main.script.actions, ...picked],
      ending: { ...ending, required: [required] },
    });
  });
  await search.attempt(withScript(main, { ending: { kind: 'recover' } }), ...single);
}

/** The passes that remove large parts of a run. They are worth running even while each trial is still slow. */
export const coarsePasses: readonly Pass[] = [
  reduceLiveness,
  trimEnd,
  (search) => removeChunks(search, faults, 1),
  trimStart,
  removeUnrelatedCalls,
  compactKeys,
  (search) => removeChunks(search, disturbances, 1),
];

/** A list of at most this many faults or calls is reduced one item at a time, because chunks would save no trials. */
const fewParts = 4;

/**
 * Removes ever smaller chunks, alternating between the kinds of parts, such as faults and calls. Each successful
 * removal speeds up all later trials, so large chunks of every kind are tried before small chunks of any kind.
 */
async function removeParts(search: Search): Promise<void> {
  const removeAt = async <Part>(parts: Parts<Part>, chunks: number, maxChunks: number): Promise<void> => {
    const count = parts.list(search.best).length;
    if (count <= fewParts ? chunks === fewParts : chunks < 2 * count && chunks <= maxChunks)
      await removeEach(search, parts, Math.ceil(count / chunks));
  };
  for (let chunks = 1; chunks <= 64; chunks *= 2) {
    const { version } = search;
    await removeAt(faults, chunks, 64);
    await removeAt(periods, chunks, 8);
    await removeAt(calls, chunks, 64);
    await removeAt(disturbances, chunks, 32);
    if (search.version !== version && search.result.visibleAt !== null) await trimEnd(search);
  }
}

export const finePasses: readonly Pass[] = [
  removeUnrelatedCalls,
  removeParts,
  reduceLiveness,
  trimEnd,
  (search) => shortenGaps(search, 2),
  mergeFaults,
  removeNodes,
  simplifyCalls,
];

/** Edits that only make the result easier to read. */
export const finalPasses: readonly Pass[] = [
  narrowFaults,
  (search) => shortenGaps(search, 8),
  mergeClients,
  compactKeys,
  separateCalls,
  trimEnd,
];

/**
 * Tries to remove each fault and disturbance on its own. Returns true if the failure was shown to need all that remain.
 */
export async function removeSingleCauses(search: Search): Promise<boolean> {
  for (let version = -1; version !== search.version;) {
    version = search.version;
    await removeEach(search, faults, 1);
    await removeEach(search, disturbances, 1);
  }
  return !search.problem.trials.isOver;
}
