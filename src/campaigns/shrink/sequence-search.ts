/**
 * Shrinks a sequential script, in which each step starts when the previous one has completed. The steps are commands,
 * dumps of the store's data, faults and pauses. Each can be removed independently, because the checks of the workload
 * `commands` hold for any subsequence of a run. All trials of one search run in the same environment.
 */
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import { type CommandSyntax, readDump } from '../../core/store-commands.ts';
import { inSeconds, instant, nanoseconds } from '../../core/time.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { type Action, type CallAction, faultsIn } from '../../run/plan/script.ts';
import { type Candidate, removeFaults, removeNode, withScript } from '../trials/edits.ts';
import { type TrialRunner, withVerdict } from '../trials/candidate.ts';
import { commands, keepLastCommands, laterDumps, listUnrelatedCommands, simplifyCommands } from './command-passes.ts';
import { removeChunks, removeEach, tryEach } from './delta-debugging.ts';
import { faults } from './passes.ts';
import { type Budget, Search, Trials, candidatePlan, withoutRepeats } from './search.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { repeat, untilRecurred } from '../trials/repeats.ts';

export interface SequenceProblem {
  /** The plan that all trials share. Each trial replaces its nodes and its script. */
  readonly plan: RunPlan;
  readonly original: Candidate;
  readonly failure: FailureId;
  /** The object, such as a Redis key, whose data differed between two dumps of the store. */
  readonly object: string | undefined;
  /** The command during which the store failed, if there is one. */
  readonly lastCommand: Json | undefined;
  readonly syntax: CommandSyntax;
  readonly minNodes: number;
  /** How many times to run the unshrunk script before concluding that its failure does not recur. */
  readonly maxAttempts: number;
  readonly runner: TrialRunner;
  readonly budget: Budget;
  readonly onChange: (smallest: ShrunkSequence) => void;
}

export interface ShrunkSequence {
  readonly candidate: Candidate;
  readonly size: RunSize;
  /** Whether the result is minimal: removing any one command, fault or node made the failure disappear. */
  readonly isComplete: boolean;
}

export const measureSequence = (candidate: Candidate, duration: number): RunSize => ({
  faults: faultsIn(candidate.script).length,
  disturbances: 0,
  operations: commands.list(candidate).length,
  unit: 'command',
  clients: 1,
  nodes: candidate.nodes.length,
  seconds: inSeconds(nanoseconds(Math.round(duration))),
});

/**
 * Lists and removes the pauses in a script. A pause is only a time gap between two actions, so `list` returns the action
 * after each gap.
 */
const pauses = {
  list: ({ script: { actions } }: Candidate) => actions.filter(({ at }, index) => at > (actions[index - 1]?.at ?? 0)),
  remove(candidate: Candidate, parts: readonly Action[]): Candidate {
    const removed = new Set(parts);
    let time = 0;
    const actions = candidate.script.actions.map((action, index, all) => {
      if (!removed.has(action)) time += action.at - (all[index - 1]?.at ?? 0);
      return { ...action, at: instant(time) };
    });
    return withScript(candidate, { actions, end: { at: instant(time) } });
  },
};

/**
 * The dumps of the store's data that shrinking may remove. This excludes the first dump. It also excludes a dump that ends
 * the script, which is needed to reveal wrong data or to give harness time to notice a crash.
 */
const innerDumps: typeof laterDumps = {
  ...laterDumps,
  list: (candidate) => laterDumps.list(candidate).filter((one) => one !== candidate.script.actions.at(-1)),
};

/**
 * Removes all dumps of the store's data except the first and the last two, and all faults before the second-to-last dump.
 * The commands stay. Most failures need only two dumps and the faults between them.
 */
function keepLastRound(candidate: Candidate): Candidate {
  const { actions } = candidate.script;
  const dumps = laterDumps.list(candidate);
  const from = actions.findLastIndex((one) => one.type === 'call' && one.f === readDump && one !== dumps.at(-1));
  const earlier = actions.slice(0, Math.max(0, from)).filter((one) => one.type === 'inject');
  return removeFaults(laterDumps.remove(candidate, dumps.slice(0, -2)), earlier);
}

const listWords = (command: Json): readonly string[] => JSON.stringify(command).match(/[a-z_]\w*/gi) ?? [];

/**
 * A word that occurs in more than this fraction of the commands is probably a keyword, such as `SELECT`, rather than the
 * name of a key or a table.
 */
const maxNameFrequency = 0.25;

/**
 * Lists the commands that probably work on other keys or tables than the command `last`, because they share no rare word
 * with it.
 */
function listUnlike(candidate: Candidate, last: Json): readonly CallAction[] {
  const all = commands.list(candidate).map((call) => ({ call, words: new Set(listWords(call.value)) }));
  const isRare = (word: string): boolean =>
    all.filter(({ words }) => words.has(word)).length <= maxNameFrequency * all.length;
  const names = new Set([...new Set(listWords(last))].filter(isRare));
  return names.size === 0 ? [] : all.filter(({ words }) => words.isDisjointFrom(names)).map(({ call }) => call);
}

/**
 * Lists the scripts from which shrinking may start, smallest first. They are made by cutting the original in three
 * steps: first its pauses, then its early faults and data dumps, and then the commands that seem unrelated to the
 * failure. The original comes last.
 */
function listStarts({ original, object, lastCommand }: SequenceProblem): readonly Candidate[] {
  const hurried = pauses.remove(original, pauses.list(original));
  const lastRound = keepLastRound(hurried);
  const unrelated =
    object === undefined && lastCommand !== undefined
      ? listUnlike(lastRound, lastCommand)
      : listUnrelatedCommands(lastRound, object);
  const naming = commands.remove(lastRound, unrelated);
  return [...new Map([naming, lastRound, hurried, original].map((one) => [JSON.stringify(one), one])).values()];
}

/**
 * Tries to remove each node. The last node comes first, because the first one often has a fixed role, such as the
 * primary. The workload `commands` must keep exactly one client.
 */
const removeNodes = (search: Search): Promise<void> =>
  tryEach(search, (best) =>
    best.nodes.map((_, index) => () => {
      const smaller = removeNode(best, best.nodes.length - 1 - index);
      return smaller && { ...smaller, concurrency: 1 };
    }),
  );

/**
 * A trial can pass by chance, which makes a command look necessary. Shrinking therefore retries the removals, with at
 * least this many trials in total. With two commands left, for example, it retries each removal three times.
 */
const minRetrials = 6;

/**
 * Removes faults, pauses, nodes, data dumps and commands for as long as the script still fails. `retry` repeats a
 * shrinking pass, in case one of its trials missed the failure by chance.
 */
async function reduce(
  search: Search,
  syntax: CommandSyntax,
  retry: (pass: () => Promise<void>) => Promise<void>,
): Promise<void> {
  // Faults, pauses and nodes make every later trial slow, so they come first.
  await removeChunks(search, faults);
  await removeChunks(search, pauses, 4);
  await removeNodes(search);
  await removeChunks(search, innerDumps, 4);
  await keepLastCommands(search, commands);
  await removeChunks(search, commands);
  for (let version = -1; version !== search.version;) {
    version = search.version;
    await simplifyCommands(search, syntax);
    await removeEach(search, commands, 1);
    await removeEach(search, faults, 1);
    await removeNodes(search);
    const { length } = commands.list(search.best);
    const passes = length > 1 ? Math.ceil(minRetrials / length) : 0;
    for (let pass = 0; pass < passes && version === search.version; pass++)
      await retry(() => removeEach(search, commands, 1));
  }
  await removeChunks(search, pauses);
  await removeChunks(search, innerDumps);
}

const describe = ({ best, result }: Search, isComplete = false): ShrunkSequence => ({
  candidate: best,
  size: measureSequence(best, result.visibleAt ?? 0),
  isComplete,
});

/**
 * Shrinks the script, and returns the smallest version that still fails. Returns null if the failure does not recur.
 * @throws UsageError if the store does not run in this environment.
 */
export async function shrinkSequence(problem: SequenceProblem): Promise<ShrunkSequence | null> {
  const { plan, failure, original, minNodes, budget } = problem;
  const first = new Trials([problem.runner], budget);
  first.limit = 1;
  const starts = listStarts(problem);
  const requests = [...starts, ...Array.from({ length: problem.maxAttempts - 1 }, () => original)].map(
    (candidate, index) => ({ plan: candidatePlan(problem, candidate), failure, candidate, index }),
  );
  const found = await first.findFirst(requests);
  if (found === null) return null;
  // If the original script failed only on a retry, the failure is flaky. One passing run then proves little, so run each
  // smaller script several times.
  const attempts = 1 + 2 * Math.max(0, found.request.index + 1 - starts.length);
  let hasUndecided = false;
  const fresh: TrialRunner = (request) =>
    repeating(
      problem.runner,
      attempts,
    )(request).catch((error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      // A `UsageError` is expected if a node was removed, because the store may need all its nodes. Otherwise we do not
      // know whether this candidate fails, so the result may not be minimal.
      hasUndecided ||= request.plan.nodes.length === search.best.nodes.length;
      return { steps: 0, work: 1, failed: null };
    });
  const [cached] = withoutRepeats([fresh]) as [TrialRunner];
  let runner = cached;
  // Outside the simulation, a trial can pass by chance. A retry must then run it again, and not use its cached result.
  const retry = async (pass: () => Promise<void>): Promise<void> => {
    runner = traitsOf(plan.environment).isDeterministic ? cached : fresh;
    await pass();
    runner = cached;
  };
  const trials = new Trials([(request) => runner(request)], budget);
  trials.limit = 1;
  trials.work = first.work;
  const allows = ({ nodes }: Candidate): boolean => nodes.length >= minNodes;
  const onChange = (changed: Search): void => problem.onChange(describe(changed));
  const settings = { plan, failure, pace: 0, isSlow: true, allows, trials, onChange };
  const search: Search = new Search(settings, found.request.candidate, found);
  onChange(search);
  await reduce(search, problem.syntax, retry);
  return describe(search, !trials.isOver && !hasUndecided);
}

/** Wraps `runner` so that it runs each trial up to `attempts` times, and stops at the first run that fails. */
const repeating =
  (runner: TrialRunner, attempts: number): TrialRunner =>
  async (request) => {
    let work = 0;
    const runOnce = async () => {
      const result = await runner(request);
      work += result.work;
      return withVerdict(result);
    };
    const { first } = await repeat(runOnce, untilRecurred(attempts));
    return { steps: 0, failed: null, ...first.recurred, work };
  };
