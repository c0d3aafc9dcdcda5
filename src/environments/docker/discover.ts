/** Starts a Compose project once, isolated like a run, and watches it until its nodes are known. */
import { setMaxListeners } from 'node:events';
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, ignoreErrors, isUsageError, messageOf } from '../../core/errors.ts';
import { inSeconds } from '../../core/time.ts';
import { type WaitStatus, waitingFor } from '../../core/waits.ts';
import { membersOf, projectOf } from '../../protocol/store-accessors.ts';
import { StoreTiming } from '../../protocol/store-timing.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { Prober, type RunningMembers } from '../discovery/prober.ts';
import { type WatchOptions, watchProject } from '../discovery/watch-project.ts';
import type { Discovery, DiscoveryRequest } from '../environment.ts';
import { bypassProxy } from '../real/proxy-bypass.ts';
import { redactFiles } from '../redact-files.ts';
import { requireTcp } from '../stores/store-channel.ts';
import { startTimeoutOf } from '../stores/store-start.ts';
import { ContainerPlatform } from './docker-cluster.ts';
import type { DockerParts } from './parts.ts';
import type { ComposeContainers } from './compose/compose-containers.ts';

/** @throws UsageError if the project does not start, or if its nodes are unclear. */
export async function discover(request: DiscoveryRequest, parts: DockerParts, signal: AbortSignal): Promise<Discovery> {
  const { system, options, open, logFolder, start, blocked } = request;
  const services = membersOf(system);
  const nodes = services.flatMap(({ node }) => node ?? []);
  const timing = new StoreTiming(start === undefined ? {} : { start });
  const platform = new ContainerPlatform(
    { system, options, nodes, timing, bug: null, seed: 0, directory: null, blocked },
    parts,
    true,
  );
  const stopped = new AbortController();
  const ended = AbortSignal.any([signal, stopped.signal]);
  setMaxListeners(0, ended);
  let status: WaitStatus = { text: 'the project to start' };
  using _ = waitingFor(() => status);
  let restoreProxy: (() => void) | undefined;
  try {
    await platform.prepare(signal);
    await Promise.all(nodes.map((node) => platform.whenStartable(node)));
    signal.throwIfAborted();
    const hosts = services.flatMap(({ aliases, node }) =>
      node === null ? aliases : [...aliases, platform.sidecarOf(node).address],
    );
    restoreProxy = bypassProxy([...hosts, '127.0.0.1', 'localhost'], process.env);
    const settings: WatchOptions = {
      isListed: open.isListed,
      startWithin: inSeconds(startTimeoutOf(system)),
      loops: (platform.project as ComposeContainers).loops,
      onStatus: (latest) => (status = latest),
      // Throw the container's own error, which quotes its log. Discovery would throw only a generic error.
      onExit: (name) => platform.project?.container({ name }).requireNoFailure(),
    };
    const watching = watchProject(new Prober(reachContainers(platform, system), request), settings, ended);
    const failure = new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error), { signal: stopped.signal });
      startAll(platform, system, ended).catch(reject);
    });
    return await Promise.race([watching, failure]);
  } catch (error) {
    const isSaved = ignoreErrors(() => saveLogs(platform.folder, logFolder)) === true;
    if (isSaved) await redactFiles(logFolder, false);
    const where = `The services' logs are in ${logFolder}.`;
    if (isSaved && isUsageError(error)) throw new UsageError(`${messageOf(error)}\n${where}`, { cause: error });
    if (isSaved) parts.progress(where);
    throw signal.aborted ? signal.reason : error;
  } finally {
    stopped.abort();
    restoreProxy?.();
    for (const step of platform.cleanupSteps)
      try {
        await step();
      } catch (error) {
        parts.progress(`Warning: the project could not be cleaned up: ${messageOf(error)}`);
      }
  }
}

/** Starts the services in the order of `depends_on`. Rejects if a condition fails. */
async function startAll(platform: ContainerPlatform, system: StoreSystem, signal: AbortSignal): Promise<void> {
  const launchers = membersOf(system).flatMap(({ name, node }) =>
    node === null ? [] : { node, launcher: platform.createLauncher(node, join(platform.folder, `service-${name}`)) },
  );
  const starts = launchers.map(({ node, launcher }) =>
    (platform.project as ComposeContainers).startInOrder(node, async () => {
      signal.throwIfAborted();
      const incarnation = launcher.launch(1);
      signal.addEventListener('abort', () => incarnation.kill());
      await incarnation.started;
    }),
  );
  await Promise.all(starts);
}

function reachContainers(platform: ContainerPlatform, system: StoreSystem): RunningMembers {
  const containers = platform.project as ComposeContainers;
  return {
    run: platform.epoch.toString(36),
    log: join(platform.folder, 'client.log'),
    stateOf: (service) => containers.container(service).state,
    restartsAlways: ({ name }) =>
      projectOf(system)?.services.some(
        (one) => one.name === name && one.restart.maxRestarts > 0 && one.restart.afterSuccess,
      ) === true,
    listProcesses: (service) => containers.container(service).listProcesses(),
    readSockets(node) {
      // A request to the sidecar may time out while the project starts. Discovery polls, so it will ask again.
      const sidecar = platform.sidecarOf(node);
      return sidecar.sockets().catch(() => (sidecar.assertConnected(), null));
    },
    addressOf: (node) => platform.sidecarOf(node).address,
    async openPort(node, inner) {
      const { host, port } = requireTcp(await platform.openPort(node, inner));
      return { host, port };
    },
    aliases: () => platform.aliases(),
    isStarting: () => containers.isStarting(),
    cutOff: platform.cutOff,
    routeClient: platform.routeClient,
  };
}

/** Replaces the folder `to` with the services' logs. If no service has started, does nothing and returns false. */
function saveLogs(from: string, to: string): boolean {
  const names = readdirSync(from).filter((name) => name.startsWith('service-'));
  if (names.length > 0) rmSync(to, { recursive: true, force: true });
  for (const name of names) cpSync(join(from, name), join(to, name), { recursive: true });
  return names.length > 0;
}
