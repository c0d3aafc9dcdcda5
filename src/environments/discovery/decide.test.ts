import { expect, test } from 'vitest';
import { formatEntry } from '../../protocol/member-entries.ts';
import type { PermanentError } from '../stores/permanent-errors.ts';
import { type ObservedMember, type Survey, decide } from './decide.ts';

/** A running service that does not answer. All services share one image, so only measurements tell them apart. */
const service = (
  name: string,
  program: string,
  listening: readonly number[],
  more: Partial<ObservedMember> = {},
): ObservedMember => ({
  name,
  software: 'image',
  command: program,
  dependsOn: [],
  candidate: { name, use: 'operations', isOpen: true },
  declaresPorts: false,
  state: 'running',
  processes: ['/bin/sh /entrypoint.sh', program],
  listening,
  connectsTo: [],
  accepted: [],
  port: undefined,
  hasUntriedPorts: false,
  problem: undefined,
  permanent: [],
  service: name,
  ...more,
});
const db = (name: string, more: Partial<ObservedMember> = {}): ObservedMember =>
  service(name, '/usr/bin/db', [5432, 8008], { port: 5432, ...more });
const pair = [db('db1'), db('db2', { connectsTo: ['db1'] })];

/** Returns the decision as text. By default, all answering services hold the same data. */
function outcome(services: readonly ObservedMember[], more: Partial<Survey> = {}): string {
  const groups = [services.filter(({ port }) => port !== undefined).map(({ name }) => name)];
  const decision = decide({ services, groups, isListed: false, changedAt: 5, quietFor: 0, startWithin: 300, ...more });
  if (decision.kind === 'found') return decision.entries.map(formatEntry).join();
  return decision.kind === 'wait'
    ? `wait: ${[decision.reason, ...decision.details].join('. ')}`
    : `error: ${decision.message}`;
}

test('gives dependencies only faults, leaves a proxy alone, and awaits a job', () => {
  const services = [
    service('a-store', 'etcd', [2379], { connectsTo: ['b-store'] }),
    service('b-store', 'etcd', [2379]),
    db('db1', { connectsTo: ['a-store'] }),
    db('db2', { connectsTo: ['db1'], dependsOn: ['zk1'] }),
    service('front', 'haproxy -f x', [5432], { port: 5432, connectsTo: ['db1', 'a-store'] }),
    service('seed', 'db', [], { state: 'finished' }),
    service('zk1', 'java', [2181]),
  ];
  expect(outcome(services)).toBe(
    'db1:5432,db2:5432,a-store:2379:faults,b-store:2379:faults=a-store,zk1:2181:faults,seed:job',
  );
});

test("gives a broker the port that its clients use, and not its peers' or a monitor's", () => {
  const broker = (name: string, peer: string) =>
    service(name, 'beam.smp', [4369, 5552, 5672, 25_672], {
      connectsTo: [peer],
      accepted: [
        { port: 4369, from: peer },
        { port: 5552, from: 'monitor' },
        { port: 5672, from: 'worker' },
      ],
    });
  const services = [
    service('web', 'gunicorn', [8000], { port: 8000, dependsOn: ['mq1'] }),
    broker('mq1', 'mq2'),
    broker('mq2', 'mq1'),
    service('worker', 'celery', [], { connectsTo: ['mq1', 'mq2'], restartsAlways: true }),
    service('monitor', 'prometheus', [9090], { software: 'other' }),
  ];
  expect(outcome(services, { quietFor: 60 })).toBe('web:8000,mq1:5672:faults,mq2:5672:faults,worker:faults');
});

test('takes a replica that only connects to its primary for a node, not for a proxy', () => {
  const replica = service('replica', 'db --follow db1', [5432], { port: 5432, connectsTo: ['db1'], software: 'other' });
  expect(outcome([db('db1'), replica])).toBe('db1:5432,replica:5432');
});

test('waits for managers to find each other, and gives them faults', () => {
  const watcher = (name: string, connectsTo: readonly string[]) => service(name, 'watcher', [26_379], { connectsTo });
  expect([
    outcome([...pair, watcher('w1', ['db1']), watcher('w2', ['db1'])]),
    outcome([...pair, watcher('w1', ['db1', 'w2']), watcher('w2', ['db1'])]),
  ]).toEqual(['wait: w1, w2 (listening)', 'db1:5432,db2:5432,w1:26379:faults,w2:26379:faults']);
});

test('does not wait for a dashboard or an idle tool', () => {
  const dashboard = service('ui', 'grafana', [3000], { software: 'ui', connectsTo: ['db1'] });
  expect(outcome([...pair, dashboard, service('tool', 'sleep infinity', [])])).toBe('db1:5432,db2:5432');
});

test.each([
  ['has not started', db('db3', { port: undefined, listening: [], state: 'waiting' })],
  ['sleeps before it starts', service('db3', 'sleep 60', [])],
  ['listens only for its peers', service('db3', 'db --join', [8008])],
])('waits for a replica that %s', (_title, late) => {
  expect(outcome([...pair, late], { quietFor: 299 })).toMatch(/^wait: db3 /);
});

test('never leaves out a replica that does not answer', () => {
  expect(outcome([...pair, db('db3', { port: undefined, problem: 'it is loading' })], { quietFor: 300 }))
    .toMatchInlineSnapshot(`
    "error: The client works on db1, db2, but not on similar services within 300 s:
      db3 listens on 5432, 8008 (it is loading).
    If they are slow, raise startWithin. To test without them, add --services db1:5432,db2:5432."
  `);
  expect(outcome([...pair, db('db3', { port: undefined, state: 'failed' })])).toBe('error: db3 has exited.');
});

test('leaves out an unrelated cache, but only after allowing for replication lag', () => {
  const services = [db('cache', { command: 'db --cache' }), ...pair];
  const groups = [['cache'], ['db1', 'db2']];
  expect([0, 15].map((quietFor) => outcome(services, { groups, quietFor }))).toEqual([
    'wait: a value written to db1, db2 has not reached cache',
    'db1:5432,db2:5432',
  ]);
});

test('asks which group to test, also if a lone service looks like a replica', () => {
  const groups = [['db3'], ['db2', 'db1']];
  expect(outcome([...pair, db('db3')], { groups, quietFor: 30 })).toMatchInlineSnapshot(`
    "error: The client works on 2 groups of services that do not share their data. Choose one:
      --services db1:5432,db2:5432
      --services db3:5432
    If they are one store, which is sharded or fails to replicate, add --services db1:5432,db2:5432,db3:5432."
  `);
  const other = db('db2', { software: 'other' });
  expect(outcome([db('db1'), other], { groups: [['db1'], ['db2']], quietFor: 30 })).toMatch(/^error: .* 2 groups/);
});

test('needs no markers for listed services, and gives only faults to one that speaks another protocol', () => {
  const services = [...pair, service('arbiter', 'arbiter', [7000], { software: 'other' })];
  expect(outcome(services, { isListed: true, groups: null })).toBe('db1:5432,db2:5432,arbiter:7000:faults');
});

test('lists what each service does if none answers', () => {
  const services = [db('db1', { port: undefined, problem: 'on 5432, wrong password' }), service('db2', 'db', [])];
  expect(outcome(services, { quietFor: 300 })).toMatchInlineSnapshot(`
    "error: The client works on no service after 300 s (startWithin):
      db1 listens on 5432, 8008 (on 5432, wrong password).
      db2 listens on no port that other containers can reach.
    Fix the errors above, or check the client. A read of a missing key must return null.
    If the nodes form a cluster only after a manual step, such as rs.initiate() with docker exec, add that step as a job in a second file (--compose compose.yaml,init.yaml). If you use --services, add init:job to it.
      services:
        init:
          image: IMAGE # any image that has the command
          depends_on: [db1]
          restart: on-failure
          entrypoint: [sh, -c, COMMAND] # connects to db1, not to localhost"
  `);
});

test('makes a service that is named like a node that node', () => {
  expect(outcome([db('hub'), db('n1'), db('n2'), db('n9')])).toBe('n1:5432,n2:5432,hub:5432,n9:5432');
});

test('stops at a rejected login, and at another store unless a service may still open the right port', () => {
  const failing = (name: string, error: PermanentError) =>
    service(name, name, [80], { permanent: [{ port: 80, error }] });
  const limitMs = 15_000;
  const login = failing('db', { kind: 'login', message: 'db rejected the login', limitMs });
  const etcd = failing('dcs', { kind: 'protocol', title: 'etcd', client: 'etcd', limitMs });
  const web = failing('patroni', { kind: 'protocol', title: 'HTTP', client: undefined, limitMs });
  expect([[etcd, web, login], [etcd], [etcd, web]].map((services) => outcome(services))).toMatchInlineSnapshot(`
    [
      "error: db rejected the login.
    No node has accepted a login. If the store needs more than 15 s to get past this, add --timing start=60s.",
      "error: dcs:80 speaks the etcd protocol, which the client does not. Use --client etcd, or give another port.
    If the store needs more than 15 s to get past this, add --timing start=60s.",
      "wait: dcs, patroni (listening)",
    ]
  `);
});

test('advises a job if the nodes share no data, unless one has run', () => {
  const nodes = [db('db1'), db('db2')];
  const more = { groups: [['db1'], ['db2']], quietFor: 30 };
  expect(outcome(nodes, more)).toContain('depends_on: [db1, db2]');
  expect(outcome([...nodes, service('init', 'db', [], { state: 'finished' })], more)).not.toContain('depends_on');
  expect(outcome([db('db1', { port: undefined })], { quietFor: 31 })).toMatch(/^wait: .* add it as a job/);
});

test('gives faults to the workers of an application, without waiting for them to listen', () => {
  const api = { service: 'api', port: 8080, connectsTo: ['db'] };
  const services = [
    service('api-1', 'node api.js', [8080], api),
    service('api-2', 'node api.js', [8080], api),
    service('db', 'redis-server', [6379], { software: 'redis' }),
    service('worker', 'node worker.js', [], { connectsTo: ['db'], restartsAlways: true }),
  ];
  const entries = 'api-1:8080,api-2:8080,db:6379:faults,worker:faults';
  expect(outcome(services, { quietFor: 6 })).toBe(entries);
  const withJob = [...services, service('seed', 'node seed.js', [], { connectsTo: ['db'] })];
  expect(outcome(withJob, { quietFor: 6 })).toMatch(/^wait: /);
  expect(outcome(withJob, { quietFor: 999 })).toBe(entries);
});

test('finds the workers of an application whose replicas are separate services', () => {
  const api = (name: string) => service(name, 'node api.js', [8080], { port: 8080, connectsTo: ['db'] });
  const worker = service('worker', 'node worker.js', [], { connectsTo: ['db'], restartsAlways: true });
  const services = [api('api1'), api('api2'), service('db', 'redis-server', [6379], { software: 'redis' }), worker];
  expect(outcome(services, { quietFor: 6 })).toBe('api1:8080,api2:8080,db:6379:faults,worker:faults');
});

const exporter = service('exporter', 'exporter', [], { software: 'exporter', state: 'failed', isLooping: true });

test.each<[string, ObservedMember, string]>([
  ['does not listen yet', service('kv', 'kv', []), 'wait'],
  ['listens, but does not answer yet', service('kv', 'kv', [8080]), 'wait'],
  ['depends on the looping service', service('kv', 'kv', [8080], { dependsOn: ['exporter'] }), 'error'],
  ['is idle', service('kv', 'sleep infinity', []), 'error'],
  ['has finished', service('kv', 'kv', [], { state: 'finished' }), 'error'],
])('a long crash loop next to a service that %s', (_title, other, kind) => {
  expect(outcome([exporter, other], { quietFor: 40 }).split(':')[0]).toBe(kind);
});

test('a crash loop ends the discovery once the other services have listened for a minute without answering', () => {
  expect(outcome([exporter, service('db', 'db', [5432])], { quietFor: 60 }).split(':')[0]).toBe('error');
});

test('a wait groups the services by state, leads with an error, and keeps its text apart', () => {
  const services = ['app', 'monitor', 'node1', 'node2'].map((name) =>
    name === 'monitor' ? service(name, 'db', [5432], { problem: 'on 5432, denied' }) : service(name, 'db', []),
  );
  expect(decide({ services, groups: null, isListed: false, changedAt: 5, quietFor: 0, startWithin: 300 })).toEqual({
    kind: 'wait',
    reason: 'monitor (client error); app, node1, node2 (no reachable port)',
    details: ['monitor listens on 5432 (on 5432, denied)'],
    needsMarkers: false,
  });
});
