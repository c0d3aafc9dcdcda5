/** Turns the launch of a simulated container into the command that runs it untraced (`supervisor/native/isolation/container.c`). */
import type { Container, ContainerSettings } from '../../simulation/server/container/container.ts';
import { buildSupervisor } from '../../supervisor/supervisor-build.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import type { ProcessLaunch } from '../process-launcher.ts';
import { namespaceOf } from './bridge.ts';

/**
 * An entry point that starts as root usually changes to another user, which only tracing can emulate. Official images
 * skip that step if they start as any other user, so root is replaced by `nobody`.
 */
const withoutRoot = (ids: string): string => (ids.startsWith('0 ') ? '65534 65534' : ids);

/** Finding the supervisor hashes its sources, so it is done only once. */
let supervisor: string | undefined;

export function launchContainer(container: Container, address: string, settings: ContainerSettings): ProcessLaunch {
  const { launch, events } = container.launch(settings);
  const { path, args, variables = {} } = launch;
  const words = events.flatMap(({ kind, number, data }) => [
    String(kind),
    String(number),
    kind === eventKinds.user ? withoutRoot(String(data)) : String(data),
  ]);
  supervisor ??= buildSupervisor();
  return {
    command: [
      supervisor,
      'contain',
      namespaceOf(address),
      container.root.folder,
      container.hostname,
      ...words,
      '--',
      path,
      ...args,
    ],
    environment: Object.fromEntries(Object.entries(variables).map(([name, value]) => [`HARNESS_IMAGE_${name}`, value])),
    directory: container.root.folder,
  };
}
