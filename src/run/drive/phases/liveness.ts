/** The optional liveness phase. The clients keep running, because the phase waits for their operations to succeed. */
import { seconds } from '../../../core/time.ts';
import { scriptIn } from '../../plan/plan.ts';
import type { MarkOf } from '../../history/marks.ts';
import { Liveness } from '../checks/liveness.ts';
import { Tour } from '../checks/tour.ts';
import { RunPhase } from './phase.ts';

export class LivenessPhase extends RunPhase {
  /** The current round. Only a tour has several. Null if the run has had no liveness phase. */
  round: Liveness | null = null;
  #tour: Tour | null = null;

  start(): void {
    const { test, faults, injector, world, cluster, operations, journal, watches, recorder, player, mark } = this.run;
    const onStall = (one: MarkOf<'finding'>): void =>
      this.#tour === null ? void mark(one) : this.#tour.reportStall(one);
    const parts = { test, nodes: cluster.nodes, faults, injector, world, cluster, mark };
    const options = { ...parts, clients: operations, events: journal.events, onStall };
    const ending = recorder?.adapter?.ending ?? scriptIn(test.plan)?.ending;
    const first = (this.round = Liveness.create(options, ending));
    if (first === null) return this.go.next();
    const onRound = (round: Liveness): void => void (this.round = round);
    const script = ending === undefined || player === null ? null : { ending, player };
    const failover = watches.timing?.failover;
    this.#tour = Tour.create({ ...options, watch: watches.leaders, failover, script, onRound }, first);
    recorder?.liveness({ ...first.plan, ...(this.#tour !== null && { tour: true }) });
    this.run.enter('liveness', seconds(0));
    first.start();
  }

  advance(): void {
    const state = (this.#tour ?? this.round)?.state(this.run.interrupted);
    if (state === 'done') this.go.next();
    if (state === 'stuck') this.go.end({ kind: 'late-healing' });
  }
}
