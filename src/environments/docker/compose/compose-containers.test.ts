import { expect, it } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import type { ComposeMount, ComposeProject } from '../../../protocol/compose-project.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { NodeContainers, RunContext } from '../node-containers.ts';
import { ComposeContainers } from './compose-containers.ts';

it('does not count a config in a volume as data that may be corrupted', () => {
  const node = 'n1' as NodeId;
  const mounts: readonly ComposeMount[] = [
    { kind: 'volume', name: null, target: '/data' },
    { kind: 'text', text: 'quorum=2', target: '/data/cluster.conf' },
  ];
  const containers: NodeContainers = new ComposeContainers(
    { deployment: { nodes: [node] } } as unknown as RunContext,
    {} as StoreSystem,
    { services: [{ node, mounts }] } as unknown as ComposeProject,
    false,
  );
  expect(['/data/cluster.conf', '/data/wal'].map((path) => containers.isData?.(node, path))).toEqual([false, true]);
});
