/** The registry of workloads, keyed by the names that `--workload` accepts. */
import type { LabWorkload, ProgramWorkload, Workload } from '../src/generators/workload.ts';
import { append } from './append.ts';
import { coins } from './coins.ts';
import { commands } from './commands/commands.ts';
import { converge } from './converge.ts';
import { counter } from './counter.ts';
import { insert } from './insert.ts';
import { invariants } from './invariants.ts';
import { jobs } from './jobs.ts';
import { kvraft } from './lab/kvraft.ts';
import { raft } from './lab/raft.ts';
import { lock } from './lock.ts';
import { log } from './log/log.ts';
import { recordedLog } from './log/recorded.ts';
import { gCounter, pnCounter } from './maelstrom/counters.ts';
import { echo } from './maelstrom/echo.ts';
import { kafka } from './maelstrom/kafka/kafka.ts';
import { linKv } from './maelstrom/lin-kv.ts';
import { broadcast, gSet } from './maelstrom/sets.ts';
import { txnListAppend, txnRwRegister } from './maelstrom/transactions.ts';
import { uniqueIds } from './maelstrom/unique-ids.ts';
import { queue } from './queue.ts';
import { races } from './races/races.ts';
import { register } from './register.ts';
import { set } from './set.ts';
import { txnBank } from './txn-bank.ts';
import { watch } from './watch/watch.ts';
import { wr } from './wr.ts';

export const workloads: {
  readonly register: Workload;
  readonly converge: Workload;
  readonly insert: Workload;
  readonly 'txn-bank': Workload;
  readonly append: Workload;
  readonly wr: Workload;
  readonly set: Workload;
  readonly counter: Workload;
  readonly queue: Workload;
  readonly lock: Workload;
  readonly coins: Workload;
  readonly log: Workload;
  readonly watch: Workload;
  readonly jobs: Workload;
  readonly invariants: Workload;
  readonly commands: Workload;
  readonly races: Workload;
} = {
  register,
  converge,
  insert,
  'txn-bank': txnBank,
  append,
  wr,
  set,
  counter,
  queue,
  lock,
  coins,
  log,
  watch,
  jobs,
  invariants,
  commands,
  races,
};

/** The workloads of node programs (`--bin`). The first one is the default. */
export const programWorkloads: { readonly [name: string]: ProgramWorkload } = {
  'lin-kv': linKv,
  'txn-list-append': txnListAppend,
  'txn-rw-register': txnRwRegister,
  echo,
  'unique-ids': uniqueIds,
  broadcast,
  'g-set': gSet,
  'g-counter': gCounter,
  'pn-counter': pnCounter,
  kafka,
};

/**
 * The workloads whose histories `harness check` reads. `log` reads the logs of Jepsen's Kafka tests and other tools.
 */
export const recordedWorkloads: typeof programWorkloads = {
  ...programWorkloads,
  log: { ...kafka, name: 'log', recorded: { ...recordedLog({ isConfigurable: true }, null), subject: 'the store' } },
};

/** The workloads of `--lab`, named after the course's packages. */
export const labWorkloads: { readonly [Name in 'raft' | 'kvraft' | 'kvraft1']: LabWorkload } = {
  raft,
  kvraft,
  kvraft1: { ...linKv, name: 'kvraft1' },
};
