import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { CommandStep } from '../../../../src/core/store-commands.ts';
import { writeScript } from './shell-script.ts';
import type { RedisCommand } from './syntax.ts';

/** Runs the steps on one node, which gets the given port. */
async function runScript(port: number, steps: readonly CommandStep<RedisCommand>[]) {
  const input = writeScript({ nodes: ['n1'], options: { 'rewrite-bytes': 1024 }, object: 'h', steps });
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

test('the script sends its commands, restarts the server and shows the key', async () => {
  const { server, port } = await listen();
  await once(server.close(), 'close');
  const stop = { nemesis: 'stop', variant: 'one', nodes: ['n1'] };
  const { stdout } = await runScript(port, [
    send({ batch: 'pipeline', commands: [['HSET', 'h', "it's", '<x*500>'], ['PING']] }),
    { type: 'inject', ...stop },
    { type: 'heal', ...stop },
    send(['CONFIG', 'GET', 'auto-aof-rewrite-min-size']),
    { type: 'dump' },
  ]);
  expect(stdout).toMatch(/:1\r\n\+PONG.*"1024".*n1: .*"it's" 2\) "x+\.\.\. \(\d+ 5\d\d\)/s);
});

test('the script leaves a server alone that it has not started', async () => {
  const { server, port } = await listen();
  const { exitCode, stderr } = await runScript(port, [send(['FLUSHALL'])]).finally(() => server.close());
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('is in use')]);
});
