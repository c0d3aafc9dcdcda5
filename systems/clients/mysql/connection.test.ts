import type { Connection, SqlError } from 'mariadb';
import { expect, test } from 'vitest';
import { isRefused } from '../../../src/store-api/failures.ts';
import { classify } from './connection.ts';

test.each([
  [true, true],
  [false, false],
])('if it is %s that the server is recent, it is %s that the error 3101 is a refusal', async (isRecent, expected) => {
  const connection = { info: { hasMinVersion: () => isRecent } } as unknown as Connection;
  const conflict = Object.assign(new Error('conflict'), { errno: 3101 }) as SqlError;

  const thrown = await Promise.reject(conflict)
    .catch((error: SqlError) => classify(connection, error))
    .catch(isRefused);

  expect(thrown).toBe(expected);
});
