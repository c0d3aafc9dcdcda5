import { expect, test } from 'vitest';
import { catalogue } from './built-in.ts';
import { loadDefinitions, loadSavedDefinitions } from './configuration.ts';

const nodes = ['127.0.0.1'];

test('a saved run finds its built-in client by name', async () => {
  const { source = null, system = '' } = await loadDefinitions({ client: 'redis', nodes }, catalogue);
  const saved = await loadSavedDefinitions({ system, source: source && { ...source, path: '/moved' } }, catalogue);
  expect(saved.source).toEqual(source);
  expect(saved.catalogue.systems[system]).toMatchObject({ usualPorts: expect.arrayContaining([6379]) });
});

test.each([
  [{ client: 'postgress', nodes }, 'Unknown client "postgress". Did you mean postgres?'],
  [{ client: './postgres', nodes }, 'The file ./postgres does not exist.'],
  [{ client: 'postgres' }, '--client needs a store.'],
  [{ client: 'postgres', nodes, system: 'etcd' }, 'Remove --system.'],
])('%j is rejected', async (options, message) => {
  await expect(loadDefinitions(options, catalogue)).rejects.toThrow(message);
});

test.each(['redis', 'etcd'])('the commands of the client %s replace none of its workloads', async (client) => {
  const { system = '', catalogue: loaded } = await loadDefinitions({ client, nodes }, catalogue);
  const store = loaded.systems[system];
  if (store?.kind !== 'defined-store') throw new Error('the client has defined no store');
  expect(store.standalone.operations).toEqual(expect.arrayContaining(['read', 'write', 'runCommand']));
  expect(store.standalone.workloadFor?.({})).toBeUndefined();
});
