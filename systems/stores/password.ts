/**
 * The password for the clusters that this process starts. Without one, any other user of the machine could connect to a
 * node as a database administrator, and then read files and run programs as the user that owns the server.
 */
import { randomBytes } from 'node:crypto';
import type { ClientDefinition, StoreAddress, StoreClient } from '../../src/store-api/definition.ts';

export const password: string = randomBytes(16).toString('hex');

/** Whether the harness started the cluster. An existing cluster (`--nodes`) does not use this password. */
export const isStartedByHarness = ({ addresses }: StoreAddress): boolean => addresses !== undefined;

/** Returns the address with the variables from which a built-in client takes its login. */
export const withVariables = (
  address: StoreAddress,
  environment: { readonly [name: string]: string },
): StoreAddress => ({
  ...address,
  environment,
  ...(address.nodes && { nodes: address.nodes.map((node) => ({ ...node, environment })) }),
});

/** Returns a built-in client that connects to the address that `logIn` returns. */
export const withLogin = <C extends StoreClient>(
  client: ClientDefinition<C>,
  logIn: (address: StoreAddress) => StoreAddress,
): ClientDefinition<C> => ({
  ...client,
  client: (address) => client.client(logIn(address)),
  ...(client.setup && { setup: async (own, address) => await client.setup?.(own, logIn(address)) }),
  teardown: async (own, address) => await client.teardown?.(own, logIn(address)),
});
