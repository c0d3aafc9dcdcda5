import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { CommandFailure, CommandStep } from '../../../../src/core/command-steps.ts';
import { writeRaceScript, writeScript } from './shell-script.ts';
import type { RedisCommand } from './syntax.ts';

/** Runs the steps on one node, which gets the given port. The failure was a difference in the key `h`, unless `more` says otherwise. */
async function runScript(
  port: number,
  steps: readonly CommandStep<RedisCommand>[],
  more: Partial<CommandFailure<RedisCommand>> = {},
  env = {},
) {
  const input = writeScript({
    nodes: ['n1'],
    options: { 'rewrite-bytes': 1024 },
    object: 'h',
    hasCrashed: false,
    steps,
    ...more,
  });
  const result = await execa('sh', ['-c', input], { env: { PORT: String(port - 1), ...env }, reject: false });
  rmSync(/The logs are in (\S+)\.$/.exec(result.stdout)![1]!, { recursive: true });
  return result;
}

async function listen() {
  const server = createServer((socket) => socket.on('error', () => {}).end('+PONG\r\n')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

const send = (command: RedisCommand) => ({ type: 'command', command, node: 'n1' }) as const;

async function findPort(): Promise<number> {
  const { server, port } = await listen();
  await once(server.close(), 'close');
  return port;
}

const dump = { type: 'dump' } as const;
const fault = (nemesis: string) =>
  (['inject', 'heal'] as const).map((type) => ({ type, nemesis, variant: 'one', nodes: ['n1'] }));
const write = send({ batch: 'pipeline', commands: [['HSET', 'h', "it's", '<x*500>'], ['PING']] });
const withoutLog = send(['CONFIG', 'SET', 'appendonly', 'no']);
const delivery = [
  send(['XADD', 'h', '1-1', 'a', '1']),
  send(['XGROUP', 'CREATE', 'h', 'g', '0']),
  send(['XGROUP', 'CREATECONSUMER', 'h', 'g', 'bob']),
  send(['XREADGROUP', 'GROUP', 'g', 'alice', 'STREAMS', 'h', '>']),
];
const claim = { ...send(['XCLAIM', 'h', 'g', 'bob', '0', '1-1']), keepsDump: 'neutral' } as const;
const rejected = (...words: [string, ...string[]]) => ({ ...send(words), keepsDump: 'rejected' }) as const;

test.each([
  ['data that survives a restart', [write, dump, ...fault('stop'), dump], 0, /:1\r\n\+PONG.*does not show/s],
  ['data that a restart loses', [withoutLog, write, dump, ...fault('kill'), dump], 1, /before.*"it's".*h is missing/s],
  ['a command that is accepted this time', [rejected('SET', 'h', '1'), dump], 125, /not rejected/],
  [
    'a command that is unknown this time',
    [{ ...send(['NEWER', 'h']), reply: 'accepted' } as const, dump],
    125,
    /not accepted/,
  ],
  [
    'a key that expires',
    [send(['SET', 'h', '1', 'PX', '900']), dump, { ...send(['BLPOP', 'l', '1']), keepsDump: 'neutral' } as const, dump],
    125,
    /has expired/,
  ],
  [
    'a rejected command with an effect',
    [rejected('EVAL', "redis.call('SET', 'h', 1) error()", '0'), dump],
    1,
    /has changed/,
  ],
  ['a time that may have passed', [send(['SET', 'h', '1', 'EXAT', '1790000000']), dump], 125, /The logs/],
  ['a pending entry that changes its owner', [...delivery, dump, claim, dump], 1, /^-.*alice.*^\+.*bob/ms],
  ['a fault that it cannot inject', [...fault('partition'), dump], 125, /The logs/],
])('the script judges %s', async (_, steps, code, output) => {
  const { exitCode, stdout, stderr } = await runScript(await findPort(), steps);
  expect([exitCode, stdout + stderr]).toEqual([code, expect.stringMatching(output)]);
});

test.each([
  [['SHUTDOWN'], 1],
  [['PING'], 0],
] as const)('the script of a crash exits after %j with %i', async (command, code) => {
  expect((await runScript(await findPort(), [send(command)], { object: undefined, hasCrashed: true })).exitCode).toBe(
    code,
  );
});

test.each([
  ['0', 1],
  ['0.1', 0],
])('the script of an unanswered pipeline, which blocks for %s s, exits with %i', async (time, code) => {
  const commands = [
    ['ECHO', 'a\r\n*9'],
    ['MGET', 'a', 'b'],
    ['BLPOP', 'l', time],
  ];
  const steps = [{ ...send({ batch: 'pipeline', commands }), isOffending: true } as const];
  const { exitCode } = await runScript(
    await findPort(),
    steps,
    { object: undefined, rule: 'unanswered' },
    { WAIT: '2' },
  );
  expect(exitCode).toBe(code);
});

const ownStart = (folder: string) => ({
  node: 'n1',
  folder: '/tmp/data/n1',
  client: '127.0.0.1:7701',
  command: ['redis-server', '--bind', '127.0.0.1', '--port', '7701', '--save', '', '--dir', folder],
  environment: {},
  files: {},
});

test.each([
  ['its own settings, which lose the key', ownStart('/tmp/data/n1'), 1],
  ['plain settings, because it names another folder', ownStart('/var/lib/other'), 0],
  ['plain settings, because it needs a file', { ...ownStart('/tmp/data/n1'), files: { 'my.conf': '' } }, 0],
  ['plain settings, which prove nothing about another image', { ...ownStart(''), command: [], image: 'kvrocks' }, 125],
])('the script starts a node with %s', async (_, start, code) => {
  const { exitCode } = await runScript(await findPort(), [write, dump, ...fault('stop'), dump], { starts: [start] });
  expect(exitCode).toBe(code);
});

test('an error of the shell is no verdict', async () => {
  expect((await runScript(await findPort(), [dump], {}, { WAIT: '08' })).exitCode).toBe(125);
});

test('the script leaves a server alone that it has not started', async () => {
  const { server, port } = await listen();
  const { exitCode, stderr } = await runScript(port, [send(['FLUSHALL'])]).finally(() => server.close());
  expect([exitCode, stderr]).toEqual([125, expect.stringContaining('is in use')]);
});

test('the script cannot tell without bash, which sends its pipeline', async () => {
  const script = writeScript({ nodes: ['n1'], options: {}, object: 'h', hasCrashed: false, steps: [write, dump] });
  const withoutBash = 'command() { [ "$2" != bash ] && type "$2"; }';
  const env = { PORT: String((await findPort()) - 1) };
  const { exitCode, stdout, stderr } = await execa('sh', ['-c', `${withoutBash}\n${script}`], { env, reject: false });
  rmSync(/The logs are in (\S+)\.$/.exec(stdout)![1]!, { recursive: true });
  expect([exitCode, stderr]).toEqual([125, expect.stringContaining('needs bash')]);
});

test.each([
  ['two increments', ['INCR', 'n'], 0],
  // No two runs have the same reply, which stands in for a server with a race.
  ['a result that no serial run gives', ['TIME'], 1],
])("a race's script judges %s", async (_, command, exitCode) => {
  const race = { setup: [['SET', 'n', '"$@\n']], sessions: [[['DEL', 'n'], command], [['INCR', 'n']]] };
  const orders = [
    [0, 1, 2],
    [0, 2, 1],
    [2, 0, 1],
  ];
  const script = writeRaceScript({
    nodes: ['n1'],
    options: {},
    race,
    orders,
    objects: ['n'],
    model: 'linearizable',
    result: { replies: [], spans: [] },
  });
  const env = { PORT: String((await findPort()) - 1), RUNS: '50' };
  const result = await execa('sh', ['-c', script], { env, reject: false });
  rmSync(/The logs are in (\S+)\.$/.exec(result.stdout)![1]!, { recursive: true });
  expect(result.exitCode).toBe(exitCode);
});
