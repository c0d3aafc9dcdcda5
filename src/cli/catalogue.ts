/**
 * The built-in systems, workloads and nemeses. The existing stores are not included, because they are separate programs
 * that may not be installed.
 */
import { nemeses } from '../../nemeses/index.ts';
import { systems } from '../../systems/index.ts';
import { programWorkloads, workloads } from '../../workloads/index.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import { programSystem } from '../protocol/maelstrom/program-system.ts';
import type { ProgramSystem, System } from '../protocol/system.ts';

type NemesisName = keyof typeof nemeses;
type NamedBy<S extends Pick<System, 'bugs'>> = S['bugs'][number]['nemeses'][number];
type Unknown<Name extends string> = string extends Name
  ? never
  : Exclude<Name, NemesisName | `${NemesisName}:${string}`>;

/**
 * Makes the compiler verify that planted bugs name existing nemeses. Systems whose bugs are a plain `Bug[]` are not
 * checked.
 */
type Checked<S extends Pick<System, 'bugs'>> = [Unknown<NamedBy<S>>] extends [never]
  ? S
  : `There is no nemesis ${Unknown<NamedBy<S>>}`;

export const catalogue: Catalogue = {
  systems: systems satisfies { readonly [Name in keyof typeof systems]: Checked<(typeof systems)[Name]> },
  workloads,
  nemeses,
};

/** The workloads of node programs, by their names in Maelstrom. */
export const maelstromWorkloads: typeof programWorkloads = programWorkloads;

/** Returns the catalogue of a node program: the program as the only system, and Maelstrom's workloads. */
export function programCatalogue(name: string, command: ProgramSystem['command']): Catalogue {
  const entries = Object.values(programWorkloads)
    .slice(0, 1)
    .map(({ api }) => [name, programSystem(name, command, api)] as const);
  return { systems: Object.fromEntries(entries), workloads: programWorkloads, nemeses };
}
