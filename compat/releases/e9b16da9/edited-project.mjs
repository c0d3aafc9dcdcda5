// Copies of project/ and stored/, with the edits that a user might make later.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, openRelease } from '../../lib.mjs';

const { copyOf } = openRelease('e9b16da9');
const canSimulate = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

/** A check that simulates real programs. */
export const simulated = (name, body) => check(name, () => (canSimulate ? body() : 'skipped: needs Linux and cc'));

/**
 * Returns a copy of project/ whose folder `failures` has these stored entries. Each edit is [file, old text, new text],
 * and stands for a user's later commit. tiny.c is then compiled, if that is possible.
 */
export function projectWith(entries, ...edits) {
  const folder = copyOf('stored', copyOf('project'));
  for (const file of readdirSync(join(folder, 'failures'))) if (!entries.includes(file.split('.')[0])) rmSync(join(folder, 'failures', file));
  for (const [file, from, to] of edits) {
    const text = readFileSync(join(folder, file), 'utf8');
    assert.ok(text.includes(from), `${file} lacks ${from}`);
    writeFileSync(join(folder, file), text.replace(from, to));
  }
  if (!canSimulate) return folder;
  const { status, stderr } = spawnSync('cc', ['-o', 'tiny', 'tiny.c'], { cwd: folder, encoding: 'utf8' });
  assert.ok(status === 0, stderr);
  return folder;
}

export const edits = {
  movedLines: ['tiny.c', '#include', '\n\n\n#include'],
  otherAssertion: ['tiny.c', 'assert(journal_length < capacity)', 'assert(mode == NULL)'],
  fixedJournal: ['tiny.c', 'capacity = 2', 'capacity = 1000000'],
  wrongValue: ['memo.mjs', 'values.set(key, value)', 'values.set(key, value + 1000)'],
  intendedExit: ['harness.config.mjs', "name: 'tiny',", "name: 'tiny', intendedExits: ['watchdog_is_fed'],"],
};
