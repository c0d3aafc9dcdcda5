/** The names of a run's nodes. */
import { UsageError } from '../../core/errors.ts';
import { type NodeId, nodeId, nodeNames } from '../../core/ids.ts';
import { isClient } from '../../protocol/maelstrom/envelope.ts';
import { serviceNames } from '../../protocol/maelstrom/services.ts';
import type { System } from '../../protocol/system.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';

export const defaultNodes = (system: Pick<System, 'kind'>, count: number): readonly NodeId[] =>
  nodeNames(count, capabilitiesOf(system).firstNodeNumber);

/**
 * Validates `--node-names`. Each name is used as a folder name and as a network address, so it must not collide with
 * the address of a client or a service.
 */
export function checkNodeNames(names: readonly string[]): readonly NodeId[] {
  return names.map((name, index) => {
    const problem = names.indexOf(name) === index ? findProblem(name) : 'is given twice';
    if (problem === null) return nodeId(name);
    throw new UsageError(`The node name "${name}" ${problem}. Use names such as n1,n2,n3.`);
  });
}

function findProblem(name: string): string | null {
  if (!/^[a-z][\w.-]{0,62}$/i.test(name))
    return 'must start with a letter, and have at most 63 letters, digits, dots, dashes and underscores';
  if (isClient(name)) return 'is the name of a client';
  return serviceNames.includes(name) ? 'is the name of a service' : null;
}
