import { expect, test } from 'vitest';
import { Members, nameMembers } from './members.ts';
import type { Pod } from './objects.ts';
import { makePod } from './testing/pods.ts';

const replica = (name: string, claim?: string) =>
  makePod(`web-7d9c-${name}`, {
    metadata: {
      generateName: 'web-7d9c-',
      labels: { 'pod-template-hash': '7d9c' },
      ownerReferences: [{ kind: 'ReplicaSet', uid: 'replicas', controller: true }],
    },
    spec: { volumes: claim === undefined ? [] : [{ name: 'data', persistentVolumeClaim: { claimName: claim } }] },
  });

/** Returns the uid of each member's pod after the namespace has had these lists of pods. */
function follow(first: Pod[], ...later: Pod[][]) {
  const members = new Members(nameMembers(first), first);
  for (const pods of later) members.update(pods);
  return Object.fromEntries(members.names.map((name) => [name, members.podOf(name)?.metadata.uid]));
}

test('pods keep their names, in numeric order, unless the names are generated', () => {
  const pods = [
    makePod('db-10', { metadata: { generateName: 'db-' } }),
    replica('zzzzz'),
    makePod('db-2'),
    replica('aaaaa'),
  ];
  expect([...nameMembers(pods).keys()]).toEqual(['db-2', 'db-10', 'web-1', 'web-2']);
});

test("a StatefulSet's pod is replaced only by one with its name", () => {
  const replacement = makePod('db-1', { metadata: { uid: 'new' } });
  expect(follow([makePod('db-0'), makePod('db-1')], [], [replacement])).toEqual({ 'db-0': undefined, 'db-1': 'new' });
});

test("a Deployment's new pod replaces the one that is gone, once it is gone", () => {
  const first = replica('aaaaa');
  const second = replica('bbbbb');
  const next = replica('ccccc');
  expect(follow([first, second], [first, second, next])['web-2']).toBe('web-7d9c-bbbbb');
  expect(follow([first, second], [first, second, next], [first, next])).toEqual({
    'web-1': 'web-7d9c-aaaaa',
    'web-2': 'web-7d9c-ccccc',
  });
});

test('a new pod takes the place of the pod whose volume it has', () => {
  const after = [replica('ccccc', 'two'), replica('ddddd', 'one')];
  expect(follow([replica('aaaaa', 'one'), replica('bbbbb', 'two')], after)).toEqual({
    'web-1': 'web-7d9c-ddddd',
    'web-2': 'web-7d9c-ccccc',
  });
});
