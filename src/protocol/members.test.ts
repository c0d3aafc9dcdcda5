import { expect, test } from 'vitest';
import { listSecrets } from './members.ts';

test.each([
  [['redis-server', '--requirepass', 'a b', '--masterauth', 'c', '--port', '1'], {}, ['a b', 'c']],
  [['sh', '-c', "exec server --password='d' --user app"], {}, ['d']],
  [['server', '-verbose', '-password', 'g', '-p', '1'], {}, ['g']],
  [['mongod', '--auth', '--replSet', 'rs0'], { ALLOW_EMPTY_PASSWORD: 'yes' }, []],
  [null, { DB_PASSWORD: 'e', REDIS_ARGS: '--requirepass f' }, ['e', 'f']],
])('finds the secrets in %j and %j', (command, environment, expected) => {
  expect(listSecrets([{ command, environment }])).toEqual(expected);
});
