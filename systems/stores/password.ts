/**
 * The password for the clusters that this process starts. Without one, any other user of the machine could connect to a
 * node as a database administrator, and then read files and run programs as the user that owns the server.
 */
import { randomBytes } from 'node:crypto';
import type { StoreAddress } from '../../src/store-api/definition.ts';

export const password: string = randomBytes(16).toString('hex');

/** Whether the harness started the cluster. An existing cluster (`--nodes`) does not use this password. */
export const isStartedByHarness = ({ addresses }: StoreAddress): boolean => addresses !== undefined;
