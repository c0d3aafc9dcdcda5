/** Display names for identifiers that are stored in reports. */
import { commandFunctions, nameFunction } from '../core/store-commands.ts';
import { formatElapsed } from '../core/time-format.ts';

const modelNouns: ReadonlyMap<string, string> = new Map([
  ['sequential', 'sequential consistency'],
  ['causal', 'causal consistency'],
  ['pram', 'PRAM consistency'],
  ['regular', 'regularity'],
  ['eventual', 'eventual consistency'],
  ['causal-memory', 'causal memory'],
  ['causal-convergence', 'causal convergence'],
  ['snapshot-isolation', 'snapshot isolation'],
  ['fifo-queue', 'FIFO order'],
  ['total-queue', 'at-least-once delivery'],
  ['echo-integrity', 'echo integrity'],
  ['log-integrity', 'log integrity'],
  ['at-least-once-log', 'log integrity with duplicates allowed'],
  ['watch-integrity', 'watch integrity'],
  ['exactly-once-jobs', 'exactly-once execution'],
  ['at-least-once-jobs', 'at-least-once execution'],
  ['invariants', 'its invariants'],
  ['data-integrity', 'data integrity'],
  ['state-machine-safety', 'state machine safety'],
]);

/** Returns the name of a consistency model as a noun: `linearizability`, `sequential consistency`, `read-committed`. */
export const modelNoun = (model: string): string =>
  model.endsWith('izable')
    ? model.replaceAll('-', ' ').replace(/izable$/, 'izability')
    : (modelNouns.get(model) ?? model);

const coverageLabels: ReadonlyMap<string, string> = new Map([
  ['whole run', 'run completed'],
  ['every phase', 'phases on time'],
  ['inserts met', 'inserts conflicted'],
  ['counts grew', 'increments observed'],
  ['writes during shifts', 'writes during quorum churn'],
  ['served after healing', 'final reads served'],
  ['faults happened', 'faults injected'],
  ['faults proven', 'faults confirmed'],
  ...commandFunctions.map((f) => [`${f} ok`, `${nameFunction(f)} ok`] as const),
]);

/** Returns the label for a `CoverageItem.name`. */
export const coverageLabel = (name: string): string => coverageLabels.get(name) ?? name;

/** Describes a store's times, as in `start 12 s, failover 31 s`. */
export const describeTiming = (timing: { readonly [name: string]: number | null }): string =>
  Object.entries(timing)
    .map(([name, time]) => (time === null ? `no ${name}` : `${name} ${formatElapsed(time * 1e9)}`))
    .join(', ');
