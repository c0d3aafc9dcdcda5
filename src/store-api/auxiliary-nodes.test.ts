import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import { noPort } from '../protocol/members.ts';
import { AuxiliaryNodes } from './auxiliary-nodes.ts';

const node = { member: 'etcd', port: noPort, serves: false, role: 'shard' };
const status = () => {};
const ask = (nodes: AuxiliaryNodes, type: string) =>
  nodes.answer(nodeId('n1'), `harness/${type}`, { host: '', port: 1 });

test('answers for a node that gets only faults, which is in no group', async () => {
  const nodes = new AuxiliaryNodes([node], { status });
  for (const type of ['ready', 'inspect', 'peek', 'after-restart'])
    expect(await ask(nodes, type)).toMatchObject({ inspection: { groups: [], unasked: true }, abstains: true });
  expect(ask(new AuxiliaryNodes([{ ...node, serves: true }], { status }), 'ready')).toBeUndefined();
});

test.each([true, false])("keeps calling status for a definition's role only if it has worked: %s", (hasWorked) => {
  const nodes = new AuxiliaryNodes([node], { status, roles: { shard: { serves: false } } });
  if (hasWorked) nodes.onStatus('n1');
  const calls = Array.from({ length: 50 }, () => ask(nodes, 'inspect')).filter((answer) => answer === undefined);
  expect(calls).toHaveLength(hasWorked ? 50 : 10);
});
