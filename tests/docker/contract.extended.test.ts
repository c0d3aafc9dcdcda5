import { expect, test } from 'vitest';
import type { Environment } from '../../src/environments/environment.ts';
import { environmentContract } from '../contract/environment-contract.ts';
import { faultContract } from '../contract/fault-contract.ts';
import { logContract } from '../contract/log-contract.ts';
import { ledgers } from './engine.ts';

test.skipIf(ledgers === null)('a Docker engine is available for the contract tests', () => {
  expect(ledgers?.name).toBe('docker');
});

if (ledgers !== null) {
  const environment = (): Environment => ledgers as Environment;
  environmentContract('docker', environment);
  faultContract('docker', environment, 'the wall clock');
  logContract('docker', environment);
}
