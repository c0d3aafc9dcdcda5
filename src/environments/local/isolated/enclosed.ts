/** The environment for a process that already runs in an enclosure. It starts a store's nodes beside that process. */
import { invariant } from '../../../core/errors.ts';
import type { Deployment, Environment } from '../../environment.ts';
import { RealCluster, startCluster } from '../../real/real-cluster.ts';
import type { StoreImages } from '../../simulation/server/container/store-images.ts';
import { type NodePorts, StorePlatform } from '../store-platform.ts';
import { enclosedFaults } from './enclosure.ts';
import { ImagePlatform } from './image-platform.ts';
import { startInitialized } from './initialized-folders.ts';

/** Nothing outlives an enclosure, so it needs no process that cleans up after it. */
const noJanitor = () => ({ pid: undefined, register: () => {}, forget: () => {}, close: async () => {} });

/**
 * Without `images`, the nodes run this machine's programs. Their folders may be `copied` from an earlier cluster only if
 * all clusters have the same options.
 */
export const enclosed = (images: StoreImages, folders: 'copied' | 'empty'): Environment => ({
  name: 'local',
  ...enclosedFaults,
  async deploy(deployment, signal) {
    const { system } = deployment;
    invariant(system.kind === 'store', () => 'only a store runs in an enclosure');
    if (images.size > 0)
      return await startCluster(
        () => new RealCluster(deployment, new ImagePlatform(deployment, system, images, noJanitor)),
        signal,
      );
    const start = async (placed: Deployment, earlierPorts?: NodePorts) => {
      const platform = new StorePlatform(placed, system, { janitor: noJanitor, earlierPorts });
      return { cluster: await startCluster(() => new RealCluster(placed, platform), signal), ports: platform.ports };
    };
    return folders === 'copied' ? await startInitialized(deployment, start) : (await start(deployment)).cluster;
  },
});
