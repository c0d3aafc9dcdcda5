import { expect, it } from 'vitest';
import type { Workload } from '../../generators/workload.ts';
import { defaultWorkload } from './workload-support.ts';

const workload = (name: string, ...functions: string[]): Workload => ({
  name,
  summary: '',
  options: [],
  functions: () => functions,
  decides: [],
  generator: () => ({ next: () => ({ kind: 'done' }) }),
  final: () => ({ next: () => ({ kind: 'done' }) }),
});

const workloads = { register: workload('register', 'read', 'write'), set: workload('set', 'add', 'elements') };

it('the default workload is the first one that the store supports', () => {
  expect(defaultWorkload({ name: 'mykv', operations: ['add', 'elements', 'read', 'write'] }, workloads)).toBe(
    'register',
  );
  expect(defaultWorkload({ name: 'mykv', operations: ['add', 'elements', 'read'] }, workloads)).toBe('set');
});

it('the default workload uses a transaction data model that the store supports', () => {
  const over = (dataModel: string): Workload => ({
    ...workload(dataModel, 'txn'),
    decides: [{ model: 'serializable', dataModel, operations: ['txn'] }],
  });
  const store = { name: 'mykv', operations: ['txn'], transactions: ['lists'] };
  expect(defaultWorkload(store, { bank: over('versions'), append: over('lists') })).toBe('append');
  expect(() => defaultWorkload(store, { bank: over('versions') })).toThrow(
    'No workload can test mykv, which supports only txn over lists. Implement the functions of one of these workloads: bank (txn).',
  );
});

it('the default workload can check a transactional claim', () => {
  const append: Workload = {
    ...workload('append', 'txn'),
    decides: [{ model: 'serializable', dataModel: 'lists', operations: ['txn'] }],
  };
  const store = { name: 'mykv', operations: ['read', 'write', 'txn'] };
  expect(defaultWorkload(store, { ...workloads, append }, 'serializable')).toBe('append');
  expect(defaultWorkload(store, { ...workloads, append }, 'linearizable')).toBe('register');
});

it('lists the functions of each workload if none is supported', () => {
  expect(() => defaultWorkload({ name: 'mykv', operations: ['add'] }, workloads)).toThrow(
    'No workload can test mykv, which supports only add. Implement the functions of one of these workloads: register (read, write); set (add, elements).',
  );
});
