/**
 * Locks that one owner holds at a time. Each acquire has an owner of its own, who releases the lock if it got it; now and
 * then somebody else tries to release it. Where an acquire returns a fencing token, tokens must grow. Locks must not
 * expire during a run: with a lease, two owners at once can be correct.
 */
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';
import { finalAcquires, lockCalls } from './lock-calls.ts';
import { ownershipIn, remarksOn } from './lock-owners.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of locks that are in use at once.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Operations on a lock before a new lock replaces it. More make checking slower.',
    fallback: 100,
    range: [2, 1000],
  },
  {
    name: 'release-fraction',
    summary: 'Share of the operations on a held lock that release it, from 0 to 1.',
    fallback: 0.4,
    range: [0.05, 0.95],
    fractions: true,
  },
  {
    name: 'non-owner-fraction',
    summary: 'Share of the other operations that try to release a lock without holding it, from 0 to 1.',
    fallback: 0.1,
    range: [0, 0.95],
    fractions: true,
  },
];

const operations = ['acquire', 'release'];

export const lock: Workload = {
  name: 'lock',
  summary: 'Acquires and releases of locks, which must not expire during the run; only one owner may hold each.',
  options,
  functions: () => operations,
  decides: [{ model: 'linearizable', dataModel: 'owned-lock', operations }],
  remarks: (history) => remarksOn(ownershipIn(history)),
  generator: ({ values }) =>
    lockCalls({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      releaseShare: Number(values['release-fraction']),
      strangerShare: Number(values['non-owner-fraction']),
    }),
  final({ values }) {
    const keys = Number(values['keys']);
    return finalAcquires({ newest: 2 * keys, sample: keys, repeats: 10 });
  },
};
