/** Finds out which packet faults the kernel of an engine supports, with a temporary network holder. */
import { randomBytes } from 'node:crypto';
import { confinement, kept } from './attached.ts';
import type { Engine } from './engine.ts';
import { holderProgram } from './holder/holder.ts';
import { Holder } from './holder/holder.ts';
import type { SidecarCapabilities } from './holder/requests.ts';
import type { Images } from './images/images.ts';
import { labelsOf, ownOwner } from './labels.ts';
import { removeRun } from './leftovers.ts';

export async function detectCapabilities({ docker }: Engine, images: Images): Promise<SidecarCapabilities> {
  const run = randomBytes(4).toString('hex');
  try {
    const holder = await Holder.create(docker, `harness-${run}-trial`, '', {
      ...kept,
      Image: images.holder,
      Entrypoint: [...holderProgram],
      Cmd: ['/tmp/clock', ''],
      Labels: { ...labelsOf(run, ownOwner()) },
      HostConfig: { ...confinement(['NET_ADMIN']), NetworkMode: 'none' },
    });
    await holder.start();
    const abilities = await holder.abilities();
    holder.close();
    return abilities;
  } finally {
    await removeRun(docker, run);
  }
}
