/** Resolves the stores that a command tests, and shows the progress of discovery on the terminal. */
import { type DiscoveryOptions, resolveDefinitions } from '../campaigns/find-nodes.ts';
import type { Definitions, LoadedDefinitions } from '../catalogue/configuration.ts';
import { type Terminal, interruptible } from './terminal.ts';

/** Returns the definitions with the nodes of these systems. */
export const withNodes = (
  loaded: LoadedDefinitions,
  options: DiscoveryOptions,
  terminal: Pick<Terminal, 'note' | 'signal'>,
  systems: readonly string[] = [loaded.system ?? ''],
): Promise<Definitions> =>
  resolveDefinitions(loaded, systems, options, {
    note: terminal.note,
    interruptible: (work, interrupted) => interruptible(terminal, work, interrupted),
  });
