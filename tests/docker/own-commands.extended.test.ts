/** The workload `commands` in containers, and on a Compose project. */
import { describe, expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { lists, testCommands } from '../integration/own-commands.ts';
import { TempProject } from '../integration/temp-project.ts';
import { copyExample } from './compose-example.ts';
import { whyNoEngine } from './engine.ts';

describe('the workload commands', needs(whyNoEngine), () => {
  it.each([
    ['none', 0, '10 injected, all confirmed and healed'],
    ['unlogged-sort', 1, 'data changed (list items)'],
    ['crash-at-stop', 1, 'crashed after its stop signal'],
  ])('in containers, with the planted bug %s', async (bug, code, text) => {
    using project = new TempProject();
    const flags = `--env docker --seed 1 --node-count 1 --nemesis-interval 0.5 --set mistake=${bug}`;
    expect(await testCommands(project, lists, flags)).toMatchObject({
      code,
      out: expect.stringContaining(text),
    });
  });

  it.each(['docker', 'sim'])('passes on the Compose project of etcd with --env %s', async (environment) => {
    using project = await copyExample('etcd');
    const command = `test --compose compose.yaml --client etcd --env ${environment} --workload commands --seed 1`;
    const { code, out } = await project.harness(...command.split(' '), '--set', 'rounds=4,burst=40,avoid=kv/txn');
    expect([code, out]).toEqual([0, expect.stringMatching(/Comparisons: [1-9]/)]);
  });
});
