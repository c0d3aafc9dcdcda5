/**
 * The tour extends the liveness phase of a store: each leader in turn is cut off, and the other nodes must serve again.
 * This exposes a node that cannot lead or follow. Such a node otherwise goes unnoticed, because a majority works
 * without it.
 *
 * A leader rejoins only when its successor is cut off. By then it has missed a write, so it cannot win the next election.
 * In a cluster of three, the remaining node must therefore take over.
 *
 * A node that did not rejoin after a membership change counts as down. The tour then runs only if the other nodes can
 * spare their leader.
 *
 * The workload `register` switches to new keys for the tour, because overwriting an old key would hide a difference
 * between its replicas. If the replicas differ on an old key, a client reads that key from each leader, so that the
 * wrong value appears in the history.
 *
 * A script records that it has a tour, but not which nodes were cut off, because almost any edit to the script changes
 * which nodes win the elections.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { ObservationOf } from '../../../core/observed/observations.ts';
import { type Duration, type Instant, plus, seconds } from '../../../core/time.ts';
import type { Faults } from '../../../environments/faults.ts';
import { keepsMajorities } from '../../../nemesis/bounds.ts';
import { others } from '../../../nemesis/grudge.ts';
import { joinNames } from '../../../core/format.ts';
import { canPeek, paceIn } from '../../plan/plan.ts';
import type { MarkOf } from '../../history/marks.ts';
import { declares, whyNoTour } from '../../plan/recovery-policy.ts';
import { type Difference, findDifferences, listDissenters, readReplicas } from './convergence.ts';
import { toMark } from '../event-recorder.ts';
import type { LeaderWatch } from '../watches/leader-watch.ts';
import { GivenLiveness } from './given-liveness.ts';
import { cutOff } from './healthy-nodes.ts';
import type { Liveness, LivenessOptions, LivenessState } from './liveness.ts';
import type { Operations } from '../operations.ts';
import type { Player } from '../player.ts';

export interface TourOptions extends LivenessOptions {
  readonly faults: Pick<Faults, 'inject' | 'heal' | 'peek'>;
  readonly clients: Pick<Operations, 'pauseClients' | 'keys' | 'replaceKeys' | 'sendCall'>;
  readonly watch: Pick<LeaderWatch, 'leaderAmong' | 'hasSingleLeader'>;
  /** The failover time of the store, if the run has measured it. */
  readonly failover: Duration | undefined;
  /** Null unless the run follows a script. */
  readonly player: Pick<Player, 'isExhausted'> | null;
  /** Called before each stage starts. The new stage heals the faults of the previous one. */
  readonly onStage: (stage: Liveness) => void;
}

/**
 * A stage times out after `failovers` times the failover time, or after `minTime` if that is longer. This applies only
 * to stores that do not declare `anyMajorityServes`.
 */
const undeclaredTimeout = { failovers: 5, minTime: seconds(5) };
/**
 * How long to wait for a node's `status` to show that it leads, after the cluster has served. A store with a longer failover
 * time gets that long, because its `status` may need a call that the failover has held up.
 */
const minLeaderTimeout = seconds(2);
/** The number of keys that are compared at the start of a stage. */
const recentKeys = 8;
/** The number of differing keys that are read from each leader. Every read needs an idle client. */
const maxRereads = 3;

export class Tour {
  readonly #options: TourOptions;
  readonly #isDeclared: boolean;
  readonly #recoveryTime: Duration;
  /** The leader that each stage has cut off. */
  readonly #cut: NodeId[] = [];
  #stage: Liveness;
  /**
   * The connected nodes whose values differed at the start of the stage. Comparing values after a stall would be too
   * late: no write commits during a stall, so a single snapshot makes a stuck follower look up to date.
   */
  #lagging: readonly NodeId[] = [];
  #stageStart: Instant;
  #servedAt: Instant | null = null;
  /** The keys of the main phase on which the replicas have not been seen to agree. */
  #suspectKeys: readonly string[];
  /**
   * The deadline for reading `#suspectKeys` from the leader in this stage. Null until the replicas are compared, and
   * Infinity while that comparison is in progress.
   */
  #readsEnd: number | null = null;
  /** The time by which the script's last call will have completed or timed out. Null while calls remain. */
  #scriptEnd: Instant | null = null;
  #stall: 'none' | 'diagnosing' | 'reported' = 'none';

  /**
   * `first` is the stage that starts the liveness phase, before any leader is cut off. Returns null if the run has no
   * tour.
   */
  static create(options: TourOptions, first: Liveness): Tour | null {
    return whyNoTour(options.test, options.rulings.facts) === null ? new Tour(options, first) : null;
  }

  private constructor(options: TourOptions, first: Liveness) {
    this.#options = options;
    this.#stage = first;
    this.#stageStart = options.world.now();
    this.#isDeclared = declares(options.test, 'anyMajorityServes');
    this.#recoveryTime = options.rulings.on('tour').within ?? seconds(0);
    this.#suspectKeys = options.clients.keys;
    options.clients.replaceKeys();
  }

  /** Polls the current stage, and starts the next one when it has succeeded. */
  state(interrupted: boolean): LivenessState {
    if (this.#stall !== 'none') return this.#stall === 'reported' || interrupted ? 'done' : 'running';
    const state = this.#stage.state(interrupted);
    if (this.#stall !== 'none') return 'running';
    if (state === 'running') return this.#cut.length > 0 && this.#stage.isSettled && this.#givesUp() ? 'done' : state;
    return state === 'done' && !interrupted && this.#stage.hasServed ? this.#advance() : state;
  }

  /** Whether to end the stage early. A stage ends early once further waiting cannot produce a finding. */
  #givesUp(): boolean {
    const { test, world, cluster, player, failover = 0, mark } = this.#options;
    if (cluster.findings().length > 0) return true;
    if (player?.isExhausted === true) this.#scriptEnd ??= plus(world.now(), test.plan.operationTimeout);
    if (world.now() > (this.#scriptEnd ?? Infinity) && !this.#stage.hasFailed) return true;
    const { failovers, minTime } = undeclaredTimeout;
    const waited = Math.max(minTime, failovers * Math.max(failover, paceIn(test.plan) ?? 0));
    if (this.#isDeclared || world.now() - this.#stageStart < Math.min(waited, this.#recoveryTime)) return false;
    mark(toMark({ kind: 'unserving-majority', leader: this.#cut.at(-1) as NodeId, waited: this.#elapsed }));
    return true;
  }

  get #elapsed(): number {
    return this.#options.world.now() - this.#stageStart;
  }

  /** The nodes that are confirmed to be members. */
  get #members(): readonly NodeId[] {
    const { nodes, injector } = this.#options;
    return nodes.filter((node) => injector.removals.every((removal) => removal.node !== node));
  }

  #advance(): LivenessState {
    const { test, nodes, world, watch, player, injector, rulings } = this.#options;
    const leaderTimeout = Math.max(minLeaderTimeout, paceIn(test.plan) ?? 0);
    this.#servedAt ??= world.now();
    const leader = watch.leaderAmong(this.#stage.plan.healthy);
    if (!watch.hasSingleLeader) return this.#abandon('no-leader');
    if (leader === null) return world.now() - this.#servedAt < leaderTimeout ? 'running' : this.#abandon('no-leader');
    if (this.#readsEnd === null) this.#readSuspectKeys(leader);
    if (world.now() < (this.#readsEnd ?? Infinity)) return 'running';
    const isComplete = this.#cut.length > nodes.length || others(this.#members, [...this.#cut, leader]).length === 0;
    if (isComplete && this.#isDeclared) this.#options.mark(toMark({ kind: 'finished-tour', cuts: this.#cut.length }));
    if (isComplete || player?.isExhausted === true || rulings.on('tour').mode === 'skipped') return 'done';
    if (!keepsMajorities([...injector.removals, { kind: 'kill', nodes: [leader] }], nodes, [])) return 'done';
    // Abandon the tour after a slow stage. Nodes reconnect with exponential backoff, so a node that was cut off for
    // long might not rejoin within the next stage's recovery time.
    if (this.#servedAt - this.#stageStart > this.#recoveryTime / 2) return this.#abandon('slow-round');
    this.#startStage(leader);
    return 'running';
  }

  #abandon(because: ObservationOf<'abandoned-tour'>['because']): 'done' {
    if (this.#isDeclared) this.#options.mark(toMark({ kind: 'abandoned-tour', because, cuts: this.#cut.length }));
    return 'done';
  }

  #readSuspectKeys(leader: NodeId): void {
    const { test, world, clients, player } = this.#options;
    this.#readsEnd = Infinity;
    this.#compare(this.#suspectKeys, (differences, haveAllAnswered) => {
      const differing = differences.map(({ key }) => key);
      if (haveAllAnswered) this.#suspectKeys = differing;
      this.#readsEnd = world.now() + (differences.length === 0 ? 0 : test.plan.attemptTimeout);
      // Skip the reads in a scripted run, because the script already contains them.
      if (player === null) for (const key of differing.slice(0, maxRereads)) clients.sendCall(leader, () => true, key);
    });
  }

  #startStage(leader: NodeId): void {
    const { nodes, world, clients, injector, onStage } = this.#options;
    const previous = this.#stage;
    this.#cut.push(leader);
    this.#stageStart = world.now();
    this.#servedAt = null;
    this.#readsEnd = null;
    this.#stage = new GivenLiveness(
      {
        ...this.#options,
        injector: {
          active: [],
          removals: injector.removals,
          stop: (done) => previous.heal(done),
          get unhealed() {
            return previous.unhealed;
          },
        },
        stage: this.#cut.length,
      },
      {
        healthy: others(this.#members, [leader]),
        required: previous.plan.required,
        faults: [{ fault: { kind: 'partition', cut: cutOff(nodes, [leader], true) }, nodes: [leader] }],
      },
    );
    onStage(this.#stage);
    this.#stage.start();
    this.#lagging = [];
    if (this.#isDeclared)
      this.#compare(clients.keys.slice(-recentKeys), (differences) => {
        this.#lagging = previous.plan.healthy.filter((node) => listDissenters(differences).includes(node));
      });
  }

  /** Reports the stall of a stage, with the nodes that may be stuck. */
  reportStall(finding: MarkOf<'finding'>): void {
    const { clients, watch, mark } = this.#options;
    const { healthy } = this.#stage.plan;
    const cut = this.#cut.at(-1);
    const leader = watch.leaderAmong(healthy);
    const report = (nodes: readonly NodeId[], what: string): void => {
      const down = others(this.#options.nodes, healthy);
      const first = down.length === 0 ? 'After the faults had healed' : `With ${joinNames(down)} kept down`;
      const when = cut === undefined ? first : `After the leader ${cut} was cut off`;
      mark({ ...finding, nodes, text: `${when}, ${what}. ${finding.text}` });
      this.#stall = 'reported';
    };
    // A store with shards or several writers keeps its finding unchanged, because the diagnosis below assumes one leader.
    if (!watch.hasSingleLeader) {
      this.#stall = 'reported';
      return mark(finding);
    }
    if (leader === null) return report(healthy, `no leader was found among ${joinNames(healthy)}`);
    this.#stall = 'diagnosing';
    this.#compare(clients.keys, (differences) => {
      const followers = others(healthy, [leader]);
      const dissenters = listDissenters(differences);
      const lagging = followers.filter((node) => dissenters.includes(node) || this.#lagging.includes(node));
      if (lagging.length > 0) report(lagging, `${joinNames(lagging)} did not keep up with the leader ${leader}`);
      else report([leader, ...followers], `${leader} led ${joinNames(followers)}, but did not serve`);
    });
  }

  #compare(
    keys: readonly string[],
    done: (differences: readonly Difference[], haveAllAnswered: boolean) => void,
  ): void {
    const { test, faults } = this.#options;
    const nodes = this.#members;
    if (!canPeek(test.system)) return done([], false);
    readReplicas({ nodes, keys, faults, needsOwner: true }, (answers) =>
      done(findDifferences(answers), answers.size === nodes.length),
    );
  }
}
