import { expect, test } from 'vitest';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { shortContract } from '../contract/short-contract.ts';
import { ledgers, whyNoEngine } from './engine.ts';

test('a Docker engine is available to start containers', needs(whyNoEngine), () => {
  expect(ledgers?.name).toBe('docker');
});

if (ledgers !== null) shortContract('docker', () => ledgers as Environment);
