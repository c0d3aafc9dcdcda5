/**
 * Builds the command that runs a server from its container image as an ordinary process, without the system call
 * tracing that the simulation uses. See `supervisor/native/isolation/container.c`.
 */
import type { Container, ContainerSettings } from '../../simulation/server/container/container.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import type { ProcessLaunch } from '../process-launcher.ts';
import { namespaceOf } from './bridge.ts';

/**
 * Replaces root's uid and gid by those of `nobody`. An entry point that starts as root usually switches to another
 * user, which works only under the simulation's tracing. Official images skip that switch if they do not start as root.
 */
const withoutRoot = (ids: string): string => (ids.startsWith('0 ') ? '65534 65534' : ids);

/** `supervisor` is the path of the supervisor's executable. */
export function launchContainer(
  supervisor: string,
  container: Container,
  address: string,
  settings: ContainerSettings,
): ProcessLaunch {
  const { launch, events } = container.launch(settings);
  const { path, args, variables = {} } = launch;
  const words = events.flatMap(({ kind, number, data }) => [
    String(kind),
    String(number),
    kind === eventKinds.user ? withoutRoot(String(data)) : String(data),
  ]);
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
