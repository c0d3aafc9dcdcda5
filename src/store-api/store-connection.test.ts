import { describe, expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import { codes } from '../protocol/outcomes.ts';
import type { RequestBody, ResponseBody } from '../protocol/wire.ts';
import type { ExtendedStoreClient, StoreClient } from './definition.ts';
import { Refused } from './failures.ts';
import { StoreConnection, WrittenNumbers } from './store-connection.ts';

const address = { host: 'here', port: 1, url: 'http://here:1', node: 'n1', options: {} };

async function answer(client: ExtendedStoreClient, body: RequestBody): Promise<ResponseBody> {
  const connection = await StoreConnection.open(() => client, address, 'run-', new WrittenNumbers());
  return await connection.request(body);
}

it('closes the client only once', async () => {
  let closes = 0;
  const connection = await StoreConnection.open(() => ({ close: () => closes++ }), address, '', new WrittenNumbers());

  connection.close();
  connection.close();

  expect(closes).toBe(1);
});

it('adds and returns set elements under a key with the run prefix', async () => {
  const sets = new Map<string, unknown[]>();
  const client: StoreClient = {
    add: async (key, element) => void sets.set(key, [...(sets.get(key) ?? []), element]),
    elements: async (key) => (sets.get(key) ?? []) as number[],
  };

  expect(await answer(client, { type: 'elements', key: 'k1' })).toEqual({ type: 'elements_ok', value: [] });
  expect(await answer(client, { type: 'add', key: 'k1', value: 5 })).toEqual({ type: 'add_ok' });
  expect(await answer(client, { type: 'elements', key: 'k1' })).toEqual({ type: 'elements_ok', value: [5] });
  expect([...sets.keys()]).toEqual(['run-k1']);
});

it('reports a wrong return type', async () => {
  const client = { elements: async () => new Set([5]) } as unknown as StoreClient;

  await expect(answer(client, { type: 'elements', key: 'k1' })).rejects.toThrow('elements must return a list');
});

it.each([
  ['acquire', true, true],
  ['acquire', 7, 7],
  ['acquire', false, false],
  ['release', undefined, true],
  ['release', false, false],
])('accepts the result of %s: %s', async (type, returned, value) => {
  const client = { [type]: async () => returned };
  expect(await answer(client, { type, key: 'k1', value: 'o1' })).toEqual({ type: `${type}_ok`, value });
});

it.each([
  ['acquire', null, 'acquire must return true, false or an integer fencing token; got null'],
  ['release', 0, 'release must return false if it was refused; got 0'],
])('rejects an ambiguous result of %s: %s', async (type, returned, message) => {
  const client = { [type]: async () => returned } as StoreClient;
  await expect(answer(client, { type, key: 'k1', value: 'o1' })).rejects.toThrow(message);
});

describe('a store that keeps numbers as strings', () => {
  const texts: StoreClient = {
    read: async () => '5',
    write: async () => {},
    elements: async () => ['1', '20'],
    dequeue: async () => '5',
    drain: async () => ['5', '-6'],
  };

  it.each([
    ['read', 5],
    ['elements', [1, 20]],
    ['dequeue', 5],
    ['drain', [5, -6]],
  ])('returns the numbers that were written: %s', async (type, value) => {
    expect(await answer(texts, { type, key: 'k1' })).toEqual({ type: `${type}_ok`, value });
  });

  it('is not blamed when its client compares a string with a number', async () => {
    const client: StoreClient = { ...texts, cas: async (_key, from) => from === '5' };
    const refused = await answer(client, { type: 'cas', key: 'k1', from: 5, to: 6 });
    expect(refused).toMatchObject({ code: codes.abort, text: expect.stringContaining('compare with String(from)') });
  });

  it('has its failed cas checked once another cas has succeeded', async () => {
    const client: StoreClient = { ...texts, cas: async (_key, from) => JSON.stringify(from) === '5' };
    const connection = await StoreConnection.open(() => client, address, 'run-', new WrittenNumbers());
    expect(await connection.request({ type: 'cas', key: 'k1', from: 5, to: 6 })).toEqual({ type: 'cas_ok' });
    const refused = await connection.request({ type: 'cas', key: 'k1', from: 4, to: 6 });
    expect(refused).toMatchObject({ code: codes.preconditionFailed });
  });

  it('returns a string if a string was written, through any connection', async () => {
    const numbers = new WrittenNumbers();
    const [one, other] = await Promise.all(
      [1, 2].map(async () => await StoreConnection.open(() => texts, address, 'run-', numbers)),
    );
    await one?.request({ type: 'write', key: 'k1', value: '5' });
    expect(await other?.request({ type: 'read', key: 'k1' })).toEqual({ type: 'read_ok', value: '5' });
    expect(await other?.request({ type: 'elements', key: 'k1' })).toEqual({ type: 'elements_ok', value: [1, 20] });
  });
});

it('does not treat an HTTP 500 response as a successful write', async () => {
  const client: StoreClient = { write: async () => new Response('full', { status: 500 }) };
  await expect(answer(client, { type: 'write', key: 'k1', value: 5 })).rejects.toThrow(
    'the store responded with HTTP status 500',
  );
});

describe('a refused connection', () => {
  const refuse = (): Promise<Response> => fetch('http://127.0.0.1:2/');

  it('proves that a write was not sent', async () => {
    expect(await answer({ write: refuse }, { type: 'write', key: 'k1', value: 5 })).toMatchObject({ code: 14 });
  });

  it('proves nothing if the client made an earlier request', async () => {
    const write = (): Promise<Response> => refuse().catch(refuse);
    await expect(answer({ write }, { type: 'write', key: 'k1', value: 5 })).rejects.toThrow(/ECONNREFUSED/);
  });
});

it('does not treat an HTTP error response as a successful release', async () => {
  const client: StoreClient = { release: async () => new Response('not yours', { status: 409 }) };
  await expect(answer(client, { type: 'release', key: 'l', value: 'me' })).rejects.toThrow('HTTP status 409');
});

describe('a transaction', () => {
  const parts = [
    ['append', 'k1', 5],
    ['read', 'k1', null],
    ['read', 'k2', null],
  ] as const;

  it('reaches the client with prefixed keys, and returns the lists that were read', async () => {
    const received: unknown[] = [];
    const client: StoreClient = {
      txn: async (given) => {
        received.push(...given);
        // Imitate a store that keeps only strings.
        return given.map(([f, key]) =>
          f === 'append' ? [f, key, '5'] : [f, key, key === 'run-k1' ? ['1', '5'] : null],
        );
      },
    };
    expect(await answer(client, { type: 'txn', txn: parts })).toEqual({
      type: 'txn_ok',
      txn: [
        ['append', 'k1', 5],
        ['read', 'k1', [1, 5]],
        ['read', 'k2', null],
      ],
    });
    expect(received).toEqual(parts.map(([f, key, element]) => [f, `run-${key}`, element]));
  });

  it('may also write and read single values', async () => {
    const client: StoreClient = {
      txn: async (given) => given.map(([f, key, value]) => [f, key, f === 'read' ? '7' : value]),
    };
    const txn = [
      ['write', 'k1', 7],
      ['read', 'k1', null],
    ];
    expect(await answer(client, { type: 'txn', txn })).toEqual({ type: 'txn_ok', txn: [txn[0], ['read', 'k1', 7]] });
  });

  it('fails definitely if the client throws Refused', async () => {
    const client: StoreClient = { txn: async () => Promise.reject(new Refused('deadlock')) };
    expect(await answer(client, { type: 'txn', txn: parts })).toMatchObject({ code: codes.abort, text: 'deadlock' });
  });

  it.each([
    [undefined, 'undefined'],
    [[], '[]'],
    [[['append', 'run-k1', 5], 7, 8], '[["append","run-k1",5],7,8]'],
    [
      parts.map(([f, key]) => [f, `run-${key}`, 'a']),
      '[["append","run-k1","a"],["read","run-k1","a"],["read","run-k2","a"]]',
    ],
  ])('is indeterminate if its result is malformed: %j', async (returned, formatted) => {
    const client = { txn: async () => returned } as unknown as StoreClient;
    await expect(answer(client, { type: 'txn', txn: parts })).rejects.toThrow(
      `txn must return its parts, with a list for each read; got ${formatted}`,
    );
  });
});

describe('with value-bytes', () => {
  /** Writes 7 through a client that stores text, and then sends `body`. */
  async function afterWrite(read: (text: string) => Json, body: RequestBody = { type: 'read', key: 'k1' }) {
    let stored = '';
    const client: StoreClient = {
      write: async (_key, value) => (stored = JSON.stringify(value)),
      read: async () => read(stored),
      cas: async (_key, from) => read(stored) === from,
    };
    const connection = await StoreConnection.open(() => client, address, 'run-', new WrittenNumbers(6000));
    await connection.request({ type: 'write', key: 'k1', value: 7 });
    expect(stored).toHaveLength(6002);
    await connection.request({ type: 'read', key: 'k1' });
    return await connection.request(body);
  }
  const parse = (text: string): string => JSON.parse(text) as string;

  it.each<[string, (text: string) => Json, Json]>([
    ['parses JSON', parse, 7],
    ['returns the text', (text) => text, 7],
    ['converts to a number', (text) => Number(parse(text)), 7],
    ['gets a truncated value', (text) => parse(text).slice(0, 4096), '7 with damaged padding from byte 4096 of 6000'],
    ['gets a changed digit', (text) => parse(text).replace('.00', '.01'), '7 with damaged padding from byte 3 of 6000'],
    ['gets zeros', (text) => parse(text).replaceAll(/./g, '\0'), 'damaged value of 6000 bytes'],
  ])('a client that %s', async (_, read, value) => {
    expect(await afterWrite(read)).toEqual({ type: 'read_ok', value });
  });

  it('does not report NaN as a value', async () => {
    await expect(afterWrite(Number)).rejects.toThrow('read returned NaN for a padded value');
  });

  it('reports no failed cas if the client cannot compare padded values', async () => {
    const cas = { type: 'cas', key: 'k1', from: 7, to: 8 };
    expect(await afterWrite(parse, cas)).toEqual({ type: 'cas_ok' });
    expect(await afterWrite((text) => Number(parse(text)), cas)).toMatchObject({ code: codes.abort });
  });
});

it('converts the 64-bit integers of a watch, and ends it at a compaction', async () => {
  const responses = [{ events: [{ revision: 7n, name: 'a', value: '3' }] }, { compacted: '9' }, { progress: 9 }];
  const client = { watchKeys: async () => responses } as unknown as StoreClient;

  expect(await answer(client, { type: 'watchKeys', key: 'k1', value: {} })).toEqual({
    type: 'watchKeys_ok',
    value: [{ events: [{ revision: 7, name: 'a', value: 3 }] }, { compacted: 9 }],
  });
});

it.each([
  ['putKeys', undefined, 'putKeys must return a revision'],
  ['deleteKey', { revision: 4, deleted: 1 }, 'deleteKey must return { revision, deleted }'],
  ['watchKeys', [{ events: [{ revision: 4, name: 'a' }] }], 'with the value null for a delete'],
  ['watchKeys', [{ events: [], progress: 0 }], 'exactly one of the fields'],
])('rejects a malformed result of %s: %j', async (type, returned, message) => {
  const client = { [type]: async () => returned } as StoreClient;

  await expect(answer(client, { type, key: 'k1', value: null })).rejects.toThrow(message);
});
