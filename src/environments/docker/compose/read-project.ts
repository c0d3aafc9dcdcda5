/** Has Compose interpret a project's files, and lists the containers that they describe. This needs no engine. */
import { existsSync, statSync } from 'node:fs';
import { posix, relative } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import type { ComposeMount, ComposeProject, ComposeService, RestartPolicy } from '../../../protocol/compose-project.ts';
import { findHandover } from '../../control-handover.ts';
import { parseRange } from '../../real/subnet.ts';
import { type FileModel, type FileReference, type Model, type ServiceModel, findBuilder } from './model.ts';
import { runCompose } from './program.ts';

const maxContainers = 99;

/**
 * `files` are absolute paths. No service of the result is a node yet.
 * @throws UsageError if Compose is missing or rejects the files.
 */
export async function readProject(files: readonly string[]): Promise<ComposeProject> {
  const handed = findHandover()?.projects.find((project) => project.files.join() === files.join());
  if (handed !== undefined) return handed;
  requireComposeFiles(files);
  const title = files.map((file) => relative('.', file)).join(' and ');
  const json = await runCompose({
    words: [...files.flatMap((file) => ['--file', file]), 'config', '--format', 'json'],
    failure: `Compose cannot read ${title}`,
  });
  // Compose doubles each dollar sign, so that its output is a Compose file again.
  const model = JSON.parse(json.replaceAll('$$', '$')) as Model;
  const count = Object.values(model.services ?? {}).reduce((sum, service) => sum + countReplicas(service), 0);
  if (count === 0) throw new UsageError(`${title} has no services. If they have profiles, set COMPOSE_PROFILES.`);
  if (count > maxContainers) throw new UsageError(`${title} has ${count} containers; the limit is ${maxContainers}.`);
  const services = Object.keys(model.services)
    .toSorted(new Intl.Collator('en', { numeric: true }).compare)
    .flatMap((service) => replicaNames(model, service).map((name, index) => describe(model, service, name, index + 1)));
  return { files, services, skipped: [], subnet: findSubnet(model, services), model };
}

export function requireComposeFiles(files: readonly string[]): void {
  const missing = files.find((file) => !existsSync(file) || statSync(file).isDirectory());
  if (missing !== undefined) throw new UsageError(`There is no Compose file at ${missing}.`);
}

const countReplicas = ({ deploy, scale }: ServiceModel): number => deploy?.replicas ?? scale ?? 1;

function replicaNames({ services }: Model, service: string): readonly string[] {
  const length = services[service] === undefined ? 0 : countReplicas(services[service]);
  return length === 1 ? [service] : Array.from({ length }, (_, index) => `${service}-${index + 1}`);
}

function describe(model: Model, service: string, name: string, replica: number): ComposeService {
  const own = model.services[service] as ServiceModel;
  const build = findBuilder(model, own)?.build;
  const ports = (own.ports ?? []).filter(({ protocol = 'tcp' }) => protocol === 'tcp');
  const exposed = (own.expose ?? []).filter((port) => !port.endsWith('/udp')).map((port) => Number.parseInt(port, 10));
  const engineMounts = (own.volumes ?? [])
    .filter(({ type }) => !['bind', 'volume', 'tmpfs'].includes(type))
    .map(({ type, target }) => ({ type, target }));
  return {
    name,
    service,
    node: null,
    software:
      build === undefined
        ? (own.image ?? '').replace(/(?::[^/]*)?(?:@.*)?$/, '')
        : JSON.stringify([build['context'], build['dockerfile'], build['target']]),
    ...(/^(?:none$|service:)/.test(own.network_mode ?? '') ? { hasNoAddress: true } : {}),
    hostname: own.hostname ?? name,
    aliases: [...new Set([name, ...listAliases(model, service, replica)])],
    address: Object.values(own.networks ?? {}).find((network) => network?.ipv4_address)?.ipv4_address ?? null,
    ports: [...new Set([...ports.map(({ target }) => target), ...exposed])],
    published: Object.fromEntries(
      ports.flatMap(({ published = '', target }) =>
        // The replicas take turns in a range.
        expandPorts(published)
          .filter((_, index) => index % countReplicas(own) === replica - 1)
          .map((port) => [port, target]),
      ),
    ),
    entrypoint: own.entrypoint ?? null,
    command: own.command ?? null,
    environment: Object.fromEntries(
      Object.entries(own.environment ?? {}).flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
    ),
    user: own.user ?? null,
    workdir: own.working_dir ?? null,
    mounts: listMounts(model, own),
    ...(engineMounts.length === 0 ? {} : { engineMounts }),
    isReadOnly: own['read_only'] === true,
    extraHosts: listExtraHosts(own),
    sharingSettings: [
      ...(own.volumes_from?.length ? ['volumes_from'] : []),
      ...(['network_mode', 'pid', 'ipc'] as const).filter((field) => own[field]?.startsWith('service:')),
    ],
    restart: restartPolicy(own),
    dependencies: Object.entries(own.depends_on ?? {}).flatMap(([other, { condition, required = true }]) =>
      replicaNames(model, other).map((each) => ({
        service: each,
        condition: required ? condition : 'service_started',
      })),
    ),
  };
}

function listExtraHosts({ extra_hosts: hosts = [] }: ServiceModel): ComposeService['extraHosts'] {
  const entries = Array.isArray(hosts)
    ? (hosts as readonly string[]).map((entry) => entry.split(/[=:](.*)/))
    : Object.entries(hosts);
  return entries.map(([name = '', address = '']) => ({ name, address }));
}

/** Lists the ports of `8080` or `8080-8082`. */
function expandPorts(range: string): readonly number[] {
  const [first = 0, last = first] = range.split('-').map(Number);
  return first > 0 && last <= 65_535 ? Array.from({ length: last - first + 1 }, (_, index) => first + index) : [];
}

/** Returns the names under which the other containers would find this one after `docker compose up`. */
function listAliases(model: Model, service: string, replica: number): readonly string[] {
  const { container_name: container, hostname, domainname, networks = {} } = model.services[service] as ServiceModel;
  const links = Object.values(model.services).flatMap((other) => other.links ?? []);
  return [
    service,
    container ?? `${model.name}-${service}-${replica}`,
    ...(hostname === undefined ? [] : [hostname]),
    ...(hostname === undefined || domainname === undefined ? [] : [`${hostname}.${domainname}`]),
    ...Object.values(networks).flatMap((network) => network?.aliases ?? []),
    ...links.filter((link) => link.startsWith(`${service}:`)).map((link) => link.slice(service.length + 1)),
  ];
}

function restartPolicy({ restart = 'no', deploy }: ServiceModel): RestartPolicy {
  const { restart_policy: policy } = deploy ?? {};
  const [condition = '', limit] =
    policy === undefined ? restart.split(':') : [policy.condition ?? 'any', String(policy.max_attempts)];
  const maxRestarts = ['no', 'none'].includes(condition) ? 0 : Number(limit) || Number.MAX_SAFE_INTEGER;
  return { maxRestarts, afterSuccess: condition !== 'on-failure' };
}

function listMounts(model: Model, service: ServiceModel): readonly ComposeMount[] {
  const { volumes = [], tmpfs = [], configs = [], secrets = [] } = service;
  return [
    ...volumes.flatMap(({ type, source, target, volume, read_only: isReadOnly = false }): ComposeMount[] => {
      if (type === 'bind') return [{ kind: 'bind', source: source ?? '', target, isReadOnly }];
      const options = {
        ...(volume?.subpath ? { subpath: volume.subpath } : {}),
        ...(isReadOnly ? { isReadOnly } : {}),
      };
      if (type === 'volume') return [{ kind: 'volume', name: source ?? null, target, ...options }];
      return type === 'tmpfs' ? [{ kind: 'tmpfs', target }] : [];
    }),
    ...tmpfs.map((entry): ComposeMount => ({ kind: 'tmpfs', target: entry.replace(/:.*/, '') })),
    ...configs.map((config) => toMount(config, '/', model.configs?.[config.source])),
    ...secrets.map((secret) => toMount(secret, '/run/secrets', model.secrets?.[secret.source])),
  ];
}

function toMount(
  reference: FileReference,
  folder: string,
  { file, content, environment }: FileModel = {},
): ComposeMount {
  const { source, uid, gid, mode } = reference;
  const target = posix.resolve(folder, reference.target ?? source);
  // Compose ignores the owner and mode of a file too.
  if (file !== undefined) return { kind: 'bind', source: file, target, isReadOnly: true };
  if (!/^\d*$/.test(`${uid ?? ''}${gid ?? ''}`)) throw new UsageError(`The uid and gid of ${target} must be numbers.`);
  const permissions = {
    ...(uid === undefined ? {} : { uid: Number(uid) }),
    ...(gid === undefined ? {} : { gid: Number(gid) }),
    ...(mode === undefined ? {} : { mode: typeof mode === 'string' ? Number.parseInt(mode, 8) : mode }),
  };
  const text = content ?? process.env[environment ?? ''];
  if (text !== undefined) return { kind: 'text', text, target, ...permissions };
  throw new UsageError(
    environment === undefined
      ? `${target} is an external config or secret, which needs a swarm. Give it a file instead.`
      : `${target} takes its content from the variable ${environment}. Export that variable.`,
  );
}

/** Returns the subnet that holds all static addresses. There must be one, because a run has one network. */
function findSubnet(model: Model, services: readonly ComposeService[]): string | null {
  const addresses = services
    .flatMap(({ service }) => Object.values(model.services[service]?.networks ?? {}))
    .flatMap((network) => network?.ipv4_address ?? []);
  if (addresses.length === 0) return null;
  const found = Object.values(model.networks ?? {})
    .flatMap(({ ipam }) => ipam?.config ?? [])
    .find(({ subnet = '' }) => addresses.every((address) => contains(subnet, address)));
  if (found?.subnet !== undefined) return found.subnet;
  throw new UsageError(
    `harness runs all services on one network, but no subnet of the Compose file holds all of ${addresses.join(', ')}. Use one subnet, or host names.`,
  );
}

function contains(subnet: string, address: string): boolean {
  const outer = parseRange(subnet);
  const inner = parseRange(address);
  return outer !== null && inner !== null && outer.first <= inner.first && inner.last <= outer.last;
}
