/** Waits for the first start of a server, and explains why a start or the store's setup has failed. */
import { StartupError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { milliseconds } from '../../../core/time.ts';
import { portsOf } from '../../../protocol/store-accessors.ts';
import { withOutput } from '../../program-error.ts';
import { SetupError, explainStartFailure, startTimeoutOf } from '../../stores/store-start.ts';
import { NodeStartError, classifyTimeout } from '../../stores/start-failure.ts';
import type { ServerLauncher } from './server-launcher.ts';
import type { ServerParts } from './server-parts.ts';

const readinessInterval = milliseconds(200);

export async function startServer(parts: ServerParts, launcher: ServerLauncher, node: NodeId): Promise<void> {
  const { system, timeline } = parts;
  const server = parts.server(node);
  const within = startTimeoutOf(system);
  const deadline = timeline.now() + within;
  // Build the command before the node starts, so that a mistake in the definition is not reported as a crash of the
  // node.
  if (parts.project === undefined) launcher.prepareFirstLaunch(node);
  parts.node(node).start();
  const isAlive = (): boolean => server.exit === null || server.isRestarted;
  let why: string | null = '';
  while (why !== null && isAlive() && timeline.now() < deadline) {
    await new Promise<void>((resume) => void timeline.after(readinessInterval, resume));
    why = await parts.control.ready(node).then(() => null, messageOf);
    if (parts.clients.mistake !== null) throw parts.clients.mistake;
    if (why !== null) parts.project?.requireNoCrashLoop();
  }
  if (why === null && isAlive()) return;
  const error = new NodeStartError(
    server.failure ?? {
      node,
      problem: classifyTimeout(within, why ?? ''),
      log: server.log.tail,
      notes: diagnose(parts, node),
    },
  );
  // If the server is running but listens on no port, the simulation itself may have made it hang. Report the plain
  // error in that case, without suggesting a cause.
  const mayHang = server.exit === null && parts.streams.listeners(server.host).length === 0;
  const address = { kind: 'tcp', host: server.host.address, port: portsOf(system, node).clients } as const;
  const message = mayHang ? error.message : explainStartFailure(error.failure, address, system, true);
  throw new StartupError(message, { cause: error });
}

/**
 * Adds details to the error of a failed setup. If a node has exited, the details describe that exit. Otherwise they
 * describe the state of the node that the setup called.
 */
export function explainFailedSetup(parts: ServerParts, error: unknown): unknown {
  if (!(error instanceof SetupError)) return error;
  const exit = [...parts.servers.values()].find((server) => server.exit !== null && !server.isRestarted)?.exit;
  const details = exit ?? describeSilence(parts, error.node, `${error.node} is still running`);
  return new StartupError(`${error.message}\n${details}`, { cause: error });
}

export function describeSilence(parts: ServerParts, node: NodeId, sentence: string): string {
  return [withOutput(sentence, parts.server(node).log.tail), ...diagnose(parts, node)].join('\n');
}

/**
 * Returns lines for an error message that say which addresses a running server listens on, and what it is waiting
 * for.
 */
function diagnose(parts: ServerParts, node: NodeId): readonly string[] {
  const { host, machine } = parts.server(node);
  return [`It listens on ${parts.streams.listeners(host).join(', ') || 'no port'}.`, ...(machine?.diagnose() ?? [])];
}
