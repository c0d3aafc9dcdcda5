/** Defines the store of `--compose` and `--client`, and reads the Compose files of stores. */
import { basename, dirname, resolve } from 'node:path';
import { UsageError, isUsageError } from '../core/errors.ts';
import { type ServiceSystem, type System, portsOf } from '../protocol/system.ts';
import { defineStore } from '../store-api/define-store.ts';
import type { StoreDefinition } from '../store-api/definition.ts';
import type { LoadOptions } from './selection.ts';

const example = "export default { claim: 'linearizable', client: ({ url }) => ({ read, write }) }";

export interface ComposeSource {
  /** The absolute paths of the Compose files. */
  readonly files: readonly string[];
  readonly client: string;
  /** The name of the store, unless the client's file gives one. */
  readonly name: string;
}

/** Returns undefined without these options. Like a Compose project, the store is named after its folder. */
export function selectCompose(given: LoadOptions): ComposeSource | undefined {
  const { compose: files, client } = given;
  if (files === undefined && client === undefined) return undefined;
  if (files === undefined) throw new UsageError('--client needs a Compose file. Add --compose compose.yaml.');
  const conflict = (['system', 'nodes'] as const).find((name) => given[name] !== undefined);
  if (conflict !== undefined) throw new UsageError(`--compose selects the store to test. Remove --${conflict}.`);
  if (client === undefined)
    throw new UsageError(`--compose needs a client. Add --client FILE, and write in that file: ${example}`);
  const paths = files.map((file) => resolve(file));
  return { files: paths, client, name: nameAfterFolder(dirname(paths[0] ?? '')) };
}

/** Returns a valid name for the store in this folder. */
export const nameAfterFolder = (folder: string): string =>
  basename(folder)
    .replace(/^[^a-z]+/i, '')
    .replaceAll(/[^\w-]+/g, '-') || 'store';

/** `fields` is the default export of the client's file. */
export function defineComposeStore({ files, client, name }: ComposeSource, fields: unknown): ServiceSystem {
  if (typeof fields !== 'object' || fields === null || 'kind' in fields || !('client' in fields))
    throw new UsageError(`${client} must export a plain object with a claim and a client. Write: ${example}`);
  return defineStore({ name, ...(fields as Omit<StoreDefinition, 'name'>), compose: files });
}

/** Has Compose read the system's files, if it has any. If that fails, only planning a run of this system throws. */
export async function withProject(system: System): Promise<System> {
  if (system.kind !== 'service' || system.compose === undefined) return system;
  const { readProject } = await import('../environments/docker/compose/read-project.ts');
  const { requireIsolation } = await import('../environments/docker/compose/refusals.ts');
  try {
    const bound = system.compose.bind(await readProject(system.compose.files));
    if (bound.project !== undefined) requireIsolation(bound.project);
    return bound;
  } catch (error) {
    if (!isUsageError(error)) throw error;
    return {
      ...system,
      claims: () => {
        throw error;
      },
    };
  }
}

/** Says which service each node is. Returns no line for a system without a Compose project. */
export function describeServices(system: System): readonly string[] {
  if (system.kind !== 'service' || system.project === undefined) return [];
  const { services } = system.project;
  const nodes = services.flatMap(({ name, node }) =>
    node === null
      ? []
      : `${node} is ${name}${system.servesClients?.(node) === false ? ' (no operations)' : `:${portsOf(system, node).clients}`}`,
  );
  const others = services.filter(({ node }) => node === null).map(({ name }) => name);
  return [`Nodes: ${nodes.join(', ')}.${others.length === 0 ? '' : ` Without faults: ${others.join(', ')}.`}`];
}
