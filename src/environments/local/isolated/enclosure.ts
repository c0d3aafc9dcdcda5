/**
 * An enclosure is a set of namespaces for untraced processes, which the supervisor creates without root
 * (`supervisor/native/isolation/enclosure.c`). Its processes reach no other host, use none of the machine's ports, and
 * write only to memory. They all end with its first command.
 */
import { buildSupervisor } from '../../supervisor/supervisor-build.ts';

/**
 * Returns the program and the arguments that run a command in a new enclosure. If the machine cannot create one, that
 * program prints the reason and exits with 125.
 * With `hasContainers`, the command may run servers in their images.
 * @throws SupervisorUnavailable
 */
export const enclose = (
  command: readonly string[],
  hasContainers = false,
): readonly [program: string, args: readonly string[]] => [
  buildSupervisor(),
  [hasContainers ? 'isolate-containers' : 'isolate', ...command],
];
