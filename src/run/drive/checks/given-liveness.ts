/**
 * The liveness phase of a node program or a store, whose recovery time comes from `--recovery-time`.
 * supervised-liveness.ts says what it requires. Followers may refuse calls, so a stall is reported only if calls still
 * fail on every healthy node after the recovery time.
 */
import { groupBy } from '../../../core/group-by.ts';
import type { NodeId } from '../../../core/ids.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { type Duration, type Instant, nanoseconds, plus, seconds } from '../../../core/time.ts';
import { others } from '../../../nemesis/grudge.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { LivenessPlan } from '../../plan/script.ts';
import { toMark } from '../event-recorder.ts';
import type { EndedOperation } from '../operations.ts';
import { isUpdate, nextCallsAt, withRequiredProgress } from '../supervised-liveness.ts';
import { GroupProgress } from './group-progress.ts';
import { Liveness, type LivenessOptions, type Requirement, maxTimeouts, minTries } from './liveness.ts';

/** Returns the system's claims, extended by the progress that `--recovery-time` requires after the faults so far. */
export function listGivenClaims({ test, rulings, events }: LivenessOptions): readonly Claim[] {
  // Shrinking may have removed the successful calls of a script.
  const hasWorked =
    test.plan.pattern.kind === 'script' || events.some(({ type, process }) => type === 'ok' && process !== 'nemesis');
  return withRequiredProgress(test, rulings.facts.faults, hasWorked);
}

export class GivenLiveness extends Liveness {
  /** Set if each replication group must serve too. */
  readonly #groups: GroupProgress | undefined;

  constructor(options: LivenessOptions, { healthy, required, faults, groups }: LivenessPlan) {
    const progress = groups && new GroupProgress(options.test, options.events, { healthy, required, faults });
    const hasGroups = progress !== undefined && progress.unmet.length > 0;
    super(options, { healthy, required, faults, ...(hasGroups && { groups }) }, listGivenClaims(options));
    this.#groups = hasGroups ? progress : undefined;
  }

  override start(): void {
    this.options.cluster.simulation?.stabilizeNetwork();
    super.start();
  }

  override heal(done: () => void): void {
    this.options.clients.pauseClients(this.options.world.now());
    super.heal(done);
  }

  /**
   * `maxTimeouts` operation timeouts, capped at a minute or three timeouts, whichever is longer. The cap exists because a
   * stalled store may be busy all that time, and use up the CPU time of a search.
   */
  protected get grace(): number {
    const { operationTimeout } = this.options.test.plan;
    return Math.min(maxTimeouts * operationTimeout, Math.max(seconds(60), 3 * operationTimeout));
  }

  protected get extension(): Duration {
    return nanoseconds(this.grace);
  }

  /** Programs and stores get their fault-free time from an extended main phase. */
  protected get quietTime(): Duration {
    return seconds(0);
  }

  protected count(operation: EndedOperation, isWithinRecovery: boolean): void {
    const { test } = this.options;
    this.#groups?.ended(operation, isWithinRecovery);
    // Any update meets the requirements of all updates, and any read those of all reads.
    if (operation.outcome.type === 'ok')
      for (const one of this.requirements) one.met ||= isUpdate(test, one.f) === isUpdate(test, operation.call.f);
    // Even a correct system may fail the calls within its recovery time.
    this.tally(operation, !isWithinRecovery);
  }

  /** Counts the failed calls of each node, and returns the minimum. */
  protected countTries(
    { failedOn }: Pick<Requirement, 'failedOn'>,
    nodes: readonly NodeId[] = this.plan.healthy,
  ): number {
    return Math.min(...nodes.map((node) => failedOn.filter((home) => home === node).length));
  }

  protected poll(settledAt: Instant): boolean {
    const { clients, world, test } = this.options;
    if (this.hasServed) {
      this.#groups?.probe(clients, world.now(), settledAt, settledAt + this.recoveryTime);
      return (this.#groups?.unmet.length ?? 0) === 0;
    }
    const waited = world.now() - settledAt;
    const next = nextCallsAt(test, waited, this.recoveryTime, this.extension);
    if (next > waited) clients.pauseClients(plus(settledAt, nanoseconds(Math.ceil(next))));
    return false;
  }

  protected needsMoreTries(): boolean {
    return !this.hasFailed;
  }

  protected report(): void {
    if (this.hasServed) return this.#reportGroups();
    const missing = this.requirements.filter(({ met }) => !met);
    const failed = missing.filter((one) => this.countTries(one) >= minTries);
    const healthy = this.plan.faults.length === 0 ? 'all nodes' : `only ${this.plan.healthy.join(', ')}`;
    if (failed.length > 0) this.reportFailed(failed, healthy);
    else if (missing.length > 0) this.reportUntried(missing, healthy, this.describeRareCalls(' on some node'));
  }

  /** Reports each group whose calls still failed after the recovery time. */
  #reportGroups(): void {
    const { mark, onStall = mark, injector, world } = this.options;
    const unmet = this.#groups?.unmet ?? [];
    const removed = injector.removals.map(({ node }) => node);
    const down = others(this.options.nodes, others(this.plan.healthy, removed));
    const failing = unmet.filter(({ failedOn }) => failedOn.length > 0);
    // One excused outage excuses all groups, because a store may refuse every call while one of its shards is missing.
    const isExcused = removed.length > 0 || unmet.some(({ isEnforced }) => !isEnforced);
    for (const [group, own] of groupBy(failing, (one) => one.group)) {
      const [{ nodes, lastError: error = '' }] = own;
      const calls = own.map(({ kind }) => kind).toSorted();
      const outage = { kind: 'unserving-group', group, calls, down, waited: this.waited, error } as const;
      const text = describeObservation(outage);
      if (isExcused) mark(toMark(outage));
      else if (this.ruling.mode === 'enforced' && own.some((one) => this.countTries(one, nodes) >= minTries))
        onStall({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text, nodes });
      else mark(toMark({ kind: 'undecided-liveness', text: `${text} These calls do not suffice to show a stall.` }));
    }
  }
}
