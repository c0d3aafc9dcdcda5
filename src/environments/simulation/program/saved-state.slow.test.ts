import { readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startSupervised } from '../../supervisor/supervised-process.ts';
import { whyNoSupervisor } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { ScratchFolder } from '../disk/scratch-folder.ts';
import { restoresSavedState } from './saved-state.ts';

test.each([
  ['reads its file', 'read line; sleep 0.5; cat saved >/dev/null', true],
  ['reads and replaces it', 'cat saved >new; mv new saved', true],
  ['only appends to it', 'test -e saved && date; echo started >>saved', false],
  ['rotates it', 'mv saved old && echo rotated >saved', false],
  ['resets it before reading it', 'echo 0 >saved; cat saved', false],
])('whether a program restores state if it %s', needs(whyNoSupervisor), (_title, script, expected) => {
  const scratch = new ScratchFolder();
  onTestFinished(() => scratch.remove());
  const files = scratch.subfolder('files');
  writeFileSync(join(files, 'saved'), '7');
  utimesSync(join(files, 'saved'), 0, 1);
  readFileSync(join(files, 'saved'));
  const hasAccessTimes = statSync(join(files, 'saved')).atimeMs > 0;
  const start = (directory: string) =>
    startSupervised({ path: '/bin/sh', args: ['-c', script], directory }, { random: 1, pid: 0 });
  expect(restoresSavedState({ files, scratch: scratch.subfolder('restart'), start, init: 'init\n' })).toBe(
    expected && hasAccessTimes,
  );
});
