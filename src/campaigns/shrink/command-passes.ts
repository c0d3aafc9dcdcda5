/**
 * The shrinking passes for the workload `commands`. Each trial has to start the store, so the passes that remove the most
 * come first.
 *
 * `commandPasses` shrinks a script with exact times, which a failure needs if it depends on a power loss or a race.
 * sequence-search.ts reuses some of the passes for scripts that keep only the order of their steps.
 */
import { namesObject } from '../../core/command-syntax.ts';
import type { Json } from '../../core/json.ts';
import { type CommandSyntax, readDump, runCommand } from '../../core/store-commands.ts';
import { milliseconds } from '../../core/time.ts';
import type { CallAction } from '../../run/plan/script.ts';
import {
  type Candidate,
  cutTime,
  insertTime,
  removeCalls,
  removeFaults,
  removeNode,
  replaceActions,
} from '../trials/edits.ts';
import { type Parts, removeChunks, removeEach, tryEach } from './delta-debugging.ts';
import { type PassPlan, calls, faults, trimEnd } from './passes.ts';
import type { Search } from './search.ts';

type Calls = Pick<Parts<CallAction>, 'list'> & { readonly remove: typeof removeCalls };

const callsOf = (name: string): Calls => ({
  remove: removeCalls,
  list: (candidate) => calls.list(candidate).filter(({ f }) => f === name),
});

export const commands: Calls = callsOf(runCommand);

/**
 * The calls that dump the store's data, except the first call. Shrinking keeps the first dump, because it shows that the
 * store has started.
 */
export const laterDumps: Calls = { ...commands, list: (candidate) => callsOf(readDump).list(candidate).slice(1) };

/**
 * Wraps `remove` so that it also closes the gap that the removed actions leave: all later actions start earlier. Gaps slow
 * down every trial, because a simulated store uses CPU time even while it is idle.
 */
const withTheirTime = <Part>(
  list: Parts<Part>['list'],
  remove: (candidate: Candidate, parts: readonly Part[]) => Candidate,
) => ({
  list,
  remove(candidate: Candidate, parts: readonly Part[]): Candidate {
    const { actions } = candidate.script;
    let smaller = remove(candidate, parts);
    const kept = new Set(smaller.script.actions);
    let until: number | undefined;
    for (const [index, action] of [...actions.entries()].toReversed()) {
      const previous = actions[index - 1];
      if (kept.has(action)) until = action.at;
      else if (until !== undefined && (previous === undefined || kept.has(previous)))
        smaller = cutTime(smaller, action.at, until);
    }
    return smaller;
  },
});

const timedCommands = withTheirTime(commands.list, removeCalls);
const timedDumps = withTheirTime(laterDumps.list, removeCalls);
const timedFaults = withTheirTime(faults.list, removeFaults);

/**
 * Shrinking delays the last fault by this much, so that the store can first finish dumping its data. An edit can make the
 * dump end later, and the checker ignores a dump that overlaps a fault.
 */
const faultDelay = milliseconds(500);

function delayLastFault(candidate: Candidate): Candidate {
  const last = faults.list(candidate).at(-1);
  return last === undefined ? candidate : insertTime(candidate, last.at - 1, faultDelay);
}

/**
 * Most failures need only a dump of the store's data, one fault, and another dump. This pass therefore removes all dumps
 * except the first and the last two. It tries the result without faults, and then with only the last fault.
 */
async function keepLastRound(search: Search): Promise<void> {
  const { best } = search;
  const all = faults.list(best);
  const keepFaults = (count: number): Candidate | null => {
    const rest = timedFaults.remove(best, all.slice(0, all.length - count));
    const dumps = laterDumps.list(rest).slice(0, -2);
    const isSmaller = count < all.length || (count === all.length && dumps.length > 0);
    return isSmaller ? delayLastFault(timedDumps.remove(rest, dumps)) : null;
  };
  await search.tryInOrder([0, 1].map(keepFaults));
}

/**
 * Lists the commands that do not mention `object`, such as the Redis key that had wrong data. They are probably unrelated
 * to the failure, but may matter if the key was renamed. The list is empty if no command mentions `object`.
 */
export function listUnrelatedCommands(candidate: Candidate, object: string | undefined): readonly CallAction[] {
  const all = commands.list(candidate);
  const others = object === undefined ? [] : all.filter(({ value }) => !namesObject(value, object));
  return others.length < all.length ? others : [];
}

async function keepNamingCommands(search: Search): Promise<void> {
  const others = listUnrelatedCommands(search.best, search.result.object);
  if (others.length > 0) await search.attempt(timedCommands.remove(search.best, others));
}

/**
 * Tries to keep only the last 1, 8 or 64 commands. Many failures need one command, and at most a few earlier ones that
 * create the data that it works on.
 */
export async function keepLastCommands(search: Search, { remove }: Parts<CallAction>): Promise<void> {
  const { best } = search;
  const all = commands.list(best);
  const counts = [1, 8, 64].filter((count) => 2 * count <= all.length);
  await search.tryInOrder(counts.map((count) => remove(best, all.slice(0, -count))));
}

/**
 * Removes the last node. The first node is a worse choice, because it often has a fixed role, such as the primary. The
 * result has one client, as the workload `commands` requires.
 */
function withoutLastNode(candidate: Candidate): Candidate | null {
  const smaller = removeNode(candidate, candidate.nodes.length - 1);
  return smaller && { ...smaller, concurrency: 1 };
}

async function removeLastNodes(search: Search): Promise<void> {
  for (let left = search.best.nodes.length; left > 1; left--)
    if (!(await search.attempt(withoutLastNode(search.best)))) return;
}

export const simplifyCommands = (search: Search, syntax: CommandSyntax): Promise<void> =>
  tryEach(search, (best) =>
    commands
      .list(best)
      .flatMap((call) =>
        (syntax.simplify?.(call.value) ?? []).map(
          (value: Json) => () => replaceActions(best, (one) => [one === call ? { ...call, value } : one]),
        ),
      ),
  );

export const commandPasses = (syntax: CommandSyntax): PassPlan => ({
  coarse: [
    trimEnd,
    keepNamingCommands,
    keepLastRound,
    (search) => removeChunks(search, timedFaults, 2),
    removeLastNodes,
    (search) => keepLastCommands(search, timedCommands),
    (search) => removeChunks(search, timedCommands, 4),
    (search) => removeChunks(search, timedFaults),
    (search) => removeChunks(search, timedDumps, 4),
  ],
  fine: [
    (search) => removeChunks(search, commands),
    (search) => simplifyCommands(search, syntax),
    (search) => removeEach(search, faults, 1),
    trimEnd,
  ],
  final: [(search) => removeChunks(search, laterDumps), removeLastNodes],
});
