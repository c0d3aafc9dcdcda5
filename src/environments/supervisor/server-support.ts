/** Finds out whether this machine can run servers on virtual time. */
import { tmpdir } from 'node:os';
import { UnsupportedError } from '../../core/errors.ts';
import { instant } from '../../core/time.ts';
import { supervise } from './supervised-process.ts';
import { eventKinds } from './supervisor-channel.ts';

/** Starts a shell as a server. Returns why that fails, in whole sentences, or null if it works. */
export function findServerLimitation(): string | null {
  try {
    const launch = { path: '/bin/sh', args: ['-c', 'exit'], directory: tmpdir() };
    const network = { kind: eventKinds.network, number: 0, data: '10.0.0.1 n1' };
    const supervisor = supervise(launch, { random: 0, pid: 0 }, [network]);
    const { end } = supervisor.step({ monotonic: instant(0), wall: instant(0) }, []);
    supervisor.stop();
    return end?.kind === 'unsupported' ? `The simulation cannot run a store here, because ${end.reason}.` : null;
  } catch (error) {
    if (error instanceof UnsupportedError)
      return 'The simulation cannot run a store here, because it cannot run programs.';
    throw error;
  }
}
