/** The environment for a process that already runs in an enclosure. It starts a store's nodes beside that process. */
import { invariant } from '../../../core/errors.ts';
import type { Environment } from '../../environment.ts';
import { RealCluster, startCluster } from '../../real/real-cluster.ts';
import { basicFaultKinds } from '../../real/real-faults.ts';
import type { StoreImages } from '../../simulation/server/container/store-images.ts';
import { StorePlatform } from '../store-platform.ts';
import { ImagePlatform } from './image-platform.ts';

/** Nothing outlives an enclosure, so it needs no process that cleans up after it. */
const noJanitor = () => ({ pid: undefined, register: () => {}, forget: () => {}, close: async () => {} });

/** Without `images`, the nodes run this machine's programs. */
export const enclosed = (images: StoreImages): Environment => ({
  name: 'local',
  faults: new Set(basicFaultKinds),
  deploy(deployment, signal) {
    const { system } = deployment;
    invariant(system.kind === 'store', () => 'only a store runs in an enclosure');
    const createPlatform = () =>
      images.size === 0
        ? new StorePlatform(deployment, system, noJanitor)
        : new ImagePlatform(deployment, system, images, noJanitor);
    return startCluster(() => new RealCluster(deployment, createPlatform()), signal);
  },
});
