/**
 * Runs harness on the oldest Node that `engines` allows.
 * micromamba installs it from conda-forge.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';

const root = join(import.meta.dirname, '../..');
const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { engines: { node: string } };
const version = /(?<=>=)[\d.]+/.exec(engines.node)?.[0] ?? 'none';

it(`Node ${version} can require both packages, and runs a test`, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = execa({ cwd: root });
  await run`micromamba create --quiet --yes --prefix ${folder}/node --override-channels --channel conda-forge nodejs=${version}`;
  const node = join(folder, 'node/bin/node');

  const program = "['harness-ts', 'harness-ts/knossos', 'knossos-ts'].map((name) => typeof require(name)).join()";
  expect((await run`${node} --print ${program}`).stdout).toBe('object,object,object');
  const { stdout } =
    await run`${node} bin/harness test --system raft --env sim --seed 1 --store ${folder}/store --json`;
  expect(JSON.parse(stdout)).toMatchObject({ outcome: { exitCode: 0 } });
});
