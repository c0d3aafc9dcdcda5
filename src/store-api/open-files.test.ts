import { expect, test } from 'vitest';
import { StoreConnection, WrittenNumbers } from './store-connection.ts';

async function read(fields: object) {
  const cause = Object.assign(new Error('EMFILE'), fields);
  const client = { read: () => Promise.reject(new TypeError('fetch failed', { cause })) };
  const connection = await StoreConnection.open(
    () => client as never,
    { node: 'n1' } as never,
    '',
    new WrittenNumbers(),
  );
  return await connection.request({ type: 'read', key: 'k' }).catch((error: Error) => error.name);
}

test('a client that cannot open another socket ends the run, but a server that reports the same code does not', async () => {
  expect(await read({ code: 'EMFILE', syscall: 'connect' })).toBe('UsageError');
  expect(await read({ code: 'EMFILE' })).toBe('Error');
});
