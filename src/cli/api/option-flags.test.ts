import { expect, it } from 'vitest';
import type { CallRequest } from '../../api/call-thread.ts';
import { type Command, commands } from '../commands.ts';
import { noChoices } from '../flag-definitions.ts';
import { parseFlags } from '../parse.ts';
import { toFlagValues } from './option-flags.ts';

const loadFlags = async (command: CallRequest['command']) => await (commands[command] as Command).flags(noChoices);

it.each([
  ['test', { timeLimit: 3, nemesis: ['kill', 'pause'], seed: undefined }, '--time-limit 3 --nemesis kill,pause'],
  ['test', { set: { keys: 2, safe: false, lease: undefined }, network: {} }, '--set keys=2 --set safe=false'],
  ['test', { network: { delay: '1-20', loss: 0.1 }, set: 'keys=2' }, '--network delay=1-20,loss=0.1 --set keys=2'],
  ['test', { nodes: ['a:1', 'b:2'], binArg: ['-x', 'a,b'] }, '--nodes a:1,b:2 --bin-arg=-x --bin-arg a,b'],
  ['test', { compose: ['a.yaml', 'b.yaml'], client: 'c.mjs' }, '--compose a.yaml,b.yaml --client c.mjs'],
  ['explore', { shrink: false, keepGoing: true, for: '5m' }, '--no-shrink --keep-going --for 5m'],
  ['check', { init: '0', independent: false }, '--init "0" --no-independent'],
] as const)('%s with %j has the values of %s', async (command, options, line) => {
  const flags = await loadFlags(command);
  const parsed = parseFlags(line.split(' '), { name: command, flags, positional: undefined });
  expect(toFlagValues({ command, options }, flags)).toEqual(parsed);
});

it.each([
  ['test', { 'time-limit': 3 }, 'Unknown option of test "time-limit". Did you mean timeLimit?'],
  ['explore', { singal: undefined }, 'Unknown option of explore "singal". Did you mean signal?'],
  ['test', { liveness: 'false' }, "The option liveness must be true or false; got 'false'."],
  ['test', { nemesis: [] }, 'The option nemesis must be a list of at least one name; got [].'],
  ['test', { nemesis: [null] }, 'The option nemesis must be a string or a list of strings; got [ null ].'],
  ['test', { seed: null }, 'The option seed must be a string or a number; got null.'],
  ['test', { store: true }, 'The option store must be a path; got true.'],
  ['test', { set: new Map() }, 'The option set must be an object of strings, numbers and booleans; got Map(0) {}.'],
  ['replay', { system: 'raft' }, 'The option system of replay must be a definition. To name its file, use config.'],
] as const)('%s refuses %j', async (command, options, message) => {
  const flags = await loadFlags(command);
  expect(() => toFlagValues({ command, options }, flags)).toThrow(message);
});
