/** Describes a solution of the 6.5840 labs, which `src/catalogue/lab/` has built as a node program. */
import type { OptionDefinition } from '../option-definition.ts';
import type { ProgramApi, ProgramSystem } from '../system.ts';
import { programSystem } from './program-system.ts';

export const labName = '6.5840';

/** The defaults are the values of the course's tests. */
const options: readonly OptionDefinition[] = [
  {
    name: 'snapshot-interval',
    summary: 'For Raft alone: the number of commands between snapshots, or 0 for none.',
    fallback: 10,
    range: [0, 1_000_000],
  },
  {
    name: 'maxraftstate',
    summary:
      "For the key-value service: the size of Raft's state in bytes at which to take a snapshot, or -1 for none.",
    fallback: 1000,
    range: [-1, 1_000_000_000],
  },
];

export function labSystem(executable: string, api: ProgramApi): ProgramSystem {
  const program = programSystem(labName, { path: executable, args: [] }, api);
  return {
    ...program,
    title: 'The solution',
    summary: "A solution of MIT's 6.5840 labs.",
    options: [...program.options, ...options],
    optionArgs: ({ values }) => options.map(({ name }) => `${name}=${values[name]}`),
    withApi: (other) => labSystem(executable, other),
  };
}
