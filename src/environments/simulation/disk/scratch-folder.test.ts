import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ScratchFolder } from './scratch-folder.ts';

test("saves the nodes' regular files in the run's folder before it is removed", () => {
  const scratch = new ScratchFolder();
  const results = new ScratchFolder();
  onTestFinished(() => results.remove());
  const node = scratch.subfolder('a');
  const directory = results.subfolder('nodes');
  mkdirSync(join(node, 'logs'));
  writeFileSync(join(node, 'logs/server'), '');
  symlinkSync('logs', join(node, 'link'));
  scratch.remove(directory, [
    ['n1', node],
    ['n2', scratch.subfolder('b')],
  ]);
  expect(readdirSync(directory, { recursive: true })).toEqual(['n1', 'n1/data', 'n1/data/logs', 'n1/data/logs/server']);
});
