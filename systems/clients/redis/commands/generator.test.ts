import { expect, test } from 'vitest';
import { seeded } from '../../../../src/core/random.ts';
import { type ServerDescription, describeServer } from './description.ts';
import { generator } from './generator.ts';
import { toWire } from './syntax.ts';

const key = ['name', 'key', 'type', 'key'];
const replies = {
  COMMAND: [
    ['get', 2, ['readonly']],
    ['newset', 3, ['write']],
    ['migrate', -6, ['write']],
    ['newadmin', 1, ['write', 'admin']],
    ['zremrangebylex', 4, ['write']],
  ],
  'COMMAND DOCS': ['newset', ['group', 'string', 'arguments', [key, ['name', 'count', 'type', 'integer']]]],
  'INFO server': 'config_file:/run/n1/redis.conf\r\n',
  'CONFIG REWRITE': 'OK',
  'CONFIG GET *': ['dir', '/data', 'appendfsync', 'always', 'maxmemory', '0', 'hash-max-listpack-entries', '128'],
};

const describeWith = (changes = {}) =>
  describeServer(async (...words) => ({ ...replies, ...changes })[words.join(' ')] ?? null, {
    options: {},
    folder: '/run/n1',
  } as never);

const drawAll = (description: ServerDescription) =>
  Array.from({ length: 50 }, (_, seed) => generator(seeded(seed), description))
    .flatMap((draw) => Array.from({ length: 20 }, () => draw([])))
    .flatMap(toWire);

test('a command that harness does not know is drawn, but no unsafe command or setting is', async () => {
  const description = await describeWith();
  const sent = drawAll(description);
  expect(new Set(sent.map(([name]) => name))).toEqual(new Set(['NEWSET', 'CONFIG', 'MULTI', 'EXEC', 'EVAL']));
  expect(new Set(sent.flatMap(([name, , setting]) => (name === 'CONFIG' ? setting : [])))).toEqual(
    new Set(['hash-max-listpack-entries']),
  );
  expect(description.omitted).toEqual(['MIGRATE', 'NEWADMIN', 'ZREMRANGEBYLEX']);
});

test('an option whose result Redis leaves unspecified is not drawn', async () => {
  const option = (token: string) => ['name', token, 'type', 'pure-token', 'token', token];
  const order = ['name', 'sortby', 'type', 'oneof', 'arguments', [option('BYSCORE'), option('BYLEX')]];
  const description = await describeWith({ 'COMMAND DOCS': ['newset', ['group', 'string', 'arguments', [order]]] });
  const words = new Set(drawAll(description).flat());
  expect([words.has('BYSCORE'), words.has('BYLEX')]).toEqual([true, false]);
});

test('no setting is changed if a restart would undo it', async () => {
  const description = await describeWith({ 'CONFIG REWRITE': { error: 'no config file' } });
  expect(drawAll(description).filter(([name]) => name === 'CONFIG')).toEqual([]);
  expect(description.omitted.at(-1)).toContain('CONFIG SET');
});

test('a long run deletes the keys that its recent phases no longer use', async () => {
  const draw = generator(seeded(1), await describeWith());
  const sent = Array.from({ length: 1000 }, () => draw(['string0', 'hash0'])).flatMap(toWire);
  expect(new Set(sent.filter(([name]) => name === 'DEL').map(String))).toEqual(new Set(['DEL,hash0']));
});

test('no key is deleted before a newer dump has seen it', async () => {
  const draw = generator(seeded(1), await describeWith());
  const names = ['hash0'];
  expect(Array.from({ length: 1000 }, () => draw(names)).flatMap(toWire)).not.toContainEqual(['DEL', 'hash0']);
});

test("a configuration file outside the node's folder is not rewritten, and no setting is drawn", async () => {
  const sent: string[] = [];
  const ask = async (...words: unknown[]) => (sent.push(words.join(' ')), replies[words.join(' ') as never] ?? null);
  const { settings } = await describeServer(ask, { options: {}, folder: '/run/n2' } as never);
  expect([settings, sent.includes('CONFIG REWRITE')]).toEqual([{}, false]);
});
