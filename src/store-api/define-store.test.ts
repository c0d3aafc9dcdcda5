import { describe, expect, it, test } from 'vitest';
import { nodeId, nodeNames } from '../core/ids.ts';
import { launchNode } from '../protocol/store-accessors.ts';
import { findLikelyCause } from './store-claims.ts';
import { defineConfig } from './define-config.ts';
import { defineStore } from './define-store.ts';
import type { StoreClient, StoreDefinition } from './definition.ts';
import { Redirect } from './failures.ts';

const define = (definition: StoreDefinition) => defineStore(definition).standalone;

const plain: StoreDefinition = {
  name: 'mykv',
  ports: { client: 8080 },
  command: () => ['./mykv'],
  client: () => ({ read: async () => null }),
  claim: 'linearizable',
};

const refusals: readonly (readonly [change: object, message: string])[] = [
  [{ comand: () => [] }, 'Unknown field of the store mykv "comand". Did you mean command?'],
  [{ command: './mykv' }, 'The field command of the store mykv must be a function; got "./mykv".'],
  [{ ports: undefined }, 'The field ports of the store mykv is missing.'],
  [{ client: undefined }, 'The field client of the store mykv is missing.'],
  [{ name: 'my kv' }, 'The name of a store must be a word such as my-store; got "my kv".'],
  [{ ports: { client: 0 } }, 'The client port of the store mykv must be a number from 1 to 65535; got 0.'],
  [{ ports: {} }, 'The ports of the store mykv must include a client port: { client: 8080 }.'],
  [
    { claim: 'linearisable' },
    'Unknown model in the field claim of the store mykv "linearisable". Did you mean linearizable?',
  ],
  [{ claim: [] }, 'The field claim of the store mykv must list at least one model.'],
  [{ claim: ['causal', 'prm'] }, 'Unknown model in the field claim of the store mykv "prm". Did you mean pram?'],
  [{ functions: ['wrte'] }, 'Unknown function of the store mykv "wrte". Did you mean write?'],
  [{ functions: 'read' }, 'The field functions of the store mykv must be a list; got "read".'],
  [{ functions: [] }, 'The field functions of the store mykv must list at least one function.'],
  [{ functions: [null] }, 'Unknown function of the store mykv "null".'],
  [{ survives: 'kills' }, 'Unknown value of survives in the store mykv "kills". Did you mean kill?'],
  [{ survives: () => undefined }, 'Unknown value of survives in the store mykv "undefined".'],
  [{ locksExpire: 1 }, 'The field locksExpire of the store mykv must be true or false; got 1.'],
  [
    { members: async () => [] },
    'The fields members and setMembers of the store mykv must be defined together. Add the missing one.',
  ],
  [
    { startBeforeAdd: true },
    'The field startBeforeAdd of the store mykv has no effect without members and setMembers.',
  ],
  [{ converges: true }, 'The field converges of the store mykv cannot be checked without peek.'],
  [{ anyMajorityServes: true }, 'The field anyMajorityServes of the store mykv cannot be checked without status.'],
  [{ roles: { a: {}, b: {} } }, 'The field count of the role a of the store mykv is missing.'],
  [{ roles: { a: { count: 0 } } }, 'The field count of the role a of the store mykv must be an integer from 1 to 99'],
  [{ roles: { a: { serve: false } } }, 'Unknown field of the role a of the store mykv "serve". Did you mean serves?'],
  [{ roles: { a: 3 } }, 'Define the role a of the store mykv as an object such as { count: 3 }; got 3.'],
  [{ roles: { a: { serves: false } } }, 'At least one role of the store mykv must serve clients.'],
  [{ roles: { a: {} }, ports: undefined }, 'The field ports of the role a of the store mykv is missing.'],
  [{ roles: { primary: {} } }, 'Rename the role primary of the store mykv: kill:primary already has another meaning.'],
  [{ roles: { a: { count: 2 }, b: {} }, nodeCount: 2 }, 'need at least 3 nodes (a: 2, b: 1 or more); got 2.'],
  [{ failoverWithin: 5000 }, 'The field failoverWithin of the store mykv must be in seconds'],
  [{ convergesWithin: 0 }, 'The field convergesWithin of the store mykv must be in seconds'],
  [{ isolation: 'serialisable' }, 'Unknown isolation of the store mykv "serialisable". Did you mean serializable?'],
];

describe('an invalid definition is rejected', () => {
  it.each(refusals)('%j', (change, message) => {
    expect(() => defineStore({ ...plain, ...change })).toThrow(message);
  });
});

it('rejects a client without functions, and lists the supported ones', async () => {
  const misnamed: object = { get: async () => null };
  const store = define({ ...plain, client: () => misnamed });
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  await expect(store.connect('127.0.0.1', 1, place)).rejects.toThrow(
    /^The client of the store mykv has no functions\. Implement at least one of: read, scan, write, delete, cas/,
  );
});

it('narrows the operations once a client has connected', async () => {
  const store = define(plain);
  expect(store.operations).toContain('write');
  await store.connect('127.0.0.1', 1, { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' });
  expect(store.operations).toEqual(['read']);
});

it('uses the declared functions before any client connects, and rejects a client that lacks one', async () => {
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  const store = define({ ...plain, functions: ['read'] });
  expect(store.operations).toEqual(['read']);
  await expect(define({ ...plain, functions: ['read', 'write'] }).connect('127.0.0.1', 1, place)).rejects.toThrow(
    'The client of the store mykv has no function write, which is listed in the field functions. Implement it or remove it from the list.',
  );
});

it('claims expiring locks only for runs without faults', () => {
  const store = define({ ...plain, functions: ['read', 'acquire', 'release'], locksExpire: true });
  const claims = store.claims({ bug: null, values: {} }, []);
  expect(claims.map(({ model, operations, assumes }) => ({ model, operations, assumes }))).toEqual([
    { model: 'linearizable', operations: ['read'], assumes: {} },
    { model: 'linearizable', operations: ['acquire', 'release'], assumes: { noFaults: true } },
  ]);
});

it('rejects a clock in seconds, and members that are not node names', async () => {
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  const all = [{ name: 'n1' as never, client: 'a:1', peer: 'a:2' }];
  const clock = async () => 1.8e9;
  const members = async () => ['a:1'];
  const store = define({ ...plain, clock, members, setMembers: async () => {} });
  const connection = await store.connect('127.0.0.1', 1, place);
  await expect(store.clock?.(connection)).rejects.toThrow('clock must return milliseconds since 1970; got 18');
  await expect(store.membership?.members(connection, all)).rejects.toThrow(
    'members must return a list of node names such as n1; got ["a:1"]',
  );
});

it('makes claims about transactions only if the definition does', async () => {
  const claimed = async (change: object) => {
    const store = define({ ...plain, client: () => ({ read: async () => null, txn: async () => [] }), ...change });
    await store.connect('127.0.0.1', 1, { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' });
    return store.claims({ bug: null, values: {} }, []).map(({ model, operations }) => [model, ...operations]);
  };
  expect(await claimed({})).toEqual([['linearizable', 'read']]);
  expect(await claimed({ isolation: 'serializable' })).toEqual([
    ['linearizable', 'read'],
    ['serializable', 'txn'],
  ]);
  expect(await claimed({ claim: 'serializable' })).toEqual([['serializable', 'read', 'txn']]);
});

it('rejects a misspelled field of the configuration', () => {
  expect(() => defineConfig({ system: [] } as object)).toThrow(
    'Unknown field of the configuration "system". Did you mean systems?',
  );
  expect(() => defineConfig({ workloads: [{}] } as object)).toThrow(/must be a list of objects that each have a name/);
});

it('restores a number that peek returns as a string', async () => {
  const store = define({ ...plain, peek: async () => '5' });
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  const connection = await store.connect('127.0.0.1', 1, place);
  expect(await store.peek?.(connection, 'k1')).toBe(5);
});

it('supports described options, and claims that depend on them', () => {
  const store = define({
    ...plain,
    options: { reads: { value: 'any', choices: ['any', 'leader'], summary: 'Who answers.' }, batch: 5 },
    claim: ({ reads }) => (reads === 'any' ? 'sequential' : 'linearizable'),
  });
  expect(store.options).toEqual([
    { name: 'reads', fallback: 'any', choices: ['any', 'leader'], summary: 'Who answers.' },
    { name: 'batch', fallback: 5, summary: '' },
  ]);
  const claimed = (reads: string) => store.claims({ bug: null, values: { reads } }, []).map(({ model }) => model);
  expect([claimed('any'), claimed('leader')]).toEqual([['sequential'], ['linearizable']]);
});

it('explains how to install a missing client package', async () => {
  const missing = Object.assign(new Error("Cannot find package 'no-such-client' imported from store.mjs"), {
    code: 'ERR_MODULE_NOT_FOUND',
  });
  const client = () => Promise.reject(missing);
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  await expect(define({ ...plain, client }).connect('127.0.0.1', 1, place)).rejects.toThrow(
    'The client of mykv needs a package that is not installed. Run: npm install no-such-client',
  );
});

it('uses `ready` to inspect a node if the store has no `status`', async () => {
  const place = { node: 'n1' as never, options: { bug: null, values: {} }, run: 'r' };
  const states = [false, true];
  const client = () => ({ read: () => Promise.reject(new Error('there is no table yet')) });
  const store = define({ ...plain, client, ready: async () => states.shift() ?? false });
  const connection = await store.connect('127.0.0.1', 1, place);
  await expect(store.inspect(connection)).rejects.toThrow('it is not ready');
  expect(await store.inspect(connection)).toEqual({ role: 'node' });
});

it('claims each model of a list', () => {
  const store = define({ ...plain, claim: () => ['monotonic-reads', 'monotonic-writes'] });
  const claims = store.claims({ bug: null, values: {} }, []);
  expect(claims.map(({ model }) => model)).toEqual(['monotonic-reads', 'monotonic-writes']);
});

const violation = { model: 'linearizable', functions: ['read'], faults: ['pause'], failover: false };
const cause = (likelyCause: (...given: never[]) => unknown) =>
  findLikelyCause({ name: 'mykv', likelyCause: likelyCause as () => string }, violation, { lease: 2 });

test('likelyCause receives the violation and the options', () => {
  expect(cause((...given) => JSON.stringify(given))).toBe(JSON.stringify([violation, { lease: 2 }]));
});

test('a loss after a power loss points to survives, unless the store has declared it', () => {
  const afterPowerLoss = { ...violation, faults: ['kill', 'power'], anomaly: 'lost write' };
  expect(findLikelyCause({ name: 'mykv' }, { ...afterPowerLoss, anomaly: 'write skew (G2-item)' }, {})).toBeUndefined();
  expect(findLikelyCause({ name: 'mykv' }, afterPowerLoss, {})).toContain("add survives: 'kill'");
  expect(findLikelyCause({ name: 'mykv', survives: 'power' }, afterPowerLoss, {})).toBeUndefined();
  expect(findLikelyCause({ name: 'mykv' }, { ...afterPowerLoss, writtenAfterPowerLoss: true }, {})).toBeUndefined();
  expect(findLikelyCause({ name: 'mykv' }, violation, {})).toBeUndefined();
});

test.each([undefined, null, false, ''])('%j means no cause', (nothing) => {
  expect(cause(() => nothing)).toBeUndefined();
});

test('a faulty likelyCause is reported and does not throw', () => {
  expect(
    cause(() => {
      throw new Error('oops');
    }),
  ).toMatchInlineSnapshot(`"Unknown: likelyCause of the store mykv failed: oops"`);
  expect(cause(() => Promise.reject(new Error('oops')))).toMatchInlineSnapshot(
    `"Unknown: likelyCause of the store mykv must return a string or undefined, and must not be async."`,
  );
});

describe('a store with different nodes', () => {
  const options = { bug: null, values: {} };
  const second = { name: nodeId('n2'), client: '10.0.0.2:80', peer: '10.0.0.2:90', host: '127.0.0.1', port: 5002 };
  const place = { node: nodeId('n1'), nodes: [second], options, run: 'r' };
  const layout = { nodes: nodeNames(4), options, life: 1, joins: false, directory: '/data' };
  const context = { ...layout, addressOf: String, clientOf: String, peerOf: String };

  it('assigns roles in order, and falls back to the fields of the store', () => {
    const store = define({
      ...plain,
      command: (me) => [`${me.role}${me.index}`],
      roles: { router: { count: 1, ports: { client: 1 }, command: () => ['route'] }, data: { serves: false } },
    });
    const nodes = nodeNames(store.nodeCount ?? 0).map((self) =>
      [
        ...launchNode(store, { ...context, self }).command,
        store.portsOf?.(self).clients,
        store.servesClients?.(self),
      ].join(),
    );
    expect(nodes).toEqual(['route,1,true', 'data0,8080,false', 'data1,8080,false', 'data2,8080,false']);
  });

  it.each([
    ['n2', 'n2'],
    ['10.0.0.2:80', 'n2'],
    ['http://10.0.0.2:90/key', 'n2'],
    [{ host: '127.0.0.1', port: 5002 }, 'n2'],
    ['10.0.0.9:80', null],
    [undefined, null],
  ])('resolves a redirect to %j, and counts the node as ready', async (to, redirect) => {
    const store = define({ ...plain, client: () => ({ read: () => Promise.reject(new Redirect('moved', to)) }) });
    const connection = await store.connect('127.0.0.1', 1, place);
    expect(await connection.request({ type: 'read', key: 'k' })).toEqual({
      type: 'error',
      code: 11,
      text: 'moved',
      redirect,
    });
    expect(await store.isReady?.(connection)).toBe(true);
  });

  it.each([
    [new Redirect(), true],
    [new Error('down'), false],
  ])('abstains from a peek only on a redirect: %s', async (error, abstains) => {
    const store = define({ ...plain, peek: () => Promise.reject(error) });
    const peeked = store.peek?.(await store.connect('127.0.0.1', 1, place), 'k');
    expect(await peeked?.catch((thrown: unknown) => store.isAbstention?.(thrown))).toBe(abstains);
  });

  it.each([
    [[], { role: 'node', groups: [] }],
    [
      { leader: true, term: 2, group: 0 },
      { role: 'leader', groups: [{ name: '0', leads: true, term: 2 }] },
    ],
    [
      [{ leader: true }],
      'Error: the status function failed: it must return the name of each group; got group: undefined',
    ],
  ])('converts the status %j', async (status, expected) => {
    const store = define({ ...plain, status: async () => status });
    expect(await store.inspect(await store.connect('127.0.0.1', 1, place)).catch(String)).toEqual(expected);
  });
});

test('a client may have helpers with the names of the functions for scans, logs and watches', () => {
  class Client implements StoreClient {
    readonly poll = 50;
    scan = (cursor: number): Promise<string> => this.send(`SCAN ${cursor}`);
    read = (key: string): Promise<string> => this.send(`GET ${key}`);
    deleteKey = (key: string): Promise<string> => this.send(`DEL ${key}`);
    private send(command: string): Promise<string> {
      return Promise.resolve(command);
    }
  }
  const base = { name: 'mykv', ports: { client: 8080 }, command: () => ['./mykv'] };

  const stores = [
    defineStore({ ...base, claim: 'linearizable', client: () => new Client() }),
    defineStore({ ...base, claim: 'log-integrity', client: () => ({ send: async (key) => key.length }) }),
  ];

  expect(stores.map(({ standalone }) => standalone.workloadFor?.({}))).toEqual([undefined, 'log']);
});
