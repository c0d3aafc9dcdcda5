/**
 * The password for the clusters that this process starts. It is needed because other users of the machine can connect
 * to a node, and a database administrator can read files and run programs as the user that owns the server.
 */
import { randomBytes } from 'node:crypto';
import type { StoreAddress } from '../../src/store-api/definition.ts';

export const password: string = randomBytes(16).toString('hex');

/** False for an existing cluster (`--nodes`), which does not use this password. */
export const isStartedByHarness = ({ addresses }: StoreAddress): boolean => addresses !== undefined;
