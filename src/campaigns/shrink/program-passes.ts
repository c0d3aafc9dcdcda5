/**
 * The first passes for a node program or a store. Their trials are slow, so these passes use heuristics instead of
 * trying everything.
 */
import { minTries } from '../../run/drive/checks/liveness.ts';
import { type Action, callsIn } from '../../run/plan/script.ts';
import { type Candidate, removeDisturbances, withScript } from '../trials/edits.ts';
import { type Parts, removeChunks, removeEach } from './delta-debugging.ts';
import {
  type Pass,
  calls,
  disturbances,
  faults,
  keepEvidence,
  trimStart,
  removeUnrelatedCalls,
  trimEnd,
} from './passes.ts';
import type { Search } from './search.ts';

/**
 * The message types that have disturbances, most frequent first. Removal starts at the end of the list, so the most
 * frequent type is removed last.
 */
const disturbedTypes: Parts<string> = {
  list: ({ script }) => {
    const types = script.disturbances.map(typeOf);
    const count = (type: string): number => types.filter((one) => one === type).length;
    return [...new Set(types)].toSorted((one, other) => count(other) - count(one));
  },
  remove: (candidate, types) =>
    removeDisturbances(
      candidate,
      candidate.script.disturbances.filter((one) => types.includes(typeOf(one))),
    ),
};

const typeOf = (one: Candidate['script']['disturbances'][number]): string => ('type' in one ? one.type : one.kind);

/**
 * Tries to remove all disturbances. If the failure needs some, tries to remove those of all rare message types at once,
 * and then those of one type at a time.
 */
async function removeDisturbedTypes(search: Search): Promise<void> {
  const { list, remove } = disturbedTypes;
  const types = list(search.best);
  if (types.length === 0 || (await search.attempt(remove(search.best, types)))) return;
  if (types.length > 3) await search.attempt(remove(search.best, types.slice(2)));
  if (types.length > 1) await removeEach(search, disturbedTypes, 1);
}

/**
 * `keepCallsNearDisturbances` is skipped above this many disturbances, because nearly every call would be close to one.
 */
const maxDisturbances = 10;

/**
 * Keeps only the calls of the counterexample, and the calls close in time to a disturbed message, since they may have
 * caused that message. Several time windows are tried. Each try is also another chance that the right nodes win the
 * later elections.
 */
async function keepCallsNearDisturbances(search: Search): Promise<void> {
  const { best, result } = search;
  const times = best.script.disturbances.flatMap((one) => ('at' in one ? [one.at] : []));
  if (times.length === 0 || times.length > maxDisturbances || !result.calls.includes('evidence')) return;
  const others = calls.list(best).filter((_, index) => result.calls[index] !== 'evidence');
  const removals = [32, 16, 8, 4, 2]
    .map((parts) => others.filter(({ at }) => times.every((time) => Math.abs(at - time) > search.problem.pace / parts)))
    .filter(({ length }, index, all) => length > 0 && length !== all[index - 1]?.length);
  await search.tryInOrder(removals.map((removed) => calls.remove(best, removed)));
}

/** Like `disturbances`, but never removes all of them at once, because that has already been tried. */
const someDisturbances: typeof disturbances = {
  ...disturbances,
  remove: (candidate, parts) =>
    parts.length === candidate.script.disturbances.length ? null : disturbances.remove(candidate, parts),
};

/**
 * Shrinks the liveness phase, the part of a run that checks whether the system serves again after the faults.
 *
 * First tries it with all nodes healthy. Then keeps the calls of only one function, such as `write`: the first, which
 * shows when the stall started, and the last few on each healthy node. The checks that cut off each leader in turn
 * (`tour`) or probe each shard (`groups`) also need successful calls, so they may keep the phase's early calls too.
 */
async function reduceLivenessPhase(search: Search): Promise<void> {
  const original = search.best.script.ending;
  if (original.kind === 'liveness' && original.faults.length > 0)
    await search.attempt(withScript(search.best, { ending: { ...original, healthy: search.best.nodes, faults: [] } }));
  const { best } = search;
  const { ending, end, actions } = best.script;
  if (ending.kind !== 'liveness') return;
  const length = (actions.at(-1)?.at ?? end.at) - end.at;
  const starts = ((ending.tour ?? ending.groups) ? [0, 1 / 32, 1 / 8] : [0]).map(
    (fraction) => end.at + fraction * length,
  );
  const choices = starts.flatMap((until) => ending.required.map((required) => ({ until, required })));
  const candidates = choices.map(({ until, required }) => {
    const tries = callsIn(best.script).filter(({ f }) => f === required.f);
    const kept = new Set<Action>(
      (ending.tour === true ? best.nodes : ending.healthy).flatMap((node) =>
        // Keep a spare call, because the last one may not have completed within the phase.
        tries.filter(({ client }) => best.nodes[client % best.nodes.length] === node).slice(-minTries - 1),
      ),
    );
    const first = tries.find(({ at }) => at > end.at);
    for (const call of tries) if (call === first || call.at <= until) kept.add(call);
    return withScript(best, {
      actions: actions.filter((one) => one.at <= end.at || kept.has(one)),
      ending: { ...ending, required: [required] },
    });
  });
  await search.tryInOrder(candidates);
}

/** The passes that remove large parts of a run of a node program or a store. Other systems use `coarsePasses`. */
export const programPasses: readonly Pass[] = [
  reduceLivenessPhase,
  trimEnd,
  trimStart,
  trimEnd,
  keepEvidence,
  removeDisturbedTypes,
  (search) => removeChunks(search, someDisturbances, 8),
  (search) => removeChunks(search, faults, 8),
  trimEnd,
  keepCallsNearDisturbances,
  removeUnrelatedCalls,
];
