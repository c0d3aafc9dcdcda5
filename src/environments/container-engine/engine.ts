/** Finds the container engine by trying each candidate location until one responds. */
import type Docker from 'dockerode';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { exportVariable, findExportPath } from '../os/export-path.ts';
import { withRequestTimeout, clientFor } from './engine-client.ts';
import { explainFailure } from './engine-failure.ts';
import {
  type EngineFailure,
  NoEngine,
  type Variables,
  findEngineLocations,
  type EngineLocation,
} from './engine-location.ts';

/** A connection to a responsive engine, with the facts that it reported. */
export interface Engine {
  readonly docker: Docker;
  readonly facts: EngineFacts;
  readonly location: EngineLocation;
}

export interface EngineFacts {
  /** The engine's address, in the format of DOCKER_HOST. */
  readonly endpoint: string;
  /** The product behind the Docker API. */
  readonly product: 'Docker' | 'Podman';
  readonly version: string;
  readonly apiVersion: string;
  /** The name of the operating system, such as Debian GNU/Linux 12 (bookworm). */
  readonly system: string;
  /** The operating system of the containers. The harness's images require `linux`. */
  readonly os: string;
  /** The engine's CPU architecture, in the notation of `process.arch`: x64, arm64. */
  readonly architecture: string;
  readonly kernel: string;
  readonly cgroup: 1 | 2;
  readonly rootless: boolean;
  /** Whether the engine runs in a virtual machine, as with Docker Desktop. Container addresses are then unreachable. */
  readonly desktop: boolean;
  /** Whether the engine is reached over a network, and so presumably runs on another host. */
  readonly remote: boolean;
  readonly cpus: number;
  /** The engine's memory, in bytes. */
  readonly memory: number;
}

export type EngineProbe = ({ readonly available: true } & Engine) | ({ readonly available: false } & EngineFailure);

export interface EngineProbeOptions {
  readonly variables: Variables;
  /** The locations to try. Defaults to those given by Docker's environment variables and configuration. */
  readonly locations: readonly EngineLocation[];
  /** The timeout for the first response from each location, in milliseconds. */
  readonly timeout: number;
  /** Timeout for every later request, in milliseconds. */
  readonly requestTimeout: number;
}

/** The API version of Docker Engine 20.10. Older engines are end-of-life and untested. */
const minApiVersion = '1.41';
/**
 * The timeout for the version and info requests. It is long because Podman queries the package manager to answer them,
 * which takes seconds.
 */
const factsTimeoutMs = 60_000;

/** Tries each location in turn until an engine responds. Failures are returned, not thrown. */
export async function probeEngine(options: Partial<EngineProbeOptions> = {}): Promise<EngineProbe> {
  const { variables = process.env, timeout = 10_000, requestTimeout } = options;
  // An export lacks the settings that containers need, so a command must not mix it with an engine.
  if (findExportPath(variables) !== undefined)
    return {
      available: false,
      reason: `${exportVariable} is set, and an export works only in simulation on this machine`,
      advice: `To use Docker, unset ${exportVariable}.`,
    };
  const failures: EngineFailure[] = [];
  try {
    for (const location of options.locations ?? (await findEngineLocations(variables)))
      try {
        const engine = await connect(location, timeout, requestTimeout);
        const skipped = failures.length === 0 ? '' : ` (${joinReasons(failures)})`;
        return { available: true, ...engine, location: { ...location, because: location.because + skipped } };
      } catch (error) {
        failures.push(explainFailure(error, location));
      }
  } catch (error) {
    if (!(error instanceof NoEngine)) throw error;
    failures.push(error);
  }
  return { available: false, reason: joinReasons(failures), advice: failures[0]?.advice ?? '' };
}

const joinReasons = (failures: readonly EngineFailure[]): string => failures.map(({ reason }) => reason).join('; ');

async function connect(
  location: EngineLocation,
  timeout: number,
  requestTimeout: number | undefined,
): Promise<Omit<Engine, 'location'>> {
  const { endpoint } = location;
  const docker = withRequestTimeout(clientFor(location), endpoint, requestTimeout);
  // The cast is needed because dockerode accepts an abort signal here, although its types omit the option. Without a
  // signal, a hung engine would keep the process alive.
  const api = docker as unknown as AbortableApi;
  const pingSignal = AbortSignal.timeout(timeout);
  await abortable(api.ping({ abortSignal: pingSignal }), pingSignal);
  const signal = AbortSignal.timeout(factsTimeoutMs);
  const requests = [api.version({ abortSignal: signal }), api.info({ abortSignal: signal })] as const;
  const [version, info] = await abortable(Promise.all(requests), signal);
  if (isOlder(version.ApiVersion, minApiVersion)) throw tooOld(endpoint, version);
  return { docker, facts: toFacts(endpoint, version, info) };
}

/** Like `probeEngine`, but throws a UsageError with the reason and advice if no engine responds. */
export async function requireEngine(options: Partial<EngineProbeOptions> = {}): Promise<Engine> {
  const probe = await probeEngine(options);
  if (probe.available) return probe;
  throw new UsageError(`No Docker engine: ${probe.reason}. ${probe.advice}`);
}

interface AbortableApi {
  ping(options: { readonly abortSignal: AbortSignal }): Promise<unknown>;
  version(options: { readonly abortSignal: AbortSignal }): Promise<EngineVersion>;
  info(options: { readonly abortSignal: AbortSignal }): Promise<EngineInfo>;
}

interface EngineVersion {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly Components?: readonly { readonly Name: string }[] | null;
}

interface EngineInfo {
  readonly Name?: string;
  readonly OperatingSystem: string;
  readonly OSType: string;
  readonly Architecture: string;
  readonly KernelVersion: string;
  readonly CgroupVersion?: string;
  readonly SecurityOptions?: readonly string[];
  readonly NCPU: number;
  readonly MemTotal: number;
}

function toFacts(endpoint: string, { Version, ApiVersion, Components }: EngineVersion, info: EngineInfo): EngineFacts {
  return {
    endpoint,
    product: (Components ?? []).some(({ Name }) => Name.startsWith('Podman')) ? 'Podman' : 'Docker',
    version: Version,
    apiVersion: ApiVersion,
    system: info.OperatingSystem,
    os: info.OSType,
    architecture: toNodeArchitecture(info.Architecture),
    kernel: info.KernelVersion,
    cgroup: info.CgroupVersion === '2' ? 2 : 1,
    rootless: (info.SecurityOptions ?? []).some((option) => option.includes('name=rootless')),
    // Colima's machine runs plain Ubuntu, so only its host name identifies it.
    desktop:
      /docker desktop|orbstack|rancher desktop/i.test(info.OperatingSystem) || /^colima(?:-|$)/.test(info.Name ?? ''),
    remote: !endpoint.startsWith('unix://') && !endpoint.startsWith('npipe://'),
    cpus: info.NCPU,
    memory: info.MemTotal,
  };
}

/**
 * Explains why the engine cannot limit a container's `resource`. Returns null unless support is known to be missing.
 */
export async function whyNoLimit({ docker, facts }: Engine, resource: 'memory' | 'CPU'): Promise<string | null> {
  if (facts.product !== 'Docker') return null;
  const info = (await docker.info()) as { readonly MemoryLimit?: boolean; readonly CpuCfsQuota?: boolean };
  return (resource === 'memory' ? info.MemoryLimit : info.CpuCfsQuota) === false
    ? `The engine cannot limit the ${resource} of containers, because its cgroup lacks that controller.`
    : null;
}

/** Returns advice, in whole sentences, on how to enable the engine to pause containers. */
export function pauseAdvice({ rootless, cgroup }: EngineFacts): string {
  if (!rootless)
    return "Pausing needs the cgroup freezer. Check that it exists in /sys/fs/cgroup on the engine's host.";
  return cgroup === 1
    ? 'A rootless engine needs cgroup v2 to pause containers. Boot with systemd.unified_cgroup_hierarchy=1, or use --env local.'
    : 'A rootless engine needs a cgroup delegated by systemd to pause containers. Install dbus-user-session, log in again and start the engine with systemctl --user, or use --env local.';
}

/** Converts an architecture from the notation of uname, which Docker uses, to that of `process.arch`. */
export function toNodeArchitecture(machine: string): string {
  const known: { readonly [machine: string]: string } = { x86_64: 'x64', amd64: 'x64', aarch64: 'arm64' };
  return known[machine] ?? machine;
}

/** Waits for the promise, but rejects as soon as the signal aborts. An unreachable engine could block for minutes. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}

function isOlder(version: string, than: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [minMajor = 0, minMinor = 0] = than.split('.').map(Number);
  return major < minMajor || (major === minMajor && minor < minMinor);
}

const tooOld = (endpoint: string, { Version, ApiVersion }: EngineVersion): NoEngine =>
  new NoEngine(
    `the engine at ${endpoint} is too old: version ${Version} has API ${ApiVersion}, but harness needs ${minApiVersion}`,
    'Install Docker Engine 20.10 or newer.',
  );

const maxPings = 30;

/**
 * Pings the engine every `pause` milliseconds until it responds. This keeps an engine restart from also failing the
 * following runs. Rejects with a MachineError if the engine does not come back.
 */
export async function awaitEngine(
  { docker, location }: { readonly docker: Pick<Engine['docker'], 'ping'>; readonly location: Engine['location'] },
  signal: AbortSignal,
  pause: number = 1_000,
): Promise<void> {
  for (let left = maxPings - 1; ; left--)
    try {
      await docker.ping();
      return;
    } catch (error) {
      const { reason, advice } = explainFailure(error, location);
      if (left === 0 || signal.aborted)
        throw new MachineError(`The engine has stopped: ${reason}. ${advice}`, { cause: error });
      await sleep(pause, undefined, { signal });
    }
}
