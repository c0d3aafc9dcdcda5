// What commit 9bc81734 stored, in stored/, still opens. Every check works on a copy.
import assert from 'node:assert/strict';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, exits, harness, judged, openRelease } from '../../../lib.mjs';

const { copyOf, stored } = openRelease('9bc81734');
const { runs } = stored;

function copy() {
  const folder = copyOf('stored');
  chmodSync(join(folder, 'echo.cjs'), 0o755);
  return folder;
}

check('replay: the script shows no violation with --bug none', () => {
  assert.notEqual(judged(harness('replay stale-read.json --bug none --store again --json', copy())).outcome.kind, 'violated');
});

check('replay: the run of a node program finds the program and passes', () => {
  exits(0, harness(`replay runs/${runs.program} --store again`, copy()));
});

check('check --html writes a page, for a violation and for a pass', () => {
  const folder = copy();
  for (const [name, code] of [['shrunk', 1], ['spanner', 0]]) {
    exits(code, harness(`check runs/${runs[name]}/history.jsonl --html ${name}.html`, folder));
    const page = readFileSync(join(folder, `${name}.html`), 'utf8');
    assert.match(page, /<html/i);
    assert.doesNotMatch(page, /<(script|link)\b[^>]*\b(src|href)="(?!data:)/i, 'the page is not self-contained');
  }
});
