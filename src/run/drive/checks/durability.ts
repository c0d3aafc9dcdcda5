/**
 * Checks that a store comes back after all faults have healed: crashed nodes must start again, and acknowledged data
 * must be readable.
 */
import { type ObservationOf, ofKind } from '../../../core/observed/observations.ts';
import { type Operation, effectsOf, operationsIn } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { pluralize } from '../../../core/format.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type Cancel, type Instant, nanoseconds, plus, seconds } from '../../../core/time.ts';
import { readAt } from '../../../generators/final-reads.ts';
import type { Call } from '../../../protocol/client.ts';
import { noKey } from '../../../core/ids.ts';
import { failsOnDown } from '../../judge/excuses/refused-starts.ts';
import { findKeptKeys } from '../../judge/models/replicas.ts';
import { whyMayStayDown } from '../../plan/survival.ts';
import type { Cluster, World } from '../../../environments/environment.ts';
import type { NodeExit } from '../../../core/observed/exits.ts';
import type { Journal } from '../../history/journal.ts';
import { type Test, isSimulatedStore } from '../../plan/plan.ts';
import type { FaultInjector } from '../fault-injector.ts';
import type { Operations } from '../operations.ts';
import type { Rulings } from '../rulings.ts';

/** The parts of `RunState` that the check uses. */
interface CheckedRun {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly world: World;
  readonly journal: Journal;
  readonly operations: Operations;
  readonly injector: FaultInjector;
  readonly rulings: Rulings;
  addFinding(kind: string, node: string, text: string, exit?: NodeExit): void;
  hasFailedWith(kind: 'no-restart'): boolean;
}

/** When to stop waiting for a node that is allowed to stay down. Both thresholds must be reached. */
const refusal = { exits: 3, time: seconds(2) };
/** The longest usual pause between two starts of a node. */
const timeAfterPeer = seconds(20);
/** The maximum number of keys that one retry reads. It is small, because each read may block until its timeout. */
const maxRetriedKeys = 3;

export class DurabilityCheck {
  readonly #run: CheckedRun;
  readonly #startWithin: number;
  readonly #healedAt: Instant;
  readonly #limit: number;
  #hasReportedStarts = false;
  /** The number of nodes that had not started at the previous poll, and the time waited when it last went down. */
  #failedCount = 0;
  #peerStartedAfter = -Infinity;
  /** Cancels the next retry. */
  close: Cancel = () => {};

  /** Must be created when the faults have healed. `startWithin` is the store's deadline for its first start. */
  constructor(run: CheckedRun, startWithin = 0) {
    this.#run = run;
    this.#startWithin = startWithin;
    this.#healedAt = run.world.now();
    this.#limit = run.rulings.on('durability').within ?? 0;
  }

  /**
   * Checks that the nodes have restarted. Poll this before the final reads, and set `late` once the usual recovery
   * deadline has passed. A node that is allowed to stay down is reported without the full wait. It is also added to
   * `injector.exempt`, so that later phases do not require it to serve.
   */
  checkStarts(late: boolean): 'proceed' | 'wait' | 'failed' {
    const { injector, world } = this.#run;
    const waited = world.now() - this.#healedAt;
    const unstarted = this.#recovering('unstarted').filter((one) =>
      injector.removals.every(({ node }) => node !== one.node),
    );
    const allowed = unstarted.filter(({ node }) => this.#mayStayDown(node));
    for (const one of allowed.filter(({ node }) => !injector.exempt.has(node)))
      if (late || (one.exits >= refusal.exits && waited >= refusal.time)) injector.exempt.add(this.#reportStart(one));
    // Fail if no node is left to serve the final reads.
    if (this.#run.test.plan.nodes.every((node) => injector.exempt.has(node)) && allowed.length > 0) return 'failed';
    // Skip the check if a node is allowed to stay down, because the other nodes may be unable to start without it.
    if (allowed.length > 0 || this.#run.rulings.on('restart').mode !== 'enforced') return 'proceed';
    if (this.#hasReportedStarts) return 'proceed';
    const exited = unstarted.filter(({ exits }) => exits > 0);
    const failed =
      exited.length > 0 || !this.#mustServe ? exited : unstarted.filter(({ isClientStuck }) => !isClientStuck);
    if (failed.length === 0) return 'proceed';
    if (this.#awaitsStarts(failed, waited)) return 'wait';
    for (const one of failed) this.#reportStart(one);
    this.#hasReportedStarts = true;
    if (this.#run.hasFailedWith('no-restart')) return 'failed';
    // The judge has other excuses too, such as an old version's refusal of a newer format.
    for (const { node } of failed) injector.exempt.add(node);
    return 'proceed';
  }

  /**
   * Rereads the keys that have an acknowledged write but no successful final read. `since` is the time at which the
   * final reads started.
   */
  checkReads(since: Instant, isReady: boolean, done: () => void): void {
    const { test, injector, world, operations, journal } = this.#run;
    const isExcused =
      injector.exempt.size + this.#recovering('unstarted').length > 0 ||
      (!isReady && test.plan.nodes.some((node) => this.#mayStayDown(node)));
    if (isExcused || !this.#mustServe) return done();
    const unread = findUnreadKeys(operationsIn(journal.events), since);
    if (unread.length === 0) return done();
    const retried = unread.slice(0, maxRetriedKeys);
    const end = since + this.#limit;
    const confirmed = retried.filter(({ last }) => last.invokedAt >= end);
    const [first] = confirmed;
    if (first !== undefined) {
      // Do not blame the store if the read failed instantly, because the request then never left the client.
      if (first.last.completedAt === first.last.invokedAt) return done();
      const others = unread.length - confirmed.length;
      const keys =
        confirmed.map(({ key }) => key).join(', ') + (others > 0 ? ` and ${pluralize(others, 'other key')}` : '');
      const error = journal.events.findLast((event) => event.error !== undefined)?.error?.text.replace(/\.$/, '');
      this.#run.addFinding(
        'unreadable',
        '',
        `The acknowledged data of ${keys} was still unreadable ${formatElapsed(this.#limit)} after all faults had healed. Last error: ${error}.`,
      );
      return done();
    }
    const reads = test.plan.nodes.flatMap((node) => retried.map(({ call }) => ({ node, call })));
    this.close = world.after(nanoseconds(Math.max(0, Math.min(world.now() - since, end - world.now()))), () => {
      // Reconnect, because a client may have lost its session.
      operations.close();
      operations.runGenerator(readAt(reads), () => this.checkReads(since, isReady, done));
    });
  }

  #awaitsStarts(failed: readonly ObservationOf<'unstarted'>[], waited: number): boolean {
    const { test, cluster } = this.#run;
    const usual = Math.max(this.#limit, this.#startWithin);
    if (!isSimulatedStore(test)) return waited < usual;
    // A node may exit until its peer is up, so it gets another start after each peer has come back.
    if (failed.length < this.#failedCount) this.#peerStartedAfter = waited;
    this.#failedCount = failed.length;
    const limit = nanoseconds(Math.max(usual, this.#peerStartedAfter + timeAfterPeer));
    cluster.simulation?.spaceStarts(plus(this.#healedAt, limit));
    // The verdict waits for a start that was postponed to the deadline, unless that start hangs.
    return waited < (failed.some(({ hasStartPending }) => hasStartPending) ? limit + usual : limit);
  }

  get #mustServe(): boolean {
    return this.#run.rulings.on('durability').mode === 'enforced';
  }

  #recovering<Kind extends 'unstarted' | 'pending-restart'>(kind: Kind): readonly ObservationOf<Kind>[] {
    return ofKind(this.#run.cluster.store?.recoveringNodes() ?? [], kind);
  }

  #mayStayDown(node: string): boolean {
    const { test } = this.#run;
    const why = whyMayStayDown(test, this.#run.rulings.facts.faults, node);
    return why !== null && !failsOnDown(test, why);
  }

  #reportStart({ node, exits, exit, state }: ObservationOf<'unstarted'>): string {
    const waited = formatElapsed(this.#run.world.now() - this.#healedAt);
    const attempts = exits === 0 ? '' : `, in ${pluralize(exits, 'attempt')}`;
    this.#run.addFinding('no-restart', node, `${node} did not start again within ${waited}${attempts}. ${state}`, exit);
    return node;
  }
}

/**
 * Returns the keys that have an acknowledged write, but whose reads from `since` on have all failed. Each entry
 * includes the last of those reads.
 */
function findUnreadKeys(
  all: readonly Operation[],
  since: number,
): readonly { key: string; call: Call; last: Operation }[] {
  const reads = all.filter((one) => effectsOf(one).readOnly);
  // Report no keys if no read ever returned a value. That suggests a bug in the client rather than in the store.
  const hasRead = reads.some((one) => effectsOf(one).reads.some(({ value }) => value !== null));
  const kept = new Set(hasRead ? findKeptKeys(all, false) : []);
  const final = reads.filter(({ invokedAt }) => invokedAt >= since);
  return [...groupBy(final, (one) => effectsOf(one).keys[0] as string)].flatMap(([key, own]) => {
    const last = own.at(-1) as Operation;
    const call = { f: last.f, key: last.key ?? noKey, value: last.input } as Call;
    return kept.has(key) && own.every(({ type }) => type !== 'ok') ? { key, call, last } : [];
  });
}
