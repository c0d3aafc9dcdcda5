/** Finds out whether this machine can run a server inside an image, which needs more than an installed server does. */
import { instant } from '../../../../core/time.ts';
import { supervise } from '../../../supervisor/supervised-process.ts';
import { eventKinds } from '../../../supervisor/supervisor-channel.ts';
import { ScratchFolder } from '../../disk/scratch-folder.ts';
import { ContainerRoot } from './container-root.ts';

/** Mounts an empty image. Returns why that has failed, as a clause that follows the word "because", or null. */
export function findImageLimitation(): string | null {
  const scratch = new ScratchFolder();
  try {
    const { folder } = new ContainerRoot(scratch.subfolder('server'), scratch.subfolder('image'));
    const supervisor = supervise({ path: '/none', args: [], directory: folder }, { random: 0, pid: 0 }, [
      { kind: eventKinds.network, number: 0, data: '10.0.0.1 n1' },
      { kind: eventKinds.root, number: 0, data: '/' },
    ]);
    const { end } = supervisor.step({ monotonic: instant(0), wall: instant(0) }, []);
    supervisor.stop();
    return end?.kind === 'unsupported' ? end.reason : null;
  } finally {
    scratch.remove();
  }
}
