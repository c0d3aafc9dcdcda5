import { expect, test } from 'vitest';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { environmentContract } from '../contract/environment-contract.ts';
import { faultContract } from '../contract/fault-contract.ts';
import { logContract } from '../contract/log-contract.ts';
import { ledgers, whyNoEngine } from './engine.ts';

test('a Docker engine is available for the contract tests', needs(whyNoEngine), () => {
  expect(ledgers?.name).toBe('docker');
});

if (ledgers !== null) {
  const environment = (): Environment => ledgers as Environment;
  environmentContract('docker', environment);
  faultContract('docker', environment, 'the wall clock');
  logContract('docker', environment);
}
