/** Refuses Compose projects that a run could not keep apart from the user's own containers and data. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import type { ComposeMount, ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import { type Model, type MountModel, projectModel, serviceModel } from './model.ts';

/** The settings that are refused whatever their value, each with the reason. */
const refusedFields: { readonly [field: string]: string } = {
  devices: "would give it this machine's devices",
  external_links: 'would connect it to containers outside the test',
  use_api_socket: 'would let it control your other containers',
  provider: 'would create resources that harness cannot remove',
  models: 'would create resources that harness cannot remove',
  pre_start: 'harness does not run',
  post_start: 'harness does not run',
};

/** @throws UsageError that lists every such setting. */
export function requireIsolation(project: ComposeProject): void {
  const reasons = project.services.flatMap((service) =>
    findReasons(project, service).map((reason) => `  ${service.service} ${reason}.`),
  );
  if (reasons.length === 0) return;
  const model = projectModel(project);
  const volumes = project.services
    .flatMap((service) => serviceModel(project, service).volumes ?? [])
    .filter((mount) => mount.type === 'volume' && findMountReason(model, mount) !== null)
    .map(({ source }) => `    ${source}: !override {}`);
  throw new UsageError(
    [
      'harness cannot test this Compose project in isolation:',
      ...new Set(reasons),
      'Override these settings in a second file (--compose compose.yaml,test.yaml), or list services that the store does not need in skipServices.',
      ...(volumes.length === 0
        ? []
        : ['In test.yaml, this gives the test new, empty volumes:', '  volumes:', ...new Set(volumes)]),
    ].join('\n'),
  );
}

function findReasons(project: ComposeProject, service: ComposeService): readonly string[] {
  const own = serviceModel(project, service);
  const { network_mode: mode = 'bridge', volumes = [], volumes_from: volumesFrom = [] } = own;
  const isNode = service.node !== null;
  const reasons = Object.entries(refusedFields).flatMap(([field, why]) =>
    own[field] ? [`has ${field}, which ${why}`] : [],
  );
  if (/^(?:host$|container:)/.test(mode) || (isNode && /^(?:none$|service:)/.test(mode)))
    reasons.push(`has network_mode: ${mode}, but needs an address of its own on the test's network`);
  for (const field of ['pid', 'ipc'] as const)
    if (/^(?:host$|container:)/.test(own[field] ?? ''))
      reasons.push(`has ${field}: ${own[field]}, which it would share with processes outside the test`);
  if (volumesFrom.some((source) => source.startsWith('container:')))
    reasons.push('has volumes_from a container outside the test');
  const hosts = JSON.stringify(own.extra_hosts ?? '').matchAll(/([\w.-]+)["=:]+host-gateway/g);
  const files = service.mounts.map(readSettings);
  const words = [service.entrypoint, service.command, Object.values(service.environment), files]
    .join()
    .split(/[^\w.-]+/);
  const host = [...hostAddresses(), ...Array.from(hosts, ([, name = '']) => name)].find((name) => words.includes(name));
  if (host !== undefined)
    reasons.push(`connects to this machine as ${host}, which would bypass partitions and reach your own services`);
  return [...reasons, ...volumes.flatMap((mount) => findMountReason(projectModel(project), mount) ?? [])];
}

const maxSettingsBytes = 2 ** 18;

/** Returns the text of a mounted configuration file, without its comments. */
function readSettings(mount: ComposeMount): string {
  if (mount.kind !== 'bind') return mount.kind === 'text' ? mount.text : '';
  try {
    const stats = statSync(mount.source);
    return stats.isFile() && stats.size < maxSettingsBytes
      ? readFileSync(mount.source, 'utf8').replaceAll(/#.*/g, '')
      : '';
  } catch {
    // The engine may be able to mount a file that this user cannot read.
    return '';
  }
}

/** Returns the addresses through which a container reaches the ports that this machine publishes. */
const hostAddresses = (): readonly string[] => [
  'host.docker.internal',
  ...Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .flatMap(({ address, internal }) => (internal ? [] : address)),
];

function findMountReason({ volumes = {} }: Model, { type, source = '' }: MountModel): string | null {
  if (type === 'bind') {
    if (source.endsWith('docker.sock') || existsSync(join(source, 'docker.sock')))
      return `mounts ${source}, which would let it control your other containers`;
    const stats = existsSync(source) ? statSync(source) : null;
    const isSpecial = stats !== null && (stats.isSocket() || stats.isFIFO() || stats.isBlockDevice());
    return isSpecial ? `mounts ${source}, which cannot be copied` : null;
  }
  const { external, driver = 'local', driver_opts: options } = (type === 'volume' ? volumes[source] : null) ?? {};
  if (external) return `mounts the external volume ${source}, which holds your data`;
  if (driver !== 'local' || (options !== undefined && options['type'] !== 'tmpfs'))
    return `mounts the volume ${source}, whose driver keeps its data outside the test`;
  return null;
}
