/** The environments, and which one a run uses without `--env`. */
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import type { DockerOptions } from '../environments/docker/docker.ts';
import type { Engine } from '../environments/docker/engine.ts';
import type { PullPolicy } from '../environments/docker/images/pull-policy.ts';
import type { NodeLimits } from '../environments/docker/parts.ts';
import type { Environment } from '../environments/environment.ts';
import type { RunningCluster } from '../harness/plan/plan.ts';
import { simulation } from '../environments/simulation/simulation.ts';
import { isWindows, noNodesOnWindows } from './platform.ts';

export interface ChosenEnvironment {
  readonly environment: Environment;
  /** Completes the sentence "local, because ...". */
  readonly reason: string;
}

/** An environment that is not open yet: opening it may take a while and may fail. */
export interface EnvironmentChoice extends Pick<
  Environment,
  'name' | 'faults' | 'limitations' | 'serviceFaults' | 'serviceLimitations'
> {
  readonly reason: string;
  readonly open: (options: Omit<DockerOptions, 'limits'> & { readonly pull: PullPolicy }) => Promise<Environment>;
}

/** The program of a node process. */
const nodeProgram = new URL('./node-bundle.js', import.meta.url);

export const environmentNames = ['docker', 'local', 'attached', 'sim'] as const;

export const simulated = (): ChosenEnvironment => ({ environment: simulation(), reason: '--env sim was given' });

/**
 * Without a name, takes docker if an engine answers, else local. `limits`: what each node may use. Environments with real
 * nodes are loaded only when chosen, because loading them takes longer than loading the simulation.
 */
export async function chooseEnvironment(
  name: string | undefined,
  limits: Partial<NodeLimits> = {},
  cluster?: RunningCluster,
): Promise<EnvironmentChoice> {
  if (cluster !== undefined || name === 'attached') return await runningAlready(name, limits, cluster);
  if (isWindows() && (name === undefined || name === 'local' || name === 'docker'))
    throw new UsageError(`${noNodesOnWindows.summary} ${noNodesOnWindows.advice}`);
  if (name === undefined) return await defaultEnvironment(limits);
  const reason = `--env ${name} was given`;
  if (name === 'sim') return ready(simulation(), reason, limits);
  if (name === 'local') return await onThisMachine(reason, limits);
  if (name === 'docker') {
    const { requireEngine } = await import('../environments/docker/engine.ts');
    return await inContainers(await requireEngine(), reason, limits);
  }
  throw unknownName('environment', name, environmentNames);
}

async function runningAlready(
  name: string | undefined,
  limits: Partial<NodeLimits>,
  cluster: RunningCluster | undefined,
): Promise<EnvironmentChoice> {
  if (cluster === undefined)
    throw new UsageError(
      '--env attached tests a cluster that runs already. Add its addresses: --nodes host:port,host:port.',
    );
  if (name !== undefined && name !== 'attached')
    throw new UsageError(
      `--nodes is for a cluster that runs already, and --env ${name} starts one. Leave one of them out.`,
    );
  const { attached, describeAddresses: namesOf } = await import('../environments/attached/attached.ts');
  const environment = await attached(cluster);
  return ready(environment, `--nodes was given (${namesOf(cluster)})`, limits);
}

async function defaultEnvironment(limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const { probeEngine } = await import('../environments/docker/engine.ts');
  const probe = await probeEngine();
  if (!probe.available)
    return await onThisMachine(`no --env was given and no Docker engine answers: ${probe.reason}`, limits);
  const { product, version, endpoint } = probe.facts;
  return await inContainers(probe, `no --env was given and ${product} ${version} answers at ${endpoint}`, limits);
}

async function onThisMachine(reason: string, limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const { local } = await import('../environments/local/local.ts');
  return ready(local(nodeProgram), reason, limits);
}

async function inContainers(engine: Engine, reason: string, limits: Partial<NodeLimits>): Promise<EnvironmentChoice> {
  const {
    dockerFaultKinds,
    dockerLimitations: dockerLacks,
    openDocker,
  } = await import('../environments/docker/docker.ts');
  const open: EnvironmentChoice['open'] = (options) => openDocker(engine, nodeProgram, { ...options, limits });
  return { name: 'docker', faults: dockerFaultKinds, limitations: dockerLacks, reason, open };
}

function ready(environment: Environment, reason: string, limits: Partial<NodeLimits>): EnvironmentChoice {
  const { name, faults, limitations = new Map() } = environment;
  if (Object.keys(limits).length > 0)
    throw new UsageError(
      `--node-memory and --node-cpus work with --env docker only. Leave them out for --env ${name}.`,
    );
  const { serviceFaults = new Set(), serviceLimitations = () => new Map() } = environment;
  return {
    name,
    faults,
    limitations,
    serviceFaults,
    serviceLimitations,
    reason,
    open: async () => environment,
  };
}
