/**
 * A workload that sends a store's own commands, and needs no model of what they do: while no command is sent, the data
 * must not change, and all replicas must have the same data. `rounds.ts` generates the calls, and `rules.ts` judges
 * them.
 */
import { seconds } from '../../src/core/time.ts';
import type { Workload, WorkloadPlan } from '../../src/generators/workload.ts';
import {
  type CommandSupport,
  type DumpRequest,
  commandFunctions,
  describeCommands,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { deadlineOf } from '../deadline.ts';
import { parseAvoided } from './avoided-kinds.ts';
import { type RoundsPlan, playBurst, playLastQuietPoint, playRounds } from './rounds.ts';
import { judgeCommands } from './verdict.ts';

/**
 * Returns the default of `--set deadline`: for how many seconds the data must stay the same to count as settled. A
 * service needs the most time, because it may keep working long after it has replied. A store that reports its
 * replication position needs the least, because the position shows when the replicas have caught up.
 */
const settlingTime = ({ isService, hasPosition }: CommandSupport): number => (isService ? 45 : hasPosition ? 0.02 : 1);

export const dumpRequest = ({ values, convergesWithin = seconds(0), screening }: WorkloadPlan): DumpRequest => ({
  settlesFor: deadlineOf(values),
  within: convergesWithin,
  ...screening,
});

const planRounds = (support: CommandSupport, plan: WorkloadPlan): RoundsPlan => ({
  support,
  generator: (...inputs) =>
    plan.screening === undefined ? support.syntax.generator(...inputs) : support.unguardedGenerator(...inputs),
  rounds: Number(plan.values['rounds']),
  maxBurst: Number(plan.values['burst']),
  avoided: parseAvoided(String(plan.values['avoid'])),
  file: plan.values['file'] ? support.readFile(String(plan.values['file'])) : undefined,
  dump: dumpRequest(plan),
  hasFailed: plan.hasFailed,
  onSuspicion: plan.onSuspicion,
});

export const createCommandWorkload = (support: CommandSupport): Workload => ({
  name: 'commands',
  summary: "Sends the store's own commands, and compares the dumps of its nodes with each other and across faults.",
  options: [
    {
      name: 'rounds',
      summary: 'Number of rounds, each with a burst of commands and one fault.',
      fallback: support.isService ? 3 : 10,
      range: [1, 100_000],
    },
    { name: 'burst', summary: 'Maximum number of commands in a burst.', fallback: 300, range: [1, 100_000] },
    {
      name: 'deadline',
      summary: 'Seconds for which the dumps must stay the same. It must outlast all work in the background.',
      fallback: settlingTime(support),
      range: [0, 86_400],
      fractions: true,
    },
    { name: 'avoid', summary: 'The kinds of command that are not sent, separated by +.', fallback: '' },
    {
      name: 'file',
      summary: 'A file or a folder with your own commands, which are sent in order instead of random ones.',
      fallback: '',
    },
    {
      name: 'disposable',
      summary:
        'Do not confine the run. Its commands then destroy the data of every server that the store or its client reaches.',
      fallback: false,
    },
  ],
  forSystem: (system) => createCommandWorkload((system.kind === 'store' ? system.commands : undefined) ?? support),
  functions: () => [runCommand, readDump],
  needs: () => [describeCommands],
  accepts: ({ f, value }) => (f === readDump ? isDumpRequest(value) : commandFunctions.includes(f)),
  updates: [runCommand],
  hasRounds: true,
  mayFailOften: true,
  sharesState: true,
  decides: [],
  property: {
    name: 'data-integrity',
    check: (operations, _finalFrom, run) =>
      run === undefined
        ? { valid: 'unknown', summary: 'the faults of the run are unknown' }
        : judgeCommands(support, operations, run),
  },
  generator: (plan) => playRounds(planRounds(support, plan)),
  beforeRestart: (plan) => playBurst(planRounds(support, plan)),
  final: (plan) => playLastQuietPoint({ support, dump: dumpRequest(plan) }),
});

function isDumpRequest(value: unknown): boolean {
  const { settlesFor, within } = (value ?? {}) as Partial<Record<keyof DumpRequest, unknown>>;
  return [settlesFor, within].every((time) => typeof time === 'number' && time >= 0);
}

/**
 * Empty command hooks, with which the workload can be created before a store is chosen. The workload's `forSystem`
 * method later replaces them with the store's own hooks.
 */
export const noSupport: CommandSupport = {
  syntax: { generator: () => () => null },
  unguardedGenerator: () => () => null,
  isService: false,
  hasPosition: false,
  hasAtomicCommands: false,
  hasVerify: false,
  hasOwnScript: false,
  mayDiffer: {},
  readFile: () => ({ commands: [], skipped: [] }),
};

export const commands: Workload = createCommandWorkload(noSupport);
