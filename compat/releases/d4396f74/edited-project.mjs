// Copies of project/ and stored/, with the edits that a user might make later.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, openRelease } from '../../lib.mjs';

const release = openRelease('d4396f74');
export const { frozen, here, keepsFields } = release;

/** Returns a new folder with a copy of project/ and stored/. */
export const copyProject = () => release.copyOf('stored', release.copyOf('project'));

const canSimulate = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

/** A check that simulates real programs. */
export const simulated = (name, body) => check(name, () => (canSimulate ? body() : 'skipped: needs Linux and cc'));

/**
 * Returns a copy of project/ and stored/. Each edit is [file, old text, new text], and stands for a user's later commit.
 * copies.c is then compiled, if that is possible.
 */
export function projectWith(...edits) {
  const folder = copyProject();
  for (const [file, from, to] of edits) {
    const text = readFileSync(join(folder, file), 'utf8');
    assert.ok(text.includes(from), `${file} lacks ${from}`);
    writeFileSync(join(folder, file), text.replace(from, to));
  }
  if (!canSimulate) return folder;
  const { status, stderr } = spawnSync('cc', ['-o', 'copies', 'copies.c'], { cwd: folder, encoding: 'utf8' });
  assert.ok(status === 0, stderr);
  return folder;
}

/** The folders of stored/runs/. */
export const runs = {
  excused: 'runs/copies-register-kill+clock/20270104T022650.528Z',
  failed: 'runs/copies-register-kill+clock/20270104T022715.439Z',
  diverged: 'runs/copies-register-none/20270104T022729.553Z',
  stalled: 'runs/shards-register-none/20270104T023708.462Z',
};

export const kindsOf = (list = []) => list.map(({ kind }) => kind);
