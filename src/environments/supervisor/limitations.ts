/** Finds out whether this machine can run programs and servers on virtual time. */
import { tmpdir } from 'node:os';
import { instant } from '../../core/time.ts';
import type { MachineLimitation } from '../environment.ts';
import { requireSupervisor, supervise } from './supervised-process.ts';
import { SupervisorUnavailable } from './supervisor-build.ts';
import { eventKinds } from './supervisor-channel.ts';

/** A store's servers need user namespaces. A node program does not. */
export type SupervisedKind = 'program' | 'store';

/** Returns why the supervisor cannot run this kind of node here, or null if it can. */
export function findLimitation(kind: SupervisedKind): MachineLimitation | null {
  try {
    requireSupervisor();
  } catch (error) {
    if (error instanceof SupervisorUnavailable) return error.limitation;
    throw error;
  }
  return kind === 'store' ? tryServer() : null;
}

/** Starts a shell as a server. */
function tryServer(): MachineLimitation | null {
  const launch = { path: '/bin/sh', args: ['-c', 'exit'], directory: tmpdir() };
  const network = { kind: eventKinds.network, number: 0, data: '10.0.0.1 n1' };
  const supervisor = supervise(launch, { random: 0, pid: 0 }, [network]);
  const { end } = supervisor.step({ monotonic: instant(0), wall: instant(0) }, []);
  supervisor.stop();
  if (end?.kind !== 'unsupported') return null;
  const [cause = '', fix] = end.reason.split(/\. (.*)/s);
  return { cause, fix };
}
