/** Matches a command's failures against the known failures that are not fixed yet, which are called open entries. */
import { printable } from 'knossos-ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { messageOf } from '../../core/errors.ts';
import { withPeriod } from '../../core/format.ts';
import { waitingFor } from '../../core/waits.ts';
import { findLimitation } from '../../environments/supervisor/limitations.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type FailureId, areAllAmong, describeSymptom, exitFindings, isSilentExit } from '../../report/failure-id.ts';
import type { Likeness } from '../../report/known-failures.ts';
import { identifyPlan } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import { readScriptFile } from '../../run/results/stored-plan.ts';
import { note } from '../events.ts';
import type { Comparison, Tested } from '../known-verdict.ts';
import { type Setup, planTest } from '../run-test.ts';
import { drawsWorkloads } from '../searches.ts';
import { type Entry, readEntries, scriptPathOf } from './entries.ts';
import { type EntryStatus, judgeEntry, replayInThread } from './replay-entry.ts';
import { appliesTo, listSettings, nameOf, toTested } from './tested.ts';

/**
 * Removes from a known failure's options those that `explore` picks at random for each seed of a store, so that the
 * known failure applies to the whole search. Options that the user has set stay. A known failure lists such random
 * options if it was saved from the `test` command that repeats one seed.
 */
function withoutDrawnOptions(tested: Tested, { system }: Test, { request, catalogue }: Setup): Tested {
  const workload = catalogue.workloads[tested.workload];
  const drawn = [
    ...system.options.filter(({ explored }) => explored !== undefined),
    ...(workload?.options.filter(({ fallback, isOptIn }) => typeof fallback === 'number' && isOptIn !== true) ?? []),
  ].map(({ name }) => name);
  const given = Object.keys(request.set ?? {}).map(nameOf);
  const kept = listSettings(tested).filter((one) => !drawn.includes(nameOf(one)) || given.includes(nameOf(one)));
  return { ...tested, options: kept.join(', ') };
}

/** A crash or a stall is the same bug under any workload. Other failures depend on the operations that show them. */
const onlyCrashesAndStalls = <Own extends Entry>(entry: Own): Own => ({
  ...entry,
  symptoms: entry.symptoms.filter(
    (one) => one.kind === 'finding' && [...exitFindings, 'liveness'].includes(one.finding),
  ),
});

/** An unfixed known failure. `refusal` says why it may not tolerate failures, such as "its script no longer fails". */
export interface CheckedEntry extends Entry {
  readonly refusal: string | undefined;
}

/**
 * Returns the known failure that has all of these symptoms. If several match, one without `tolerate` takes precedence,
 * so that the command fails.
 */
export function findLike(symptoms: readonly FailureId[], entries: readonly CheckedEntry[]): Likeness | undefined {
  const matches = entries.filter((entry) =>
    areAllAmong(
      symptoms,
      entry.symptoms.filter((one) => !isSilentExit(one)),
      entry.matchesAliases,
    ),
  );
  const entry =
    matches.find(({ tolerate }) => !tolerate) ?? matches.find(({ refusal }) => refusal === undefined) ?? matches[0];
  if (entry === undefined) return undefined;
  const refusal = entry.tolerate ? entry.refusal : undefined;
  return {
    name: entry.name,
    note: entry.note,
    isTolerated: entry.tolerate && refusal === undefined,
    ...(refusal !== undefined && { refusal }),
  };
}

function compare(symptoms: readonly FailureId[], entries: readonly CheckedEntry[]): ReturnType<Comparison['compare']> {
  const like = findLike(symptoms, entries);
  if (like !== undefined) return { like };
  const [nearest] = entries
    .map(({ name, symptoms: known, matchesAliases }) => ({
      name,
      missing: symptoms.filter((one) => !areAllAmong([one], known, matchesAliases)),
    }))
    .toSorted((one, other) => one.missing.length - other.missing.length);
  if (nearest === undefined) return {};
  if (symptoms.some(isSilentExit)) return { unlike: 'A node exited without a message, which is like no entry.' };
  const unseen = symptoms.filter(
    (one) => !entries.some((entry) => areAllAmong([one], entry.symptoms, entry.matchesAliases)),
  );
  if (unseen.length === 0)
    return {
      unlike:
        'The run has the symptoms of several entries, and no single entry has all. Keep it as an entry of its own.',
    };
  const lacks = `No open entry has ${unseen.length === 1 ? 'this symptom' : 'these symptoms'}: ${withPeriod(unseen.map(describeSymptom).join('; '))}`;
  const name = entries.length === 1 || nearest.missing.length < symptoms.length ? nearest.name : 'ENTRY';
  return { unlike: printable(`${lacks} If it is a known bug, keep the run with --name ${name}.`) };
}

/**
 * Returns why a known failure may not be tolerated, given the result of replaying its script. Returns undefined only if
 * the script still fails in the recorded way.
 */
export const explainRefusal = (status: EntryStatus): string | undefined =>
  status === 'still fails'
    ? undefined
    : status === 'inconclusive'
      ? 'the replay of its script was inconclusive'
      : `its script ${status}`;

export class OpenEntries {
  readonly #entries: readonly Entry[];
  /**
   * For each known failure that was replayed, the reason not to tolerate it, or undefined if the bug is still there. The
   * cells of a matrix share these results, so that each script is replayed only once.
   */
  readonly #refusals = new Map<string, Promise<string | undefined>>();

  /** @throws UsageError for a malformed entry. */
  constructor(folder: string | undefined) {
    this.#entries = folder === undefined ? [] : readEntries(folder).filter(({ state }) => state === 'open');
  }

  /**
   * Returns the setup with a `comparison`, which matches new failures against the known ones. Before a known failure is
   * tolerated, its script is replayed to confirm that the bug is still there.
   *
   * Pass `search` for `explore`. For a store, each of its seeds picks random options, and also a random workload unless
   * the user has chosen one. The comparison allows for that.
   */
  async addTo<Own extends Setup>(setup: Own, signal: AbortSignal, command?: 'search'): Promise<Own> {
    const test = planTest(setup, setup.request.seed);
    const { set } = identifyPlan(test);
    // Without --workload, a store's client determines the workload, and it is loaded only when the first run starts.
    const mayVary = setup.request.workload === undefined && capabilitiesOf(test.system).discoversOperations;
    const testedWith = (workload = planTest(setup, setup.request.seed).plan.workload): Tested =>
      toTested({ system: test.plan.system, workload }, set);
    const drawsOptions = command === 'search' && test.system.kind === 'store';
    const drawsWorkload = command === 'search' && drawsWorkloads(setup.request, test);
    const mayApply = (entry: Entry): boolean =>
      entry.tested.some(({ workload }) =>
        appliesTo(entry, testedWith(mayVary || drawsWorkload ? workload : test.plan.workload)),
      );
    const comparable = this.#entries.map((entry) =>
      drawsOptions ? { ...entry, tested: entry.tested.map((one) => withoutDrawnOptions(one, test, setup)) } : entry,
    );
    const entries: CheckedEntry[] = [];
    for (const entry of comparable.filter(mayApply)) {
      const key = JSON.stringify([entry.name, test.plan.system, test.plan.bug]);
      if (entry.tolerate && !this.#refusals.has(key)) this.#refusals.set(key, confirm(entry, test, setup, signal));
      entries.push({ ...entry, refusal: await this.#refusals.get(key) });
    }
    const comparison: Comparison = {
      hasOpenBug:
        entries.some(({ tolerate, script, refusal }) => tolerate && script !== undefined && refusal === undefined) ||
        undefined,
      get tested() {
        return testedWith();
      },
      compare: (symptoms, workload) =>
        compare(
          symptoms,
          entries.flatMap((one) =>
            appliesTo(one, testedWith(workload)) ? one : drawsWorkload ? onlyCrashesAndStalls(one) : [],
          ),
        ),
    };
    return { ...setup, comparison };
  }
}

/** Replays an entry's script. Returns the reason why the entry may not tolerate failures, or undefined if it may. */
async function confirm(
  entry: Entry,
  { plan, system }: Test,
  { observer }: Setup,
  signal: AbortSignal,
): Promise<string | undefined> {
  const file = scriptPathOf(entry);
  if (file === undefined) return undefined;
  const saved = readScriptFile(file).plan;
  const needsSupervisor = system.kind !== 'protocol' && traitsOf(saved.environment).isDeterministic;
  const limitation = needsSupervisor ? findLimitation(system.kind) : null;
  if (limitation !== null) {
    note(
      observer,
      `The entry ${entry.name} tolerates failures without a replay of its script, because ${limitation.cause}.`,
    );
    return undefined;
  }
  using _ = waitingFor(`the replay of ${entry.name}`, 'run');
  // Replay the script against the system as the current command defines it. Use the script's saved definition instead
  // if the command tests another system, or tests Kubernetes pods, which cannot be simulated.
  const isSame = saved.system === plan.system && plan.source?.kubernetes === undefined;
  // `disposable` allows the workload to destroy the store's data. Take it from the current command, never from the
  // saved script, because only the current user knows whether that data matters.
  const disposable = plan.workloadOptions['disposable'] === true;
  const workloadOptions = { ...saved.workloadOptions, ...('disposable' in saved.workloadOptions && { disposable }) };
  const replayed = isSame ? { ...saved, source: plan.source, bug: plan.bug, workloadOptions } : saved;
  if (!traitsOf(saved.environment).isDeterministic)
    note(observer, `Replaying the script of the entry ${entry.name} on real nodes (${saved.environment}).`);
  const refusal = await replayInThread({ plan: replayed, file }, signal).then(
    ({ row }) => explainRefusal(judgeEntry(entry, row)),
    (error: unknown) => `its script could not be replayed: ${messageOf(error)}`,
  );
  if (refusal !== undefined && !signal.aborted)
    note(observer, `The entry ${entry.name} tolerates nothing, because ${withPeriod(refusal)}`);
  return refusal;
}
