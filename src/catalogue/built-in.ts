/**
 * The built-in systems, workloads and nemeses. Third-party stores such as etcd are not included, because they are
 * separate programs that may not be installed.
 */
import { nemeses } from '../../nemeses/index.ts';
import { systems } from '../../systems/index.ts';
import { labWorkloads, programWorkloads, recordedWorkloads, workloads } from '../../workloads/index.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import { labName, labSystem } from '../protocol/maelstrom/lab-system.ts';
import { programSystem } from '../protocol/maelstrom/program-system.ts';
import type { ProgramSystem } from '../protocol/system.ts';

export const catalogue: Catalogue = { systems, workloads, nemeses };

/** The workloads of node programs, by their names in Maelstrom. */
export const maelstromWorkloads: typeof programWorkloads = programWorkloads;

/** The workloads that `harness check --workload` accepts. */
export const historyWorkloads: typeof programWorkloads = recordedWorkloads;

/** Returns the catalogue of a node program: the program as the only system, and Maelstrom's workloads. */
export function programCatalogue(name: string, command: ProgramSystem['command']): Catalogue {
  const entries = Object.values(programWorkloads)
    .slice(0, 1)
    .map(({ api }) => [name, programSystem(name, command, api)] as const);
  return { systems: Object.fromEntries(entries), workloads: programWorkloads, nemeses };
}

export const labCatalogue = (executable: string): Catalogue => ({
  systems: { [labName]: labSystem(executable, labWorkloads.raft.api) },
  workloads: labWorkloads,
  nemeses,
});
