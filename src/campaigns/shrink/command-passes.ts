/**
 * The passes for the workload `commands`. Its rules hold for any subsequence of a run, so commands, quiet points and
 * faults can all be removed independently. Each trial starts the store, so the passes that remove the most come first.
 */
import type { Json } from '../../core/json.ts';
import { type CommandSyntax, readDump, runCommand } from '../../core/store-commands.ts';
import type { CallAction } from '../../run/plan/script.ts';
import { type Candidate, removeNode, replaceActions } from '../trials/edits.ts';
import { type Parts, type PassPlan, calls, faults, removeChunks, removeEach, trimEnd, tryEach } from './passes.ts';
import type { Search } from './search.ts';

const callsOf = (name: string): Parts<CallAction> => ({
  ...calls,
  list: (candidate) => calls.list(candidate).filter(({ f }) => f === name),
});

const commands = callsOf(runCommand);

/** The first quiet point shows that the store has started, so it is never removed. */
const laterDumps: Parts<CallAction> = { ...calls, list: (candidate) => callsOf(readDump).list(candidate).slice(1) };

/** Keeps only the last commands. Many failures need one command, and at most a few that prepare its object. */
async function keepLastCommands(search: Search): Promise<void> {
  const { best } = search;
  const all = commands.list(best);
  const counts = [1, 8, 64].filter((count) => 2 * count <= all.length);
  await search.tryInOrder(counts.map((count) => commands.remove(best, all.slice(0, -count))));
}

/** Removes the last node, because the first one often has a fixed role. The single client stays. */
function withoutLastNode(candidate: Candidate): Candidate | null {
  const smaller = removeNode(candidate, candidate.nodes.length - 1);
  return smaller && { ...smaller, concurrency: 1 };
}

async function removeLastNodes(search: Search): Promise<void> {
  for (let left = search.best.nodes.length; left > 1; left--)
    if (!(await search.attempt(withoutLastNode(search.best)))) return;
}

const simplifyCommands = (search: Search, syntax: CommandSyntax): Promise<void> =>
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
    (search) => removeChunks(search, faults, 2),
    removeLastNodes,
    keepLastCommands,
    (search) => removeChunks(search, commands, 4),
    (search) => removeChunks(search, faults),
  ],
  fine: [
    (search) => removeChunks(search, commands),
    (search) => simplifyCommands(search, syntax),
    (search) => removeEach(search, faults, 1),
    trimEnd,
  ],
  final: [(search) => removeChunks(search, laterDumps), removeLastNodes],
});
