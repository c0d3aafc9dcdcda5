/** Starts a Compose project once, isolated like a run, and watches it until its nodes are known. */
import { setMaxListeners } from 'node:events';
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError, ignoreErrors, isUsageError, messageOf } from '../../../../core/errors.ts';
import { inSeconds } from '../../../../core/time.ts';
import { waitingFor } from '../../../../core/waits.ts';
import type { ComposeProject } from '../../../../protocol/compose-project.ts';
import { formatEntry } from '../../../../protocol/service-entries.ts';
import type { ServiceSystem } from '../../../../protocol/system.ts';
import type { Discovery, DiscoveryRequest } from '../../../environment.ts';
import { bypassProxy } from '../../../real/proxy-bypass.ts';
import { startTimeoutOf } from '../../../stores/service-start.ts';
import { ContainerPlatform } from '../../docker-cluster.ts';
import type { DockerParts } from '../../parts.ts';
import type { ComposeContainers } from '../compose-containers.ts';
import { decide } from './decide.ts';
import { Prober } from './prober.ts';

const roundIntervalMs = 300;

/** @throws UsageError if the project does not start, or if its nodes are unclear. */
export async function discover(request: DiscoveryRequest, parts: DockerParts, signal: AbortSignal): Promise<Discovery> {
  const { options, logFolder, start } = request;
  const system = request.system as ServiceSystem;
  const { services } = system.project as ComposeProject;
  const nodes = services.flatMap(({ node }) => node ?? []);
  const platform = new ContainerPlatform({ system, options, nodes, bug: null, seed: 0, directory: null }, parts);
  const stopped = new AbortController();
  const ended = AbortSignal.any([signal, stopped.signal]);
  setMaxListeners(0, ended);
  let status: string | null = null;
  using _ = waitingFor(() => (status === null ? 'the project to start' : `the nodes to be found: ${status}`));
  let restoreProxy: (() => void) | undefined;
  try {
    await platform.prepare(signal);
    await Promise.all(nodes.map((node) => platform.whenStartable(node)));
    signal.throwIfAborted();
    const hosts = services.flatMap(({ aliases, node }) =>
      node === null ? aliases : [...aliases, platform.sidecarOf(node).address],
    );
    restoreProxy = bypassProxy([...hosts, '127.0.0.1', 'localhost'], process.env);
    const prober = new Prober(platform, system, options, start);
    const watching = watch(prober, platform, system, (text) => (status = text), ended);
    const failure = new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error), { signal: stopped.signal });
      startAll(platform, system, ended).catch(reject);
    });
    return await Promise.race([watching, failure]);
  } catch (error) {
    const isSaved = ignoreErrors(() => saveLogs(platform.folder, logFolder)) === true;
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
async function startAll(platform: ContainerPlatform, { project }: ServiceSystem, signal: AbortSignal): Promise<void> {
  const launchers = (project as ComposeProject).services.flatMap(({ name, node }) =>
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

async function watch(
  prober: Prober,
  platform: ContainerPlatform,
  system: ServiceSystem,
  onStatus: (text: string) => void,
  signal: AbortSignal,
): Promise<Discovery> {
  const startedAt = performance.now();
  const elapsed = (): number => (performance.now() - startedAt) / 1000;
  const settings = {
    isListed: system.project?.open?.isListed === true,
    startWithin: inSeconds(startTimeoutOf(system)),
  };
  /** Each state counts as a change only once, so that a service that keeps restarting cannot prolong the wait. */
  const states = new Set<string>();
  let changedAt = 0;
  await sleep(roundIntervalMs, null, { signal });
  for (;;) {
    const services = await prober.observe();
    const { size } = states;
    for (const { name, state, port, listening } of services)
      states.add([name, state, port === undefined, listening.length === 0].join());
    if (states.size > size) changedAt = elapsed();
    const decision = decide({
      ...settings,
      services,
      groups: prober.groups,
      changedAt,
      quietFor: elapsed() - changedAt,
    });
    if (decision.kind === 'found') return { services: decision.entries.map(formatEntry), reasons: decision.reasons };
    if (decision.kind === 'error') {
      // The container's own error quotes its log.
      if (decision.failed !== undefined) platform.project?.container({ name: decision.failed }).requireNoFailure();
      throw new UsageError(decision.message);
    }
    onStatus(decision.reason);
    if (decision.needsMarkers) await prober.advanceMarkers();
    await sleep(Math.min(1000, roundIntervalMs + 20 * elapsed()), null, { signal });
  }
}

/** Replaces the contents of `to`. Returns false if no service has started. */
function saveLogs(from: string, to: string): boolean {
  const names = readdirSync(from).filter((name) => name.startsWith('service-'));
  if (names.length > 0) rmSync(to, { recursive: true, force: true });
  for (const name of names) cpSync(join(from, name), join(to, name), { recursive: true });
  return names.length > 0;
}
