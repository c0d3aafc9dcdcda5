/**
 * The environment that harness uses when it runs inside a sandbox (see enclosure.ts). It starts a store's nodes in that
 * sandbox.
 */
import { invariant } from '../../../core/errors.ts';
import type { Deployment, Environment } from '../../environment.ts';
import { RealCluster, startCluster } from '../../real/real-cluster.ts';
import type { StoreImages } from '../../simulation/server/container/store-images.ts';
import type { LocalPlatform } from '../local-platform.ts';
import { type NodePorts, StorePlatform } from '../store-platform.ts';
import { enclosedFaults } from './enclosure.ts';
import { ImagePlatform } from './image-platform.ts';
import { startInitialized } from './initialized-folders.ts';
import { watchMemory } from './memory-watch.ts';

/** A stub for the cleanup process. The sandbox needs none, because no process or file outlives it. */
const noJanitor = () => ({ pid: undefined, register: () => {}, forget: () => {}, close: async () => {} });

function limitMemory<Platform extends LocalPlatform>(platform: Platform, { directory }: Deployment): Platform {
  platform.checkLimits = watchMemory([platform.folder, ...(directory === null ? [] : [directory])]);
  return platform;
}

/**
 * Returns an environment that starts nodes in the current sandbox. If `images` is empty, the nodes run programs
 * installed on this machine. If `folders` is `copied`, a cluster may start from a copy of an earlier cluster's data
 * folders, so all clusters must have the same options. `supervisor` is the executable that starts a server in its image.
 */
export const enclosed = (supervisor: string, images: StoreImages, folders: 'copied' | 'empty'): Environment => ({
  name: 'local',
  ...enclosedFaults,
  async deploy(deployment, signal) {
    const { system } = deployment;
    invariant(system.kind === 'store', () => 'only a store runs in an enclosure');
    if (images.size > 0)
      return await startCluster(
        () =>
          new RealCluster(
            deployment,
            limitMemory(new ImagePlatform(deployment, system, images, supervisor, noJanitor), deployment),
          ),
        signal,
      );
    const start = async (placed: Deployment, earlierPorts?: NodePorts) => {
      const platform = limitMemory(new StorePlatform(placed, system, { janitor: noJanitor, earlierPorts }), placed);
      return { cluster: await startCluster(() => new RealCluster(placed, platform), signal), ports: platform.ports };
    };
    return folders === 'copied' ? await startInitialized(deployment, start) : (await start(deployment)).cluster;
  },
});
