/**
 * The tour extends the liveness phase of a store: each leader in turn is cut off, and the other nodes must serve again.
 * It finds a node that cannot lead or follow, which goes unnoticed while a majority works without that node.
 *
 * A leader rejoins only when its successor is cut off. It has missed a write by then, so of three nodes, the third must
 * take over. A script records only that it has a tour, because almost any edit changes who wins the elections.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Duration, type Instant, plus, seconds } from '../../core/time.ts';
import type { Faults } from '../../environments/faults.ts';
import { others } from '../../nemesis/grudge.ts';
import { joinNames } from '../explain/incidents/circumstances.ts';
import { countLeaderChanges } from '../judge/recording.ts';
import { paceIn } from '../plan/plan.ts';
import { type Mark, marksOf } from '../results/marks.ts';
import type { Ending } from '../script/script.ts';
import { findDifferences, listDissenters, readReplicas } from './convergence.ts';
import { owesFullRecovery } from './durability.ts';
import { toMark } from './event-recorder.ts';
import type { LeaderWatch } from './leader-watch.ts';
import { Liveness, type LivenessOptions, type LivenessState, cutOff } from './liveness.ts';
import type { Operations } from './operations.ts';
import type { ScriptPlayer } from './script-player.ts';

export interface TourOptions extends LivenessOptions {
  readonly faults: Pick<Faults, 'inject' | 'heal' | 'peek'>;
  readonly clients: Pick<Operations, 'pauseClients' | 'keys'>;
  readonly watch: Pick<LeaderWatch, 'leaderAmong'>;
  /** The failover time of the store, if the run has measured it. */
  readonly failover: Duration | undefined;
  /** Null unless the run follows a script. */
  readonly script: { readonly ending: Ending; readonly player: Pick<ScriptPlayer, 'isExhausted'> } | null;
  /** Called before each round starts. The new round heals the faults of the previous one. */
  readonly onRound: (round: Liveness) => void;
}

/** Without `anyMajorityServes`, a round may take this many failover times, and at least `minTime`. */
const undeclaredRound = { failovers: 5, minTime: seconds(5) };
/** How long to wait for a node's `status` to show that it leads, after the cluster has served. */
const leaderTimeout = seconds(2);

export class Tour {
  readonly #options: TourOptions;
  readonly #isDeclared: boolean;
  readonly #recoveryTime: Duration;
  /** The leader that each round has cut off. */
  readonly #cut: NodeId[] = [];
  #round: Liveness;
  #roundStart: Instant;
  #servedAt: Instant | null = null;
  /** When the last call of a script has certainly completed. Null while the script has calls left. */
  #scriptEnd: Instant | null = null;
  #stall: 'none' | 'diagnosing' | 'reported' = 'none';

  /** `first` is the ordinary round of the liveness phase. Returns null if the run has no tour. */
  static create(options: TourOptions, first: Liveness): Tour | null {
    const { system, plan, selections } = options.test;
    if (system.kind !== 'store' || plan.recoveryTime === undefined || plan.nodes.length < 3) return null;
    const isDeclared = system.anyMajorityServes === true;
    const ending = options.script?.ending;
    // A note is not worth the CPU time of a tour in every seed of a search, or for a store that never fails over.
    const isWorthwhile = (): boolean =>
      (plan.liveness || paceIn(plan) === undefined) && (countLeaderChanges(marksOf(options.events)) ?? 0) > 0;
    const isWanted =
      ending === undefined
        ? selections.some(({ nemesis }) => nemesis.needs.includes('partition')) && (isDeclared || isWorthwhile())
        : ending.kind === 'liveness' && ending.tour === true;
    return isWanted && system.leadership === undefined ? new Tour(options, first, isDeclared, plan.recoveryTime) : null;
  }

  private constructor(options: TourOptions, first: Liveness, isDeclared: boolean, recoveryTime: Duration) {
    this.#options = options;
    this.#round = first;
    this.#roundStart = options.world.now();
    this.#isDeclared = isDeclared;
    this.#recoveryTime = recoveryTime;
  }

  /** Polls the current round, and starts the next one when it has succeeded. */
  state(interrupted: boolean): LivenessState {
    if (this.#stall !== 'none') return this.#stall === 'reported' || interrupted ? 'done' : 'running';
    const state = this.#round.state(interrupted);
    if (this.#stall !== 'none') return 'running';
    if (state === 'running') return this.#cut.length > 0 && this.#round.isSettled && this.#givesUp() ? 'done' : state;
    return state === 'done' && !interrupted && this.#round.hasServed ? this.#advance() : state;
  }

  /** Whether to end a round before the recovery time has passed, because it can no longer lead to a finding. */
  #givesUp(): boolean {
    const { test, world, cluster, script, failover = 0, mark } = this.#options;
    if (cluster.findings().length > 0) return true;
    if (script?.player.isExhausted === true) this.#scriptEnd ??= plus(world.now(), test.plan.operationTimeout);
    if (world.now() > (this.#scriptEnd ?? Infinity) && !this.#round.hasFailed) return true;
    const { failovers, minTime } = undeclaredRound;
    const waited = Math.max(minTime, failovers * Math.max(failover, paceIn(test.plan) ?? 0));
    if (this.#isDeclared || world.now() - this.#roundStart < Math.min(waited, this.#recoveryTime)) return false;
    mark(toMark({ kind: 'unserving-majority', leader: this.#cut.at(-1) as NodeId, waited: this.#elapsed }));
    return true;
  }

  get #elapsed(): number {
    return this.#options.world.now() - this.#roundStart;
  }

  #advance(): LivenessState {
    const { nodes, world, watch, script } = this.#options;
    // Nodes reconnect with an exponential backoff, so a long round could use up the recovery time of the next one.
    const isSlow = this.#elapsed > this.#recoveryTime / 2;
    if (isSlow || this.#cut.length > nodes.length || script?.player.isExhausted === true) return 'done';
    this.#servedAt ??= world.now();
    const leader = watch.leaderAmong(this.#round.plan.healthy);
    if (leader === null) return world.now() - this.#servedAt < leaderTimeout ? 'running' : 'done';
    if (others(nodes, [...this.#cut, leader]).length === 0 || !owesFullRecovery(this.#options)) return 'done';
    this.#startRound(leader);
    return 'running';
  }

  #startRound(leader: NodeId): void {
    const { nodes, world, injector, mark, onRound } = this.#options;
    const previous = this.#round;
    this.#cut.push(leader);
    [this.#roundStart, this.#servedAt] = [world.now(), null];
    const countUnhealed = (): number => injector.unhealed + previous.unhealed;
    this.#round = new Liveness(
      {
        ...this.#options,
        injector: {
          active: [],
          stop: (done) => previous.heal(done),
          get unhealed() {
            return countUnhealed();
          },
        },
        mark: (one) => (one.mark === 'finding' ? this.#diagnose(one, leader) : mark(one)),
        round: this.#cut.length,
      },
      {
        healthy: others(nodes, [leader]),
        required: previous.plan.required,
        faults: [{ fault: { kind: 'partition', cut: cutOff(nodes, [leader], true) }, nodes: [leader] }],
      },
    );
    onRound(this.#round);
    this.#round.start();
  }

  /** Reports a stall with the nodes that are stuck: the followers that lag behind the new leader, or else that leader. */
  #diagnose(finding: Extract<Mark, { mark: 'finding' }>, cut: NodeId): void {
    const { test, nodes, faults, clients, watch, mark } = this.#options;
    const { healthy } = this.#round.plan;
    const leader = watch.leaderAmong(healthy);
    const report = (stuck: readonly NodeId[], what: string): void => {
      mark({ ...finding, nodes: stuck, text: `After the leader ${cut} was cut off, ${what}. ${finding.text}` });
      this.#stall = 'reported';
    };
    if (leader === null) return report(healthy, `${joinNames(healthy)} elected no leader`);
    this.#stall = 'diagnosing';
    const keys = test.system.kind === 'store' && test.system.peek !== undefined ? clients.keys : [];
    readReplicas({ nodes, keys, faults, needsOwner: true }, (answers) => {
      const dissenters = listDissenters(findDifferences(answers));
      const lagging = others(healthy, [leader]).filter((node) => dissenters.includes(node));
      if (lagging.length > 0) report(lagging, `${joinNames(lagging)} did not catch up with the new leader ${leader}`);
      else report([leader], `${leader} took over but did not serve`);
    });
  }
}
