/** The quiesce phase waits until the healed cluster has recovered: its nodes have started, and it is ready again. */
import { ofKind } from '../../../core/observed/observations.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type Duration, instant, plus, seconds } from '../../../core/time.ts';
import { DurabilityCheck } from '../checks/durability.ts';
import { readyLimit } from '../time-limits.ts';
import type { Readiness } from '../watches/leader-watch.ts';
import type { Recovery } from '../run-state.ts';
import { checkPropertySoFar } from '../../judge/judge-run.ts';
import { loadOf } from '../../plan/load.ts';
import { RunPhase } from './phase.ts';
import { observeUnready } from './setup.ts';

/**
 * How long to wait for the cluster to recover if a node has already timed out on a command or a dump of the workload
 * `commands`. Such a node may hang forever, so the usual wait would be wasted.
 */
const hungLimit = seconds(3);

export class QuiescePhase extends RunPhase {
  readonly #recovery: Recovery = { hasRecovered: false, downFor: 0, durability: null, hasLateRestart: false };
  /** The recovery limit from which the deadline was last computed. */
  #limit = Infinity;
  #givesUpAt = Infinity;

  start(): void {
    const { run } = this;
    const { test, cluster, world, watches } = run;
    const { within } = run.rulings.on('readiness');
    const { within: settlesWithin = 0 } = run.rulings.on('stabilization');
    run.recovery = this.#recovery;
    if (loadOf(test).endsAtFailure && checkPropertySoFar(test, run.journal.events)?.tally?.hasSilentNode === true)
      this.#givesUpAt = world.now() + hungLimit;
    // Count the time that a store has already spent recovering, because its last fault may have healed long ago.
    const spent = Math.min(watches.timing?.recoveringFor(world.now()) ?? 0, run.recoveryLimit - readyLimit);
    if (!cluster.virtualTime && watches.timing?.recoveryLeft(world.now()) !== Infinity) this.#recovery.downFor = spent;
    this.#limit = run.recoveryLimit;
    run.enter('quiesce', Math.max(within ?? run.recoveryLimit - spent, settlesWithin) as Duration);
    run.enteredAt = instant(run.enteredAt - spent);
    watches.leaders.reset();
    if (test.system.kind === 'store') this.#recovery.durability = new DurabilityCheck(run, test.system.startWithin);
  }

  advance(): void {
    this.#shortenAfterExit();
    const { test, watches, injector, interrupted, isLate } = this.run;
    if (interrupted) return this.go.end();
    if (this.#awaitsStart(isLate) || this.#awaitsRestart(isLate)) return;
    const state = watches.leaders.atRest(test, injector.exempt);
    this.#recovery.hasRecovered = state.ready;
    if (!state.ready && this.run.world.now() >= this.#givesUpAt) return this.go.end();
    if (!state.ready && !isLate) return;
    if (!state.ready) this.#reportUnready(state);
    this.go.next();
  }

  override close(): void {
    this.#recovery.durability?.close();
  }

  /** Shortens the wait once a node has exited by itself, because more time would not bring it back. */
  #shortenAfterExit(): void {
    const { watches, recoveryLimit, enteredAt, deadline, world } = this.run;
    if (watches.timing?.hasLostNode !== true || recoveryLimit >= this.#limit) return;
    this.#limit = recoveryLimit;
    this.run.deadline = instant(Math.min(deadline, Math.max(enteredAt + recoveryLimit, world.now() + readyLimit)));
  }

  #awaitsStart(isLate: boolean): boolean {
    const state = this.#recovery.durability?.checkStarts(isLate) ?? 'proceed';
    if (state === 'failed') this.go.end();
    // Extend the deadline while a node is still starting, so that the cluster has time to recover afterwards.
    if (state === 'wait' && isLate) this.run.deadline = plus(this.run.world.now(), this.run.recoveryLimit);
    return state !== 'proceed';
  }

  #awaitsRestart(isLate: boolean): boolean {
    const pending = ofKind(this.run.cluster.store?.recoveringNodes() ?? [], 'pending-restart');
    const isPending = pending.some(({ node }) => !this.run.injector.exempt.has(node));
    this.#recovery.hasLateRestart = isPending && isLate;
    return isPending && !isLate;
  }

  #reportUnready(state: Readiness & { ready: false }): void {
    const { run } = this;
    const { unsettled, possibleLeaders, why } = state;
    if (possibleLeaders !== undefined) {
      // Record an observation instead of a finding. The store may be healthy, with a leader that is not polled.
      const hint = ` The leader may be ${possibleLeaders.join(' or ')}, which gets only faults and is not polled. Give operations to every node that can lead.`;
      return run.observe({ kind: 'not-ready', phase: 'quiesce', why, hint });
    }
    if (unsettled?.ring !== undefined)
      run.mark({ mark: 'broken-ring', summary: unsettled.summary, nodes: unsettled.ring });
    const { mode, within = 0 } = run.rulings.on('stabilization');
    if (unsettled !== undefined && mode === 'enforced') {
      const text = `The cluster did not stabilize within ${formatElapsed(within)} in the final phase: ${why}.`;
      run.addFinding('unsettled', '', text);
    } else if (run.rulings.on('readiness').mode === 'enforced')
      run.addStall(`The cluster did not recover in time: ${why}.`, state.nodes);
    else observeUnready(run, 'quiesce', state);
  }
}
