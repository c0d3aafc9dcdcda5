import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { CommandStep } from '../../../../src/core/command-steps.ts';
import { writeScript } from './shell-script.ts';
import type { RedisCommand } from './syntax.ts';

/** Runs the steps on one node, which gets the given port. The failure was a difference in the key `h`, or a crash. */
async function runScript(port: number, steps: readonly CommandStep<RedisCommand>[], hasCrashed = false) {
  const object = hasCrashed ? undefined : 'h';
  const input = writeScript({ nodes: ['n1'], options: { 'rewrite-bytes': 1024 }, object, hasCrashed, steps });
  const result = await execa('sh', ['-c', input], { env: { PORT: String(port - 1) }, reject: false });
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
  ['data that a restart loses', [withoutLog, write, dump, ...fault('kill'), dump], 1, /before:.*"it's".*h is missing/s],
  ['a command that is accepted this time', [rejected('SET', 'h', '1'), dump], 0, /does not show/],
  [
    'a rejected command with an effect',
    [rejected('EVAL', "redis.call('SET', 'h', 1) error()", '0'), dump],
    1,
    /has changed/,
  ],
  ['a time that may have passed', [send(['SET', 'h', '1', 'EXAT', '1790000000']), dump], 125, /The logs/],
  ['a pending entry that changes its owner', [...delivery, dump, claim, dump], 1, /before:.*alice.*n1:.*bob/s],
  ['a fault that it cannot inject', [...fault('partition'), dump], 125, /The logs/],
])('the script judges %s', async (_, steps, code, output) => {
  const { exitCode, stdout } = await runScript(await findPort(), steps);
  expect([exitCode, stdout]).toEqual([code, expect.stringMatching(output)]);
});

test.each([
  [['SHUTDOWN'], 1],
  [['PING'], 0],
] as const)('the script of a crash exits after %j with %i', async (command, code) => {
  expect((await runScript(await findPort(), [send(command)], true)).exitCode).toBe(code);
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
