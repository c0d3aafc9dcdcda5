import {
  type MongoClient,
  MongoNetworkError,
  MongoServerError,
  MongoServerSelectionError,
  MongoWriteConcernError,
  type TopologyDescription,
} from 'mongodb';
import { expect, test, vi } from 'vitest';
import type { Options, StoreAddress } from '../../src/store-api/definition.ts';
import { isRedirect, isRefused } from '../../src/store-api/failures.ts';
import { createClient } from '../../systems/clients/mongodb/client.ts';
import { mongodb } from '../../systems/clients/mongodb/mongodb.ts';

/** Returns a client whose driver is a mock of a primary. */
function mockClient(options: Options = {}) {
  const send = vi.fn<(...args: unknown[]) => Promise<unknown>>().mockResolvedValue({ swapped: false });
  const commit = vi.fn<() => Promise<void>>().mockResolvedValue();
  const hello = { isWritablePrimary: true, secondary: false };
  const mongo = {
    db: () => ({
      command: async () => hello,
      collection: () => ({ findOne: send, updateOne: send, findOneAndUpdate: send }),
    }),
    startSession: () => ({ startTransaction() {}, commitTransaction: commit, async endSession() {} }),
  } as unknown as MongoClient;
  const client = createClient(
    mongo,
    {
      w: 'majority',
      readConcern: 'linearizable',
      readPreference: 'primary',
      ...options,
    },
    'test',
    'test',
  );
  return { client, send, commit, hello };
}

async function outcomeOf(call: Promise<unknown> | undefined): Promise<string> {
  try {
    await call;
    return 'ok';
  } catch (error) {
    if (isRedirect(error)) return 'redirected';
    return isRefused(error) ? 'refused' : 'indeterminate';
  }
}

const serverError = (code: number): Error => new MongoServerError({ message: 'failed', code });
const writeConcernError = (code: number): Error =>
  new MongoWriteConcernError({ ok: 1, writeConcernError: { code, errmsg: 'failed' } });

const errors: readonly [name: string, outcome: string, error: Error][] = [
  ['NotWritablePrimary', 'redirected', serverError(10_107)],
  ['NotPrimaryNoSecondaryOk', 'redirected', serverError(13_435)],
  ['NotPrimaryOrSecondary', 'redirected', serverError(13_436)],
  ['a server selection timeout', 'refused', new MongoServerSelectionError('timeout', {} as TopologyDescription)],
  ['PrimarySteppedDown', 'indeterminate', serverError(189)],
  ['InterruptedDueToReplStateChange', 'indeterminate', serverError(11_602)],
  ['NoSuchTransaction', 'indeterminate', serverError(251)],
  ['a write concern timeout', 'indeterminate', writeConcernError(64)],
  ['a "not primary" write concern error', 'indeterminate', writeConcernError(10_107)],
  ['a closed connection', 'indeterminate', new MongoNetworkError('closed')],
];

test.each(errors)('after %s, an update is %s', async (_, outcome, error) => {
  const { client, send } = mockClient();
  send.mockRejectedValue(error);
  const calls = [client.write?.('k', 1), client.cas?.('k', 1, 2), client.add?.('k', 1)];
  expect(await Promise.all(calls.map(outcomeOf))).toEqual([outcome, outcome, outcome]);
});

test.each(errors)('after %s, a commit is indeterminate', async (_, __, error) => {
  const { client, commit } = mockClient();
  commit.mockRejectedValue(error);
  expect(await outcomeOf(client.txn?.([['append', 'k', 1]]))).toBe('indeterminate');
});

test.each(errors)('after %s, an open transaction fails without a commit', async (_, outcome, error) => {
  const { client, send, commit } = mockClient();
  send.mockRejectedValue(error);
  expect(await outcomeOf(client.txn?.([['append', 'k', 1]]))).toBe(outcome === 'redirected' ? outcome : 'refused');
  expect(commit).not.toHaveBeenCalled();
});

test('a write and a mismatched cas always change the document and wait for a majority', async () => {
  const { client, send } = mockClient();
  await client.write?.('k', 1);
  expect(await client.cas?.('k', 2, 3)).toBe(false);
  const options = { upsert: true, writeConcern: { w: 'majority' } };
  expect(send.mock.calls.map(([filter]) => filter)).toEqual([{ _id: 'k' }, { _id: 'k' }]);
  expect(send.mock.calls).toMatchObject([
    [{}, { $inc: { version: 1 } }, options],
    [{}, [{}, { $set: { version: { $sum: ['$version', 1] } } }], options],
  ]);
});

test.each([
  ['primary', 'ok', 'redirected'],
  ['secondary', 'redirected', 'ok'],
])('a read that prefers a %s is %s on the primary and %s on a secondary', async (readPreference, first, second) => {
  const { client, hello } = mockClient({ readPreference, readConcern: 'local' });
  expect(await outcomeOf(client.read?.('k'))).toBe(first);
  Object.assign(hello, { isWritablePrimary: false, secondary: true });
  expect(await outcomeOf(client.read?.('k'))).toBe(second);
});

test('the setup rejects linearizable reads without a replica set, where each of them would fail', async () => {
  const address = { options: { readConcern: 'linearizable' } as Options } as StoreAddress;
  await expect(mongodb.setup?.(mockClient().client, address)).rejects.toThrow('--set readConcern=local');
});

test('an elected member leads only once it has caught up and accepts writes', async () => {
  const { client, hello } = mockClient();
  const status = () => mongodb.status?.(client, {} as StoreAddress);
  Object.assign(hello, { myState: 1, term: 2, isWritablePrimary: false });
  expect(await status()).toEqual({ leader: false, term: 2 });
  hello.isWritablePrimary = true;
  expect(await status()).toEqual({ leader: true, term: 2 });
});
