/**
 * The edits with which shrinking makes a failing run smaller, such as removing faults, calls or nodes. Each returns a
 * new candidate (a script and its cluster), or null if the edit does not apply.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Json, sameJson } from '../../core/json.ts';
import { type Instant, instant, nanoseconds } from '../../core/time.ts';
import { renameFault } from '../../environments/faults.ts';
import { type RunPlan, paceIn } from '../../run/plan/plan.ts';
import type { Action, CallAction, Election, InjectAction, Script, ScriptedDisturbance } from '../../run/plan/script.ts';

/** The parts of a plan that shrinking changes. */
export interface Candidate extends Pick<RunPlan, 'nodes' | 'concurrency'> {
  readonly script: Script;
  /**
   * The elections of the recorded run, to which a trial aligns the script (see election-alignment.ts). If they are
   * absent, the script's times and nodes are used unchanged.
   */
  readonly elections?: readonly Election[] | undefined;
}

export const withScript = (candidate: Candidate, changes: Partial<Script>): Candidate => ({
  ...candidate,
  script: { ...candidate.script, ...changes },
});

export function removeFaults(candidate: Candidate, faults: readonly InjectAction[]): Candidate {
  const ids = new Set(faults.map(({ id }) => id));
  const actions = candidate.script.actions.filter((action) => action.type === 'call' || !ids.has(action.id));
  return withScript(candidate, { actions });
}

export function removeDisturbances(candidate: Candidate, removed: readonly ScriptedDisturbance[]): Candidate {
  const gone = new Set(removed);
  return withScript(candidate, { disturbances: candidate.script.disturbances.filter((one) => !gone.has(one)) });
}

/**
 * Removes calls and repairs the cas calls that depended on them. For example, if the removed call changed 1 to 2, a cas
 * that expected 2 now expects 1. Otherwise that cas would fail, and so would every later one.
 */
export function removeCalls(candidate: Candidate, calls: readonly CallAction[]): Candidate {
  const gone = new Set<Action>(calls);
  const replaced = new Map<string, Json>();
  const latest = new Map<string, Json>();
  const actions = candidate.script.actions.flatMap((action): readonly Action[] => {
    if (action.type !== 'call') return [action];
    const { f, key, value } = action;
    if (f !== 'cas' && f !== 'write') return gone.has(action) ? [] : [action];
    const [asked, written = null] = f === 'cas' ? (value as readonly Json[]) : [undefined, value];
    const expected = asked === undefined ? undefined : (replaced.get(valueName(key, asked)) ?? asked);
    if (gone.has(action)) {
      const before = expected ?? latest.get(key);
      if (before !== undefined) replaced.set(valueName(key, written), before);
      return [];
    }
    if (f === 'write') latest.set(key, written);
    return [
      expected === undefined || sameJson(expected, asked ?? null) ? action : { ...action, value: [expected, written] },
    ];
  });
  return withScript(candidate, { actions });
}

const valueName = (key: string, value: Json): string => `${key} ${JSON.stringify(value)}`;

/** Replaces actions. The result is sorted by time again. */
export function replaceActions(candidate: Candidate, replace: (action: Action) => readonly Action[]): Candidate {
  const actions = candidate.script.actions.flatMap(replace).toSorted((one, other) => one.at - other.at);
  return withScript(candidate, { actions });
}

/** Ends the main phase at `at`, and removes everything that comes later. */
export function cutEnd(candidate: Candidate, at: number): Candidate | null {
  const { actions, end, ending, disturbances } = candidate.script;
  if (at >= end.at) return null;
  if (ending.kind !== 'stop') return cutTime(candidate, at, end.at);
  return withScript(candidate, {
    actions: actions.filter((action) => action.at <= at),
    end: { at: instant(at + 1) },
    disturbances: disturbances.filter((one) => one.kind === 'clock-offset' || one.at <= at),
  });
}

/**
 * Removes a period of time, so that everything after it happens earlier. Calls within the period are removed, and so
 * are faults that start and end within it.
 */
export function cutTime(candidate: Candidate, from: number, to: number): Candidate {
  const { actions, end, disturbances } = candidate.script;
  const isCut = (at: number): boolean => at > from && at < to;
  const move = (at: number): Instant => instant(at <= from ? at : Math.max(from, at - (to - from)));
  const healedAt = healingTimes(candidate.script);
  const faults = actions.filter(
    (one): one is InjectAction => one.type === 'inject' && isCut(one.at) && (healedAt.get(one.id) ?? end.at) <= to,
  );
  const calls = actions.filter((one): one is CallAction => one.type === 'call' && isCut(one.at));
  const rest = removeCalls(removeFaults(candidate, faults), calls).script.actions;
  // Of the elections in the removed period, keep only the last. Its winner is still the leader after the period.
  const elections = candidate.elections?.filter(
    ({ at }, index, all) => !isCut(at) || (all[index + 1]?.at ?? Infinity) > to,
  );
  const kept = withScript(
    { ...candidate, elections },
    {
      actions: rest,
      disturbances: disturbances.filter((one) => one.kind === 'clock-offset' || !isCut(one.at)),
    },
  );
  return moveTimes(
    filterDraws(kept, (_, at) => !isCut(at)),
    move,
  );
}

/** Delays everything after `from` by `length`. Implemented as cutting a period of negative length. */
export const insertTime = (candidate: Candidate, from: number, length: number): Candidate =>
  cutTime(candidate, from, from - length);

/** Moves every event to the time that `move` returns. `move` must preserve the order of events. */
export function moveTimes(candidate: Candidate, move: (at: number) => Instant): Candidate {
  const { actions, end, disturbances, draws } = candidate.script;
  const elections = candidate.elections?.map(({ node, at }) => ({ node, at: move(at) }));
  return withScript(
    { ...candidate, elections },
    {
      actions: actions.map((action) => ({ ...action, at: move(action.at) })),
      end: { ...end, at: move(end.at) },
      disturbances: disturbances.map((one) => {
        if (one.kind === 'clock-offset') return one;
        if (one.kind === 'lost') return { ...one, at: move(one.at) };
        return { ...one, at: move(one.at), delay: move(one.at + one.delay) - move(one.at) };
      }),
      draws: mapDraws(draws, (name, at) => [name, move(at)]),
    },
  );
}

/** Returns when each fault is healed, by id. Faults that last until the end of the main phase are missing. */
export const healingTimes = ({ actions }: Script): ReadonlyMap<number, Instant> =>
  new Map(actions.flatMap((action) => (action.type === 'heal' ? [[action.id, action.at]] : [])));

/**
 * Moves the recorded random draws. `place` returns a draw's new stream and time, or null to remove the draw. `place`
 * must preserve the order of draws.
 */
function mapDraws(
  draws: Script['draws'],
  place: (name: string, at: number) => readonly [name: string, at: number] | null,
): Script['draws'] {
  const streams = new Map<string, number[]>();
  for (const [name, entries] of Object.entries(draws))
    for (let index = 0; index < entries.length; index += 2) {
      const placed = place(name, entries[index] as number);
      if (placed === null) continue;
      const stream = streams.get(placed[0]) ?? [];
      if (stream.push(placed[1], entries[index + 1] as number) === 2) streams.set(placed[0], stream);
    }
  return Object.fromEntries(streams);
}

/** Keeps only the draws that `keeps` selects. */
export const filterDraws = (candidate: Candidate, keeps: (name: string, at: number) => boolean): Candidate =>
  withScript(candidate, {
    draws: mapDraws(candidate.script.draws, (name, at) => (keeps(name, at) ? [name, at] : null)),
  });

/** Maps the names of nodes and of clients, such as `n1` and `c4`. Null removes a node. */
export type Renaming = <Name extends string>(name: Name) => Name | null;

/**
 * Removes a node. Later nodes are renumbered to close the gap, and the removed node's clients are reassigned to the
 * other nodes.
 */
export function removeNode(candidate: Candidate, index: number): Candidate | null {
  const { nodes } = candidate;
  if (nodes.length < 2) return null;
  return relabel(candidate, nodes.slice(0, -1), (at) => (at === index ? null : at > index ? at - 1 : at));
}

/**
 * Permutes the nodes from the time `from` onward: node `i` is replaced by node `order[i]`. Earlier random draws are
 * unchanged, so the same node wins the first election.
 */
export function permuteNodes(candidate: Candidate, order: readonly number[], from: number): Candidate {
  const permuted = relabel(candidate, candidate.nodes, (index) => order[index] ?? index);
  const { draws: early } = filterDraws(candidate, (_, at) => at <= from).script;
  const { draws: late } = filterDraws(permuted, (_, at) => at > from).script;
  const names = new Set([...Object.keys(early), ...Object.keys(late)]);
  const draws = Object.fromEntries([...names].map((name) => [name, [...(early[name] ?? []), ...(late[name] ?? [])]]));
  return withScript({ ...permuted, elections: undefined }, { draws });
}

/** Renumbers the clients without gaps. Each keeps its node. */
export const compactClients = (candidate: Candidate): Candidate =>
  relabel(candidate, candidate.nodes, (index) => index);

/** `place` maps the index of each node to its index in `nodes`, or to null to remove it. */
function relabel(candidate: Candidate, nodes: readonly NodeId[], place: (index: number) => number | null): Candidate {
  const { script, concurrency } = candidate;
  const names = new Map<string, string | null>(
    candidate.nodes.map((node, at) => [node, nodes[place(at) ?? -1] ?? null]),
  );
  const clientsPerNode = nodes.map(() => 0);
  const clients = new Map<number, number>();
  for (const action of script.actions) {
    if (action.type !== 'call' || clients.has(action.client)) continue;
    const home = place(action.client % candidate.nodes.length) ?? 0;
    const rank = clientsPerNode[home] ?? 0;
    clientsPerNode[home] = rank + 1;
    clients.set(action.client, rank * nodes.length + home);
  }
  const rename = (name: string): string | null => {
    if (!/^c\d+$/.test(name)) return names.has(name) ? (names.get(name) ?? null) : name;
    const client = clients.get(Number(name.slice(1)) % concurrency);
    return client === undefined ? null : `c${client}`;
  };
  const renamed = renameScript(script, rename as Renaming);
  const actions = renamed.actions.map((one) =>
    one.type === 'call' ? { ...one, client: clients.get(one.client) ?? 0 } : one,
  );
  const elections = candidate.elections?.flatMap(({ node, at }) =>
    renameNodes([node], rename as Renaming).map((name) => ({ node: name, at })),
  );
  return {
    nodes,
    elections,
    concurrency: nodes.length * Math.max(1, ...clientsPerNode),
    script: { ...renamed, actions },
  };
}

function renameScript(script: Script, rename: Renaming): Script {
  const removed = new Set<number>();
  const actions = script.actions.flatMap((action): readonly Action[] => {
    if (action.type === 'call') return [action];
    if (action.type === 'heal') return removed.has(action.id) ? [] : [action];
    const renamed = renameInjection(action, rename);
    if (renamed === null) removed.add(action.id);
    return renamed === null ? [] : [renamed];
  });
  const disturbances = script.disturbances.flatMap((one): readonly ScriptedDisturbance[] => {
    if (one.kind === 'clock-offset') return renameNodes([one.node], rename).map((node) => ({ ...one, node }));
    const from = rename(one.from);
    const to = rename(one.to);
    return from === null || to === null ? [] : [{ ...one, from, to }];
  });
  const draws = Object.entries(script.draws).flatMap(([name, entries]) => {
    const words = name.split(/([ >/])/).map((word) => rename(word));
    return words.includes(null) ? [] : [[words.join(''), entries] as const];
  });
  return {
    ...script,
    actions,
    ending: renameEnding(script.ending, rename),
    disturbances,
    draws: Object.fromEntries(draws),
  };
}

export function renameEnding(ending: Script['ending'], rename: Renaming): Script['ending'] {
  if (ending.kind !== 'liveness') return ending;
  return {
    ...ending,
    healthy: renameNodes(ending.healthy, rename),
    required: ending.required.flatMap(({ node, f }) =>
      (node === null ? [null] : renameNodes([node], rename)).map((renamed) => ({ node: renamed, f })),
    ),
    faults: ending.faults.flatMap((one) => {
      const fault = renameFault(one.fault, rename);
      return fault === null ? [] : [{ fault, nodes: renameNodes(one.nodes, rename) }];
    }),
  };
}

/** Returns null if the fault affects only removed nodes. */
export function renameInjection(action: InjectAction, rename: Renaming): InjectAction | null {
  const fault = renameFault(action.fault, rename);
  if (fault === null) return null;
  const targets = action.targets
    .replaceAll(/\w+/g, (word) => rename(word) ?? '')
    .replaceAll(/ +(?=[ :,])/g, '')
    .trim();
  return { ...action, fault, targets, nodes: renameNodes(action.nodes, rename) };
}

const renameNodes = (nodes: readonly string[], rename: Renaming): readonly NodeId[] =>
  nodes.flatMap((node) => rename(node as NodeId) ?? []);

/** Returns the plan that runs a candidate. The script replaces the settings of the nemesis and the phases. */
export function scriptedPlan(plan: RunPlan, { nodes, concurrency, script }: Candidate): RunPlan {
  const { stopsEarly: _stopsEarly, shrunk: _shrunk, secondRecovery: _secondRecovery, cutAt: _cutAt, ...rest } = plan;
  const pattern = { kind: 'script', script, pace: paceIn(plan) } as const;
  const { end, ending } = script;
  const timeLimit = script.isSequential === true ? plan.timeLimit : nanoseconds(end.at);
  return { ...rest, nodes, concurrency, pattern, timeLimit, liveness: ending.kind === 'liveness' };
}
