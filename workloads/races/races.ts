/**
 * A workload that checks concurrent commands without a model of them. A race is a few commands that two or three sessions
 * send at once. The store is its own model: some order of those commands, sent one at a time, must give the same replies
 * and the same data. `search.ts` generates the calls, and `verdict.ts` judges them. The rules of the workload `commands`
 * apply too.
 */
import { UnsupportedError } from '../../src/core/errors.ts';
import { minDataTimeoutMs } from '../../src/core/race.ts';
import type { CommandSupport } from '../../src/core/store-commands.ts';
import { seconds } from '../../src/core/time.ts';
import type { Generator } from '../../src/generators/generator.ts';
import type { Workload, WorkloadPlan } from '../../src/generators/workload.ts';
import { parseAvoided } from '../commands/avoided-kinds.ts';
import { createCommandWorkload, dumpRequest, noSupport } from '../commands/commands.ts';
import { playLastQuietPoint, toGenerator } from '../commands/rounds.ts';
import { deadlineOf } from '../deadline.ts';
import { RaceSearch, type SearchPlan } from './search.ts';
import { judgeRaces } from './verdict.ts';

/** The options of the workload `commands` that mean the same here. */
const sharedOptions: ReadonlySet<string> = new Set(['deadline', 'avoid', 'disposable']);

export function planSearch(support: CommandSupport, plan: WorkloadPlan): SearchPlan {
  const { races } = support;
  if (races === undefined) throw new UnsupportedError('The store cannot run races.');
  return {
    support,
    syntax: races.syntax,
    generator: (...inputs) =>
      plan.screening === undefined ? races.syntax.generator(...inputs) : races.unguardedGenerator(...inputs),
    rounds: Number(plan.values['rounds']),
    races: Number(plan.values['races']),
    settlesForMs: 1000 * Number(plan.values['settle']),
    dataTimeoutMs: Math.max(minDataTimeoutMs, Math.max(deadlineOf(plan.values), plan.statedConvergence ?? 0) / 1e6),
    avoided: parseAvoided(String(plan.values['avoid'])),
    dump: dumpRequest(plan),
    hasFaults: plan.hasFaults === true,
    nodeCount: plan.nodeCount,
    hasFailed: plan.hasFailed,
    onSuspicion: plan.onSuspicion,
  };
}

/**
 * Returns the generator that dumps all nodes, both before the cluster's final restart and at the end of the run. It accepts
 * a dump that has been stable for 1 s, because the data has already settled after the last race or fault.
 */
function playQuietPoint(support: CommandSupport, plan: WorkloadPlan): Generator {
  const dump = dumpRequest(plan);
  const settlesFor = Math.min(dump.settlesFor, seconds(1));
  return playLastQuietPoint({ support, dump: { ...dump, settlesFor }, hasFailed: plan.hasFailed });
}

function create(support: CommandSupport): Workload {
  const commands = createCommandWorkload(support);
  return {
    ...commands,
    name: 'races',
    summary:
      "Sends a few of the store's own commands at once, and checks that some serial order gives the same result.",
    options: [
      {
        name: 'rounds',
        summary: 'Number of rounds, each with some races and then four faults, if the run has any.',
        fallback: 3,
        range: [1, 100_000],
      },
      {
        name: 'races',
        summary: 'Number of races in a round.',
        fallback: support.isService ? 20 : 100,
        range: [1, 100_000],
      },
      {
        name: 'settle',
        summary: 'Seconds for which the dump must stay the same after each run of a race. Late data raises it.',
        fallback: support.isService ? 0.02 : 0,
        range: [0, 2],
        fractions: true,
      },
      ...commands.options.filter(({ name }) => sharedOptions.has(name)),
    ],
    forSystem: (system) => create((system.kind === 'store' ? system.commands : undefined) ?? support),
    hasRaces: true,
    property: {
      name: 'atomicity',
      // A store may claim any of these guarantees, and its claim decides which results of a race are allowed. The client
      // translates the claim into a `RaceModel`, which the history records with each race.
      claimedAs: [
        'data-integrity',
        'linearizable',
        'strict-serializable',
        'session-serializable',
        'serializable',
        'snapshot-isolation',
        'repeatable-read',
        'read-committed',
      ],
      check: (operations, _finalFrom, run) =>
        run === undefined
          ? { valid: 'unknown', summary: 'the faults of the run are unknown' }
          : judgeRaces(support, operations, run),
    },
    generator: (plan) => toGenerator((random) => new RaceSearch(planSearch(support, plan), random).play()),
    beforeRestart: (plan) => playQuietPoint(support, plan),
    final: (plan) => playQuietPoint(support, plan),
  };
}

export const races: Workload = create(noSupport);
