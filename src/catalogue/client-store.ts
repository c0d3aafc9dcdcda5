/** Defines the store of `--client`. */
import { statSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { clients } from '../../systems/clients/index.ts';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { type DefinedStore, isDefinedSystem, toDefinedStore } from '../store-api/defined-store.ts';
import type { ClientDefinition, StoreDefinition } from '../store-api/definition.ts';
import { validateDefinition } from '../store-api/validate-definition.ts';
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

/**
 * Reads `--client` and `--compose`, and returns undefined if neither is given. The store is named after the folder of
 * its first Compose file. Without Compose files, it is named after the built-in client or else the current folder.
 */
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
export const defineBuiltInStore = ({ files, name }: ClientSource, client: ClientDefinition): DefinedStore =>
  toDefinedStore({ ...client, name, ...(files === undefined ? {} : { compose: files }) });

/**
 * Returns the store for `--client FILE`. `exported` is the file's default export: either the fields of a definition, or
 * the result of `defineStore`.
 */
export function defineClientStore({ files, client, name }: ClientSource, exported: unknown): DefinedStore {
  const store = { name, ...readFields(client, exported) };
  // One client file may be used both with a Compose project and with a running cluster. For a running cluster, drop the
  // fields that name Compose services.
  const { services: _services, skipServices: _skipped, ...running } = store;
  const definition = files === undefined ? running : { ...store, compose: files };
  validateDefinition(definition);
  return toDefinedStore(definition);
}

function readFields(file: string, exported: unknown): Omit<StoreDefinition, 'name'> {
  const mistake = new UsageError(`${file} must export an object with a claim and a client. Write: ${example}`);
  if (!isDefinedSystem(exported)) {
    if (typeof exported !== 'object' || exported === null || !('client' in exported)) throw mistake;
    return exported as StoreDefinition;
  }
  if (exported.kind === 'protocol') throw mistake;
  const { origin, definition } = exported;
  if (origin.kind === 'addresses') return definition;
  throw new UsageError(
    `--client needs a definition that does not say where its nodes come from, but ${file} has ${origin.kind === 'compose' ? 'a Compose file' : 'a command or an image'}. Remove that from the definition, or test it as it is with --system ${isAbsolute(file) || file.startsWith('.') ? '' : './'}${file}.`,
  );
}
