import { expect, it } from 'vitest';
import {
  checkCommand,
  diskSweepCommand,
  exploreCommand,
  networkSweepCommand,
  replayCommand,
  testCommand,
} from '../../frontend/commands.ts';
import { type Flags, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { formatCommand } from '../../frontend/options/work-flags.ts';
import type { CallRequest } from '../call-thread.ts';
import { checkOptions, spellOptions } from './call-options.ts';

const commands = {
  test: testCommand,
  explore: exploreCommand,
  'sweep disk': diskSweepCommand,
  'sweep network': networkSweepCommand,
  replay: replayCommand,
  check: checkCommand,
};

async function read(command: CallRequest['command'], options: CallRequest['options']) {
  const flags: Flags = await commands[command].flags(noChoices);
  const given = checkOptions({ command, options }, flags);
  const line = formatCommand('', spellOptions(given, flags), { assertions: undefined }).replace(/^.*?(?=--)/, '');
  return { options: readOptions<object>(flags, given), line };
}

it.each([
  [
    'test',
    { timeLimit: '1m', nemesis: 'kill, pause', seed: undefined },
    { timeLimit: 60, nemesis: ['kill', 'pause'] },
    "--time-limit 1m --nemesis 'kill, pause'",
  ],
  [
    'test',
    { set: { keys: 2, safe: false, lease: undefined }, network: {} },
    { set: { keys: 2, safe: false } },
    '--set keys=2 --set safe=false',
  ],
  [
    'test',
    { network: { delay: '1-20', loss: 0.1 }, set: 'keys=2' },
    { network: { delay: '1-20', loss: 0.1 }, set: { keys: '2' } },
    '--network delay=1-20,loss=0.1 --set keys=2',
  ],
  [
    'test',
    { nodes: ['a:1', 'b:2'], binArg: ['-x', 'a,b'] },
    { nodes: ['a:1', 'b:2'], binArg: ['-x', 'a,b'] },
    '--nodes a:1,b:2 --bin-arg=-x --bin-arg a,b',
  ],
  [
    'explore',
    { shrink: false, for: 90, shard: '2/5' },
    { shrink: false, for: { seconds: 90, text: '90s' }, shard: { index: 2, count: 5 } },
    '--no-shrink --for 90 --shard 2/5',
  ],
  [
    'sweep network',
    { hold: '1m', failOn: 'crash' },
    { hold: 60, failOn: ['crash'] },
    '--shrink --hold 1m --fail-on crash',
  ],
  ['check', { init: '0', independent: false }, { init: '"0"', independent: false }, `--init '"0"' --no-independent`],
] as const)('%s reads %j', async (command, given, options, line) => {
  expect(await read(command, given)).toMatchObject({ options, line });
});

it.each([
  ['test', { 'time-limit': 3 }, 'Unknown option of test "time-limit". Did you mean timeLimit?'],
  ['explore', { singal: undefined }, 'Unknown option of explore "singal". Did you mean signal?'],
  ['sweep disk', { hold: 3 }, 'Unknown option of sweep disk "hold".'],
  ['explore', { latency: 3 }, 'Unknown option of explore "latency".'],
  ['test', { liveness: 'false' }, "The option liveness must be true or false; got 'false'."],
  ['test', { nemesis: [] }, 'The option nemesis must be a list of at least one name; got [].'],
  ['test', { nemesis: [null] }, 'The option nemesis must be a string or a list of strings; got [ null ].'],
  ['test', { seed: null }, 'The option seed must be a string or a number; got null.'],
  ['test', { store: true }, 'The option store must be a path; got true.'],
  ['test', { set: new Map() }, 'The option set must be an object of strings, numbers and booleans; got Map(0) {}.'],
  ['replay', { system: 'raft' }, 'The option system of replay must be a definition. To name its file, use config.'],
] as const)('%s refuses %j', async (command, options, message) => {
  await expect(read(command, options)).rejects.toThrow(message);
});
