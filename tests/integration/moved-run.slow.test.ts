/** Tests analyzing and replaying a run that uses custom plugins after its folder was moved. */
import { cpSync, mkdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const config = `export default { nemeses: [{ name: 'own', summary: 'Kills n1.', needs: ['kill'], variants: [{
  name: 'first', summary: 'n1.', minimumNodes: 1,
  plan: () => ({ fault: { kind: 'kill', nodes: ['n1'] }, targets: 'n1', nodes: ['n1'] }) }] }] };`;
const test =
  'test --env sim --system raft --node-count 3 --nemesis own --time-limit 5 --rate 20 --seed 1 --config ci/own.mjs';

it('a run finds its configuration relative to itself, in the current folder, or through --config', async () => {
  using project = new TempProject();
  using elsewhere = new TempProject();
  mkdirSync(project.path('ci'));
  writeFileSync(project.path('ci/own.mjs'), config);
  expect((await project.inProcess(...test.split(' '))).code).toBe(0);
  const original = realpathSync(project.path('store/latest'));
  expect(readFileSync(`${original}/test.json`, 'utf8')).not.toContain(project.folder);
  expect((await elsewhere.inProcess('check', original)).code).toBe(0);

  cpSync(original, elsewhere.path('artifact'), { recursive: true });
  const missing = await elsewhere.inProcess('check', 'artifact');
  expect([missing.code, missing.err]).toEqual([
    254,
    `This run needs own.mjs, which was not found at ${realpathSync(elsewhere.folder)}/ci/own.mjs. Run the command in your project folder, or give the file with --config.`,
  ]);

  renameSync(project.path('ci'), elsewhere.path('ci'));
  expect((await elsewhere.inProcess('check', 'artifact')).code).toBe(0);

  renameSync(elsewhere.path('ci/own.mjs'), elsewhere.path('renamed.mjs'));
  for (const command of ['check', 'replay']) {
    const { code, out } = await elsewhere.inProcess(command, 'artifact', '--config', 'renamed.mjs');
    expect([code, out]).toEqual([0, expect.stringContaining('test --config renamed.mjs')]);
  }
});
