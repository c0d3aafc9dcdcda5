/** `Cluster.store` for the environments with real nodes. */
import type { NodeId } from '../../core/ids.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { StoreCluster } from '../environment.ts';
import type { Control } from './control.ts';
import type { RestartHook } from './restart-hook.ts';
import { queryStore } from './store-start.ts';

export const createStore = (
  system: StoreSystem,
  nodes: readonly NodeId[],
  control: Control,
  restartHook: RestartHook,
): StoreCluster => ({
  facts: (signal) => queryStore(system, control, nodes, signal),
  declareLeaderless: (group) => void control.leaderless.add(group),
  recoveringNodes: () => restartHook.pending(),
});
