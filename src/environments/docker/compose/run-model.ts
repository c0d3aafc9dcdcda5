/**
 * Derives the Compose project of one run from the user's. It shares no name, port, network or volume with the user's
 * project. Each node joins the network namespace of its sidecar, which takes over the node's network settings.
 */
import type { ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import { volume } from '../launch.ts';
import type { RunContext, SidecarSettings } from '../node-containers.ts';
import { type ServiceModel, serviceModel } from './model.ts';
import type { RunMounts } from './mounts.ts';

/**
 * The settings that the harness carries out itself or replaces. Labels are dropped because they make the user's
 * proxies and supervisors act on a container, and `tty` because it changes the framing of the output.
 */
const replacedFields = [
  'build',
  'configs',
  'depends_on',
  'deploy',
  'develop',
  'expose',
  'label_file',
  'links',
  'mac_address',
  'network_mode',
  'networks',
  'ports',
  'profiles',
  'restart',
  'scale',
  'secrets',
  'tty',
];
/** The settings that belong to the owner of a network namespace. */
const networkFields = ['dns', 'dns_opt', 'dns_search', 'domainname', 'extra_hosts', 'hostname'];

export interface RunResources {
  readonly images: ReadonlyMap<string, string>;
  readonly mounts: RunMounts;
  /** The container ID of each sidecar, by the name of its service. */
  readonly sidecars: ReadonlyMap<string, string>;
}

export const containerName = ({ run }: RunContext, { name }: ComposeService): string => `harness-${run}-${name}`;

/** Returns the service's static address, or else an address that no other service has. */
export function serviceAddress(
  { network }: Pick<RunContext, 'network'>,
  { services, skipped }: ComposeProject,
  service: ComposeService,
): string {
  const taken = [...services, ...skipped].map(({ address }) => address);
  const free = taken.map((_, index) => network().address(index)).filter((address) => !taken.includes(address));
  return service.address ?? free[services.filter(({ address }) => address === null).indexOf(service)] ?? '';
}

export function runModel(context: RunContext, project: ComposeProject, resources: RunResources): object {
  const { images, mounts, sidecars } = resources;
  const { assertions } = context;
  const shared = assertions
    ? [{ type: 'volume', source: assertions.mount.Source, target: assertions.mount.Target }]
    : [];
  const volumes = [...mounts.volumes, ...shared.map(({ source }) => source)];
  const services = project.services.map((service) => {
    const { name, node } = service;
    const own = serviceModel(project, service);
    const sidecar = sidecars.get(name);
    const dropped = sidecar === undefined ? replacedFields : [...replacedFields, ...networkFields];
    const settings = {
      ...filterKeys(own, (field) => !dropped.includes(field)),
      image: images.get(name),
      pull_policy: 'never',
      container_name: containerName(context, service),
      labels: context.labels,
      // The harness writes the output to the run's folder.
      logging: { driver: 'none' },
      volumes: [...(mounts.byService.get(name) ?? []), ...shared],
      ...(assertions && { environment: { ...own.environment, ...assertions.variablesOf(node ?? name) } }),
      deploy: { resources: own.deploy?.resources },
    };
    if (sidecar === undefined) return [name, { ...settings, ...ownNetwork(context, project, service) }];
    const sysctls = filterKeys(own.sysctls, (key) => !key.startsWith('net.'));
    return [
      name,
      { ...settings, ...(node !== null && nodeLimits(context, own)), sysctls, network_mode: `container:${sidecar}` },
    ];
  });
  return {
    services: Object.fromEntries(services),
    networks: { run: { name: context.network().name, external: true } },
    volumes: Object.fromEntries(volumes.map((name) => [name, { name, external: true }])),
  };
}

function ownNetwork(context: RunContext, project: ComposeProject, service: ComposeService): object {
  if (service.hasNoAddress === true) return { network_mode: serviceModel(project, service).network_mode };
  return { networks: { run: { aliases: service.aliases, ipv4_address: serviceAddress(context, project, service) } } };
}

/** Applies `--node-memory` and `--node-cpus`. Compose has two settings for each limit, which must agree. */
function nodeLimits({ parts }: RunContext, { deploy }: ServiceModel): object {
  const { memory, cpus } = parts.limits;
  const cpuLimit = cpus === null ? {} : { cpus };
  const limits = { ...deploy?.resources?.limits, ...cpuLimit, ...(memory === null ? {} : { memory: String(memory) }) };
  return {
    ...cpuLimit,
    ...(memory === null ? {} : { mem_limit: memory, memswap_limit: memory }),
    deploy: { resources: { ...deploy?.resources, limits } },
  };
}

export function sidecarSettings(
  context: RunContext,
  project: ComposeProject,
  service: ComposeService,
): SidecarSettings {
  const own = serviceModel(project, service);
  return {
    address: serviceAddress(context, project, service),
    hostname: service.hostname,
    aliases: service.aliases,
    capabilities: ['NET_ADMIN'],
    hostConfig: {
      // The sidecar's program writes its clock file here.
      Mounts: [{ Type: 'tmpfs', Source: '', Target: volume }],
      ExtraHosts: service.extraHosts.map(({ name, address }) => `${name}:${address}`),
      Dns: [...(own.dns ?? [])],
      DnsOptions: [...(own.dns_opt ?? [])],
      DnsSearch: [...(own.dns_search ?? [])],
      Sysctls: filterKeys(own.sysctls, (key) => key.startsWith('net.')),
    },
  };
}

const filterKeys = <T>(
  object: { readonly [key: string]: T } | undefined,
  keep: (key: string) => boolean,
): { [key: string]: T } => Object.fromEntries(Object.entries(object ?? {}).filter(([key]) => keep(key)));
