/** `bin/harness` checks a history file with a bundle of its own. These tests compare it with the whole program. */
import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandResult, TempProject, program } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
  const readOf = (value: number): string =>
    `0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t${value}\n`;
  writeFileSync(project.path('good.txt'), readOf(1));
  writeFileSync(project.path('bad.txt'), readOf(2));
  writeFileSync(project.path('ids.txt'), '0\t:invoke\t:generate\tnil\n0\t:ok\t:generate\t7\n');
});
afterAll(() => project[Symbol.dispose]());

const withoutTimes = ({ out, ...rest }: CommandResult): CommandResult => ({
  ...rest,
  out: out.replaceAll(/[\d.]+ m?s\b/g, 'TIME'),
});

it.each([
  ['check good.txt', 0],
  ['check bad.txt --model register', 1],
  ['check ids.txt', 2],
  ['check good.txt --model regster --json', 254],
  ['check good.txt --config harness.config.ts', 254],
  ['check good.txt --claim causal', 0],
  ['check ids.txt --workload unique-id', 254],
  ['check good.txt --html page.html', 0],
])('harness %s exits with %i', async (line, code) => {
  const words = line.split(' ');
  const result = withoutTimes(await project.harness(...words));
  expect(result).toEqual({ ...withoutTimes(await project.inProcess(...words)), code });
});

it('loads no slow built-in module', async () => {
  writeFileSync(
    project.path('list.cjs'),
    `const { length } = process.moduleLoadList;
    process.on('exit', () => require('fs').writeSync(2, process.moduleLoadList.slice(length).join('\\n')));`,
  );
  const words = ['--require', './list.cjs', program, 'check', 'good.txt'];
  const { stderr } = await execa(process.execPath, words, { cwd: project.folder });
  expect(stderr.match(/(?<=^NativeModule )(net|v8|worker_threads|zlib)$/gm)).toBeNull();
});
