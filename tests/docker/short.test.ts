import { expect, test } from 'vitest';
import type { Environment } from '../../src/environments/environment.ts';
import { shortContract } from '../contract/short-contract.ts';
import { ledgers } from './engine.ts';

test.skipIf(ledgers === null)('a Docker engine is available to start containers', () => {
  expect(ledgers?.name).toBe('docker');
});

if (ledgers !== null) shortContract('docker', () => ledgers as Environment);
