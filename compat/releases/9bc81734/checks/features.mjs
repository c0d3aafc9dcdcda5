// Exports, a stored script and node programs. No wording or outcome of a seed is pinned.
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, emptyFolder, exits, harness, load, openRelease } from '../../../lib.mjs';

const { here } = openRelease('9bc81734');
check('Redirect, assertion, and roles in defineStore', async () => {
  const { Redirect, Refused, assertion, defineStore } = await load('harness-ts');
  assert.ok(new Redirect('no', 'n2') instanceof Refused && assertion !== undefined);
  const roles = { router: { count: 1, afterSetup: true }, data: { serves: false } };
  defineStore({ name: 'mine', ports: { client: 1 }, command: () => ['true'], client: () => ({}), setup() {}, promise: 'linearizable', roles, failoverWithin: 5 });
});
check('a stored script replays', () => {
  const { code, err } = harness(['replay', here('stored/script.json')], emptyFolder());
  assert.ok(code === 0 || code === 1, `exit code ${code}: ${err}`);
});
check('maelstrom test passes an echo node', () => {
  const folder = emptyFolder();
  const program = `#!/usr/bin/env node
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } }));
});`;
  writeFileSync(join(folder, 'echo.cjs'), program, { mode: 0o755 });
  exits(0, harness('maelstrom test -w echo --bin ./echo.cjs --node-count 1 --time-limit 1 --rate 30', folder));
  assert.ok(existsSync(join(folder, 'store/latest/results.json')));
});
