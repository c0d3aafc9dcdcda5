import { expect, it, vi } from 'vitest';
import { BlockedAttempts, machinePortsVariable } from './blocked-attempts.ts';

it('counts a closed loopback port only if the machine has a server there, and the run never has', () => {
  vi.stubEnv(machinePortsVariable, '5432,4369');
  const attempts = new BlockedAttempts();
  for (const target of ['127.0.0.1:4369', '127.0.0.1:8125', '[::1]:5432']) attempts.addLoopback(target, 'n1');
  attempts.addOwnPort(4369);
  expect(attempts.list()).toEqual([{ kind: 'connection', target: '[::1]:5432', by: 'n1' }]);
});

it('lists each target once, and ignores the lookup of a service', () => {
  const attempts = new BlockedAttempts();
  for (const target of ['db', 'db.example.com', 'db.example.com']) attempts.add({ kind: 'lookup', target });
  expect(attempts.list()).toEqual([{ kind: 'lookup', target: 'db.example.com' }]);
});
