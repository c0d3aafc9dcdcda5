/** The client for MongoDB: a replica set, a router or a single server. */
import type { MongoClientOptions } from 'mongodb';
import { UsageError } from '../../../src/core/errors.ts';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type { ClientDefinition, StoreAddress } from '../../../src/store-api/definition.ts';
import { isLoss, isStaleRead, isWriteSkew } from '../../../src/protocol/violation-kinds.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, databaseOption, fromVariables, loginOptions } from '../login.ts';
import { optional } from '../optional.ts';
import { atPrimary } from '../primary.ts';
import { tlsOptions } from '../tls.ts';
import { type MemberClient, classified, createClient } from './client.ts';
import { isDeclined } from './errors.ts';

const memberStates = { startup: 0, primary: 1, initialSync: 5 };
const codes = {
  unauthorized: 13,
  authenticationFailed: 18,
  namespaceNotFound: 26,
  namespaceExists: 48,
};

const hasCode = (error: unknown, ...wanted: readonly number[]): boolean =>
  wanted.includes((error as { code: number }).code);
const ignore = (code: number) => (error: unknown) => (hasCode(error, code) ? null : Promise.reject(error));

const load = library('mongodb', () => import('mongodb'));

async function open({ host, port }: StoreAddress, login: MongoClientOptions) {
  // Connect directly to the member, so that a deposed primary keeps receiving requests.
  const mongo = new (await load()).MongoClient(`mongodb://${host}:${port}`, {
    ...login,
    directConnection: true,
    retryReads: false,
    retryWrites: false,
    serverMonitoringMode: 'poll',
    connectTimeoutMS: connectTimeoutMs,
    serverSelectionTimeoutMS: 800,
    // Keep heartbeats frequent, because after each "not primary" error the driver waits for one before it sends
    // another command.
    minHeartbeatFrequencyMS: 20,
  });
  try {
    await mongo.connect();
    // A server that requires a login accepts the connection without one, and rejects most commands.
    if (login.auth === undefined)
      await mongo
        .db('admin')
        .command({ getParameter: 1, logLevel: 1 })
        .catch((error: unknown) => hasCode(error, codes.unauthorized) && Promise.reject(error));
    return mongo;
  } catch (error) {
    mongo.close().catch(() => {});
    throw error;
  }
}

const client = authenticate({
  find: fromVariables(
    [
      [
        'MONGO_INITDB_ROOT_USERNAME|MONGODB_INITDB_ROOT_USERNAME',
        'MONGO_INITDB_ROOT_PASSWORD|MONGODB_INITDB_ROOT_PASSWORD',
      ],
      ['MONGODB_ROOT_USER', 'MONGODB_ROOT_PASSWORD|MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD'],
      ['MONGODB_USERNAME', 'MONGODB_PASSWORD', 'MONGODB_DATABASE'],
    ],
    { user: 'root' },
  ),
  fallback: {},
  async open({ user: username = 'root', password, database }, address, tls) {
    const login = {
      ...(password !== undefined && { auth: { username, password } }),
      ...(tls && { tls: true, ...tls }),
    };
    // An account belongs either to admin or to its own database.
    const mongo = await open(address, login).catch((error: unknown) =>
      database !== undefined && hasCode(error, codes.authenticationFailed)
        ? open(address, { ...login, authSource: database })
        : Promise.reject(error),
    );
    const name = `harness_${address.run}`;
    return createClient(mongo, address.options, database ?? name, name);
  },
  isDenied: (error) => hasCode(error, codes.unauthorized, codes.authenticationFailed),
});

async function isStandalone(own: MemberClient): Promise<boolean> {
  const { setName, isreplicaset, msg } = (await own.hello()) ?? {};
  return (setName ?? isreplicaset ?? msg) === undefined;
}

const createCollection = atPrimary(client, ({ documents: { db, collectionName } }) =>
  classified(db.createCollection(collectionName)).catch(ignore(codes.namespaceExists)),
);

export const concernOptions: NonNullable<ClientDefinition['options']> = {
  w: {
    value: 'majority',
    choices: ['majority', '1'],
    summary: 'Write concern: the members that must acknowledge a write or commit.',
  },
  readConcern: {
    value: 'linearizable',
    choices: ['linearizable', 'majority', 'local'],
    summary: 'Read concern outside transactions. MongoDB defaults to local.',
  },
  readPreference: {
    value: 'primary',
    choices: ['primary', 'secondary'],
    summary: 'The members that serve reads. Secondaries use majority instead of linearizable.',
  },
};

export const mongodb: ClientDefinition<MemberClient> = {
  vocabulary: { leader: 'primary', follower: 'secondary' },
  usualPorts: [27_017, 27_018],
  usualClaims: ['linearizable', 'snapshot-isolation', 'eventual'],
  options: { ...loginOptions, ...tlsOptions, database: databaseOption, ...concernOptions },
  settings({ options: { w = '', readConcern = '', readPreference = '' }, functions }) {
    if (functions.includes('txn')) return { w, readConcern: 'snapshot' };
    const level = readPreference === 'secondary' && readConcern !== 'local' ? 'majority' : readConcern;
    return { w, readConcern: level === 'local' ? level : `${level} (MongoDB's default is local)`, readPreference };
  },
  functions: ['read', 'write', 'cas', 'add', 'elements', 'txn'],
  transactions: ['list-append', 'key-value'],
  load,
  client,
  ready: async (own) => (await own.admin({ ping: 1 }))['ok'] === 1,
  async setup(own, address) {
    if (address.options['readConcern'] === 'linearizable' && (await isStandalone(own)))
      throw new UsageError(
        'MongoDB has the read concern linearizable only in a replica set. Add --set readConcern=local.',
      );
    await createCollection(own, address);
  },
  teardown: atPrimary(client, ({ documents }) => classified(documents.drop()).catch(ignore(codes.namespaceNotFound))),
  async status(own) {
    const { myState, term } = (await optional(isDeclined, own.admin({ replSetGetStatus: 1 }))) ?? {};
    if (myState === memberStates.startup || myState === memberStates.initialSync)
      throw new Error('the member has not loaded its data yet');
    if (myState !== undefined) {
      // Also ask whether the member is writable. A newly elected member reports itself as primary while it is still
      // catching up and serves no requests. Catching up lasts until a heartbeat to the old primary times out, which
      // takes 10 s by default.
      const leader = myState === memberStates.primary && (await own.hello())?.['isWritablePrimary'] !== false;
      return { leader, ...(term === undefined ? {} : { term: Number(term) }) };
    }
    const hello = await own.hello();
    return hello === null || hello['msg'] === 'isdbgrid' ? [] : { leader: hello['isWritablePrimary'] === true };
  },
  version: async (own) => (await optional(isDeclined, own.admin({ buildInfo: 1 })))?.['version'] ?? unknownVersion,
  peek: (own, key) => own.peek(key),
  likelyCause(violation, { w, readConcern, readPreference }) {
    const { model, faults, failover } = violation;
    if (w !== 'majority' && isLoss(violation) && (failover || faults.includes('kill') || faults.includes('power')))
      return 'With w=1, the primary acknowledges a write before it is replicated or on disk. A failover or crash may roll it back. Use --set w=majority.';
    if (isWriteSkew(violation))
      return 'MongoDB provides snapshot isolation, which allows write skew. Use --claim snapshot-isolation.';
    if (model === 'eventual' || !isStaleRead(violation)) return undefined;
    if (readPreference === 'secondary')
      return 'Secondaries apply the oplog asynchronously, so they serve stale reads. Use --set readPreference=primary.';
    if (readConcern === 'linearizable' || !failover) return undefined;
    return `With read concern ${readConcern}, a primary serves reads without confirming that a majority still follows it. Use --set readConcern=linearizable.`;
  },
};
