/** Runs the discovery of Compose nodes before a command plans its runs. */
import { type DiscoveryOptions, findNodes, isUndecided } from '../campaigns/find-nodes.ts';
import type { Definitions } from '../catalogue/configuration.ts';
import { type Terminal, interruptible } from './terminal.ts';

/** Returns the definitions with the nodes of these systems. */
export async function withNodes(
  loaded: Definitions,
  options: DiscoveryOptions,
  terminal: Pick<Terminal, 'note' | 'signal'>,
  systems: readonly string[] = [loaded.system ?? ''],
): Promise<Definitions> {
  let definitions = loaded;
  for (const name of systems.filter((one) => isUndecided(loaded, one))) {
    const work = (signal: AbortSignal) => findNodes(definitions, name, options, terminal.note, signal);
    definitions = await interruptible(terminal, work, 'Interrupted: stopping the project.');
  }
  return definitions;
}
