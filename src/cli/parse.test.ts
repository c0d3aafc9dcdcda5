import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { noChoices } from '../frontend/options/flag.ts';
import { commands, findCommand, joinKind } from './commands.ts';
import { parseFlags } from './parse.ts';

async function parse(line: string): Promise<unknown> {
  const [word, ...args] = joinKind(line.split(' '), 0);
  const found = findCommand(word);
  if (found === undefined) throw new Error(`Unknown command in: ${line}`);
  const [name, command] = found;
  return parseFlags(args, { name, flags: await command.flags(noChoices), positional: command.positional });
}

test("Jepsen's --test-count is --seeds", async () => {
  expect(await parse('test --test-count 3')).toEqual(await parse('test --seeds 3'));
});

test('positional arguments stay strings, even a dash or a number', async () => {
  expect(await parse('check - --json')).toEqual({ path: '-', json: true });
  expect(await parse('merge 01 2 --store all')).toEqual({ stores: ['01', '2'], store: 'all' });
  expect(await parse('list --claims raft')).toEqual({ name: 'raft', claims: true });
});

test.each([
  ['replay --test-count 3', 'Unknown flag of harness replay "--test-count".'],
  ['sweep disk --hold 3', 'Unknown flag of harness sweep disk "--hold".'],
  ['sweep network --bin x', 'Unknown flag of harness sweep network "--bin".'],
  ['sweep network --nemesis packets', 'Unknown flag of harness sweep network "--nemesis".'],
  ['test --system', '--system needs a value. See harness test --help-all.'],
  ['test --set', '--set needs a value. See harness test --help-all.'],
  ['test --seed --json', '--seed needs a value.'],
  ['test --no-system', 'Unknown flag of harness test "--no-system".'],
  ['test -x', 'Unknown flag of harness test "-x".'],
  ['test -5x', 'Unknown flag of harness test "-5".'],
  ['test --constructor', 'Unknown flag of harness test "--constructor".'],
  ['logs --all=yes', '--all takes no value. Write --all or --no-all.'],
  ['test --json out.json', 'Unexpected argument "out.json". To name a file, write --json=out.json.'],
  ['replay --repeat 1 --repeat 2', '--repeat was given twice. Keep one.'],
  ['replay a b', 'Unexpected argument "b". See harness replay --help.'],
])('harness %s is rejected', async (line, message) => {
  await expect(parse(line)).rejects.toThrow(message);
});

test('--json prints, saves a file, or does both', async () => {
  expect(await parse('merge --json=a.json --json b')).toEqual({ stores: ['b'], json: true, 'json-file': 'a.json' });
  expect(await parse('merge --json=false')).toEqual({ stores: [], json: false });
});

test('every example in the help parses', async () => {
  const lines = Object.values(commands).flatMap(({ examples }) => examples.map(([line]) => line.replace(/ >>.*/, '')));
  for (const line of lines) await expect(parse(line)).resolves.toBeDefined();
});

test('every command in the guide to sweeps parses', async () => {
  const guide = readFileSync(new URL('../../docs/guides/sweep.md', import.meta.url), 'utf8');
  const lines = Array.from(guide.matchAll(/^ {4}\S.*?harness (.*)/gm), ([, line = '']) => line);
  expect(lines).not.toEqual([]);
  for (const line of lines) await expect(parse(line)).resolves.toBeDefined();
});
