/** The environment for a process that already runs in an enclosure. It starts a store's nodes beside that process. */
import { invariant } from '../../../core/errors.ts';
import type { Environment } from '../../environment.ts';
import { RealCluster, startCluster } from '../../real/real-cluster.ts';
import { basicFaultKinds } from '../../real/real-faults.ts';
import { StorePlatform } from '../store-platform.ts';

/** Nothing outlives an enclosure, so it needs no process that cleans up after it. */
const noJanitor = () => ({ pid: undefined, register: () => {}, forget: () => {}, close: async () => {} });

export const enclosed: Environment = {
  name: 'local',
  faults: new Set(basicFaultKinds),
  deploy(deployment, signal) {
    const { system } = deployment;
    invariant(system.kind === 'store', () => 'only a store runs in an enclosure');
    return startCluster(() => new RealCluster(deployment, new StorePlatform(deployment, system, noJanitor)), signal);
  },
};
