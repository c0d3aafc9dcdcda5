/**
 * The entry point of a node process. It reads its configuration from its argument or from standard input; see
 * environments/real/node/node-config.ts.
 */
import { systems } from '../../systems/index.ts';
import type { System } from '../protocol/system.ts';
import { runNode } from '../environments/real/node/node-program.ts';

const known: ReadonlyMap<string, System> = new Map(Object.entries(systems));

await runNode(process.argv[2] ?? '', (name) => known.get(name));
