/** Kills all nodes and starts them again, so that they must recover from their disks. */
import { plus } from '../../../core/time.ts';
import { healAndMark, injectAndMark } from '../inject-and-mark.ts';
import { restartLimit } from '../time-limits.ts';
import { RunPhase } from './phase.ts';

export class RestartPhase extends RunPhase {
  start(): void {
    const { run } = this;
    const { nodes } = run.test.plan;
    const fault = { kind: 'kill', nodes } as const;
    const kill = { id: run.nextFaultId, nemesis: 'kill', variant: 'scheduled', targets: nodes.join(' '), nodes, fault };
    run.deadline = plus(run.world.now(), restartLimit(run.test));
    injectAndMark(run, kill, () => healAndMark(run, kill, this.go.next));
  }

  advance(): void {
    if (this.run.isLate) this.go.end({ kind: 'late-healing' });
  }
}
