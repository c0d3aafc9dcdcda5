/** The optional liveness phase. The clients keep running, because the phase waits for their operations to succeed. */
import { type Duration, seconds } from '../../../core/time.ts';
import { scriptIn } from '../../plan/plan.ts';
import type { MarkOf } from '../../history/marks.ts';
import { createLiveness } from '../checks/create-liveness.ts';
import type { Liveness } from '../checks/liveness.ts';
import { Tour } from '../checks/tour.ts';
import type { EndedOperation } from '../operations.ts';
import { RunPhase } from './phase.ts';

export class LivenessPhase extends RunPhase {
  #tour: Tour | null = null;

  start(): void {
    const { test, faults, injector, world, cluster, operations, journal, watches, recorder, player, mark } = this.run;
    const onStall = (one: MarkOf<'finding'>): void =>
      this.#tour === null ? void mark(one) : this.#tour.reportStall(one);
    const parts = { test, nodes: cluster.nodes, faults, injector, world, cluster, mark, rulings: this.run.rulings };
    const options = { ...parts, clients: operations, events: journal.events, onStall };
    const first = createLiveness(options, recorder?.adapter?.ending ?? scriptIn(test.plan)?.ending);
    if (first === null) return this.go.next();
    this.run.livenessStage = first;
    const onStage = (stage: Liveness): void => void (this.run.livenessStage = stage);
    const failover = watches.timing?.failover;
    this.#tour = Tour.create({ ...options, watch: watches.leaders, failover, player, onStage }, first);
    recorder?.liveness({ ...first.plan, ...(this.#tour !== null && { tour: true }) });
    this.run.enter('liveness', seconds(0));
    first.start();
  }

  advance(): void {
    const state = (this.#tour ?? this.run.livenessStage)?.state(this.run.interrupted);
    if (state === 'done') this.go.next();
    if (state === 'stuck') this.go.end({ kind: 'late-healing' });
  }

  override ended(operation: EndedOperation): void {
    this.run.livenessStage?.ended(operation);
  }

  override extend(by: Duration): void {
    this.run.livenessStage?.extend(by);
  }
}
