import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findRuntimes, listBinaries } from './server-command.ts';

test('lists executables by the names that commands use, and the scripts inside a shell command', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'binaries-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of ['python3.11', 'helper', 'unused', 'server.py'])
    writeFileSync(join(folder, name), '', { mode: 0o755 });
  symlinkSync('python3.11', join(folder, 'python3'));
  const executed = [join(folder, 'python3.11'), join(folder, 'helper')];
  const args = ['sh', '-c', `start 'python3' '${folder}/server.py' unused --log=${folder}/missing`];
  expect(listBinaries(executed, args, folder)).toEqual(
    ['python3', 'helper', 'server.py'].map((name) => join(folder, name)),
  );
});

test('finds the runtimes of a command, and assumes that a script may start any', () => {
  const folder = mkdtempSync(join(tmpdir(), 'runtimes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = { etcd: 'ELF', 'python3.11': '#!/bin/sh', 'kv.py': '#!/usr/bin/python3', 'start.sh': '#!/bin/sh' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o755 });
  const commands = [['etcd', '--name', 'java'], ['python3.11', join(folder, 'kv.py')], [join(folder, 'start.sh')]];
  expect(commands.map((words) => findRuntimes(words, folder))).toEqual([[], ['python'], undefined]);
});
