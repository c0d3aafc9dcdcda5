/** Defines the store of `--client`, and reads the Compose files of stores. */
import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { clients } from '../../systems/clients/index.ts';
import { UsageError, isUsageError } from '../core/errors.ts';
import { serviceLabel } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import { type StoreSystem, type System, portsOf } from '../protocol/system.ts';
import { adaptStore, defineStore } from '../store-api/define-store.ts';
import type { ClientDefinition, StoreDefinition } from '../store-api/definition.ts';
import type { LoadOptions } from './selection.ts';

const example = "export default { claim: 'linearizable', client: ({ url }) => ({ read, write }) }";

export interface ClientSource {
  /** The absolute paths of the Compose files. Undefined for a running cluster. */
  readonly files: readonly string[] | undefined;
  /** The name of a built-in client, or the path of a file. */
  readonly client: string;
  /** The name of the store, unless the client's file gives one. */
  readonly name: string;
}

/** Returns undefined without `compose` and `client`. Like a Compose project, the store is named after its folder. */
export function selectClient(given: LoadOptions): ClientSource | undefined {
  const { compose, client } = given;
  if (compose === undefined && client === undefined) return undefined;
  if (compose === undefined && given.nodes === undefined && given.env !== 'kubernetes')
    throw new UsageError(
      '--client needs a store. Add --compose compose.yaml, --env kubernetes, or --nodes HOST:PORT,... for a running cluster.',
    );
  const flag = compose === undefined ? 'client' : 'compose';
  if (given.system !== undefined) throw new UsageError(`--${flag} selects the store to test. Remove --system.`);
  if (compose !== undefined && given.nodes !== undefined)
    throw new UsageError('--compose selects the store to test. Remove --nodes.');
  const names = Object.keys(clients);
  if (client === undefined)
    throw new UsageError(
      `--compose needs a client. Add --client ${names.join(' | ')}. For another protocol, add --client FILE, and write in that file: ${example}`,
    );
  const isBuiltIn = findClient(client) !== undefined;
  if (!isBuiltIn && !/[./\\]/.test(client) && statSync(client, { throwIfNoEntry: false })?.isFile() !== true)
    throw unknownName('client', client, names);
  const files = compose?.map((file) => resolve(file));
  if (files === undefined) return { files, client, name: isBuiltIn ? client : nameAfterFolder(resolve('.')) };
  return { files, client, name: nameAfterFolder(dirname(files[0] ?? '')) };
}

export const findClient = (name: string): ClientDefinition | undefined =>
  Object.entries(clients).find(([known]) => known === name)?.[1];

/** Returns a valid name for the store in this folder. */
export const nameAfterFolder = (folder: string): string =>
  basename(folder)
    .replace(/^[^a-z]+/i, '')
    .replaceAll(/[^\w-]+/g, '-') || 'store';

/** Returns the store of a built-in client. It claims nothing, so a run needs `--claim`. */
export const defineBuiltInStore = ({ files, name }: ClientSource, client: ClientDefinition): StoreSystem =>
  adaptStore({ ...client, name, ...(files === undefined ? {} : { compose: files }) });

/** `fields` is the default export of the client's file. */
export function defineClientStore({ files, client, name }: ClientSource, fields: unknown): StoreSystem {
  if (typeof fields !== 'object' || fields === null || 'kind' in fields || !('client' in fields))
    throw new UsageError(`${client} must export a plain object with a claim and a client. Write: ${example}`);
  const store = { name, ...(fields as Omit<StoreDefinition, 'name'>) };
  // The same file may serve a Compose project and a running cluster, which has no services.
  const { services: _services, skipServices: _skipped, ...running } = store;
  return defineStore(files === undefined ? running : { ...store, compose: files });
}

export const isComposeStore = (system: System | undefined): boolean =>
  system?.kind === 'service' && system.compose !== undefined;

/**
 * Has Compose read the system's files, if it has any. A failure is kept in `compose.error`, so that other systems still run.
 * `selection` is that of `ComposeProject`.
 */
export async function withProject(system: System, selection: readonly string[] | null = []): Promise<System> {
  if (system.kind !== 'service' || system.compose === undefined) return system;
  const { readProject } = await import('../environments/docker/compose/read-project.ts');
  const { requireIsolation } = await import('../environments/docker/compose/refusals.ts');
  try {
    const bound = system.bind?.({ ...(await readProject(system.compose.files)), selection }) ?? system;
    if (bound.project !== undefined) requireIsolation(bound.project);
    return bound;
  } catch (error) {
    if (!isUsageError(error)) throw error;
    return { ...system, compose: { ...system.compose, error } };
  }
}

/** Says which service each node is. Returns no line for a system without a Compose project, or before discovery. */
export function describeServices(system: System): readonly string[] {
  if (system.kind !== 'service' || system.project === undefined || system.project.open !== undefined) return [];
  const { services } = system.project;
  const nodes = services.flatMap(({ name, node }) =>
    node === null
      ? []
      : `${node} is ${serviceLabel(name)}${system.servesClients?.(node) === false ? ' (no operations)' : `:${portsOf(system, node).clients}`}`,
  );
  const others = services.filter(({ node }) => node === null).map(({ name }) => name);
  return [`Nodes: ${nodes.join(', ')}.${others.length === 0 ? '' : ` Without faults: ${others.join(', ')}.`}`];
}
