/** Selects the environment from `--env`, or by what is available on this machine. */
import { catalogue } from '../catalogue/built-in.ts';
import type { EnvironmentName } from '../core/environment-traits.ts';
import { UsageError, UnsupportedError, invariant } from '../core/errors.ts';
import type { DockerOptions } from '../environments/docker/docker.ts';
import type { Engine } from '../environments/container-engine/engine.ts';
import type { PullPolicy } from '../environments/docker/images/pull-policy.ts';
import type { NodeLimits } from '../environments/docker/parts.ts';
import type { Environment } from '../environments/environment.ts';
import { simulation } from '../environments/simulation/simulation.ts';
import { isProgramFolder } from '../protocol/store-node.ts';
import type { System } from '../protocol/system.ts';
import { chooseConfinement } from '../run/confinement.ts';
import type { PlanRequest } from '../run/plan/expand.ts';
import { type RunningCluster, type Source, type Test, isProgramSource } from '../run/plan/plan.ts';
import { shapesPackets } from '../run/schedule/selection.ts';
import { type Observer, note } from './events.ts';
import { isWindows, noNodesOnWindows } from './installation.ts';

export interface ChosenEnvironment {
  readonly environment: Environment;
  /** Why this environment was chosen. Completes the sentence "local, because ...". */
  readonly reason: string;
}

/** An environment that has not been opened yet. Opening it may be slow and may fail. */
export interface EnvironmentChoice extends Pick<
  Environment,
  | 'name'
  | 'faults'
  | 'limitations'
  | 'protocolLimitations'
  | 'storeFaults'
  | 'storeLimitations'
  | 'listMembers'
  | 'confinedProcess'
> {
  readonly reason: string;
  readonly open: (options: Omit<DockerOptions, 'limits'> & { readonly pull: PullPolicy }) => Promise<Environment>;
}

/** The program that each node process runs. */
export const nodeProgram: URL = new URL('../cli/node-bundle.js', import.meta.url);

export const simulated = (): ChosenEnvironment => ({ environment: simulation(), reason: '--env sim was given' });

/**
 * Chooses the named environment. The default is docker if an engine responds, and local otherwise. Node programs never
 * run in containers.
 *
 * Environments with real nodes are imported only when chosen, because they take longer to load than the simulation.
 */
export async function chooseEnvironment(
  name: EnvironmentName | undefined,
  {
    nodeLimits,
    cluster,
    source,
    upgradeFrom,
  }: Pick<PlanRequest, 'nodeLimits' | 'cluster' | 'source' | 'upgradeFrom'> = {},
): Promise<EnvironmentChoice> {
  const { memory = null, cpus = null } = nodeLimits ?? {};
  const limits = { ...(memory !== null && { memory }), ...(cpus !== null && { cpus }) };
  if (cluster !== undefined || name === 'attached') return await chooseAttached(name, limits, cluster);
  if (name === 'kubernetes') return toChoice(await openKubernetes(source), '--env kubernetes was given', limits);
  if (isWindows() && (name === undefined || name === 'local' || name === 'docker'))
    throw new UsageError(`${noNodesOnWindows.summary} ${noNodesOnWindows.advice}`);
  if (isProgramSource(source) && name === undefined) return await chooseLocal('no --env was given', limits);
  if (isProgramSource(source) && name === 'docker')
    throw new UsageError('Node programs run as local processes or in simulation. Use --env local or --env sim.');
  if (name === undefined && isProgramFolder(upgradeFrom ?? true))
    return await chooseLocal('no --env was given and --upgrade-from names a folder', limits);
  if (name === undefined) return await chooseDefault(limits);
  const reason = `--env ${name} was given`;
  if (name === 'sim') return toChoice(simulation(), reason, limits);
  if (name === 'local') return await chooseLocal(reason, limits);
  const { requireEngine } = await import('../environments/container-engine/engine.ts');
  return await chooseDocker(await requireEngine(), reason, limits);
}

/** Opens the environment for these tests. Only an open environment knows which faults it supports. */
export async function openEnvironment(
  choice: EnvironmentChoice,
  tests: readonly Test[],
  { pull, observer }: { readonly pull: PullPolicy; readonly observer: Pick<Observer, 'emit'> },
  signal: AbortSignal,
): Promise<ChosenEnvironment> {
  for (const test of tests) chooseConfinement(test, choice);
  const tryPackets = tests.some(({ selections }) => selections.some(shapesPackets));
  const environment = await choice.open({ tryPackets, pull, progress: (text) => note(observer, text), signal });
  return { environment, reason: choice.reason };
}

/** Resolves to null if `work` rejects after the signal has been aborted. */
export const unlessAborted = <T>(work: Promise<T>, signal: AbortSignal): Promise<T | null> =>
  work.catch((error: unknown) => (signal.aborted ? null : Promise.reject(error)));

/** @throws UnsupportedError for a user's protocol on real nodes. The node program has only the built-in systems. */
export function rejectCustomProtocolOnRealNodes(system: System | undefined, name: EnvironmentName | undefined): void {
  if (name === 'sim' || system?.kind !== 'protocol' || Object.values<System>(catalogue.systems).includes(system))
    return;
  throw new UnsupportedError(
    `${system.name} runs only in simulation, because it is a protocol from your configuration. Use --env sim.`,
  );
}

async function chooseAttached(
  name: string | undefined,
  limits: Partial<NodeLimits>,
  cluster: RunningCluster | undefined,
): Promise<EnvironmentChoice> {
  if (cluster === undefined)
    throw new UsageError('--env attached tests a running cluster. Add its addresses: --nodes host:port,host:port.');
  if (name !== undefined && name !== 'attached')
    throw new UsageError(
      `--nodes tests a running cluster, but --env ${name} starts a new one. Remove one of the two flags.`,
    );
  const { attached, describeAddresses: namesOf } = await import('../environments/attached/attached.ts');
  const environment = await attached(cluster);
  return toChoice(environment, `--nodes was given (${namesOf(cluster)})`, limits);
}

async function openKubernetes(source: Source | undefined): Promise<Environment> {
  invariant(source?.kubernetes !== undefined, () => 'the pods have not been selected');
  const { kubernetes } = await import('../environments/kubernetes/kubernetes.ts');
  return await kubernetes(source.kubernetes, Object.values(source.services ?? {}).flat(), source.client);
}

async function chooseDefault(limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const { probeEngine } = await import('../environments/container-engine/engine.ts');
  const probe = await probeEngine();
  if (!probe.available)
    return await chooseLocal(`no --env was given and Docker is not available: ${probe.reason}`, limits);
  const { product, version, endpoint } = probe.facts;
  return await chooseDocker(probe, `no --env was given and ${product} ${version} is available at ${endpoint}`, limits);
}

async function chooseLocal(reason: string, limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const { local } = await import('../environments/local/local.ts');
  return toChoice(local(nodeProgram), reason, limits);
}

async function chooseDocker(engine: Engine, reason: string, limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const { openDocker } = await import('../environments/docker/docker.ts');
  const { dockerFaultSupport } = await import('../environments/docker/docker-limitations.ts');
  const open: EnvironmentChoice['open'] = (options) => openDocker(engine, nodeProgram, { ...options, limits });
  return { name: 'docker', ...dockerFaultSupport, reason, open };
}

function toChoice(environment: Environment, reason: string, limits: Partial<NodeLimits>): EnvironmentChoice {
  const { name, faults, limitations = new Map(), protocolLimitations = new Map() } = environment;
  if (Object.keys(limits).length > 0)
    throw new UsageError(`--node-memory and --node-cpus need --env docker. Remove them to use --env ${name}.`);
  const { storeFaults = new Set(), storeLimitations = () => new Map() } = environment;
  return {
    name,
    faults,
    limitations,
    protocolLimitations,
    storeFaults,
    storeLimitations,
    confinedProcess: environment.confinedProcess,
    reason,
    ...(environment.listMembers && { listMembers: environment.listMembers.bind(environment) }),
    open: async () => environment,
  };
}
