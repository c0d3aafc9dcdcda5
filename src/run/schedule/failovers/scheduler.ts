/**
 * Plays one scenario after another (`--fault-pattern failovers`, see scenarios.ts).
 *
 * A fault often cures the bug that the previous one has caused: it deposes a stuck leader, or brings back a node that
 * makes a damaged one unnecessary. The next scenario therefore usually waits for a successful write. If none comes, the
 * main phase ends, and the liveness phase judges the cluster with the same nodes sidelined.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import { type Instant, microseconds, plus } from '../../../core/time.ts';
import type { ThreadStall, Trigger } from '../../../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from '../fault-record.ts';
import { type CompletedOperation, FaultScheduler } from '../scheduler.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { Deck, FailoverCluster } from './cluster.ts';
import type { FailoverPlan } from './plan.ts';
import { type PlayedScenario, ScenarioRandom } from './recording.ts';
import { type Scenario, awaitThread, listScenarios, scenariosByName } from './scenarios.ts';
import { type Steps, type Wait, awaitWrite, waitBetween } from './waits.ts';

/** `until` is the end of the stage. */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'waiting'; readonly wait: Wait; readonly diskCalls: number }
  /** The wait is over, and the nodes are being inspected. `node` made the disk call that ended the wait. */
  | { readonly kind: 'inspecting'; readonly node: NodeId | null }
);

/** The probability that a scenario is followed by a wait for a successful write. */
const awaitWriteProbability = 0.85;
/** The probability that the clients make no calls of their own during a scenario, so that they add nothing to the logs. */
const silenceProbability = 0.5;

/**
 * Lets operations succeed without a fault, which a conclusive run needs. A store skips this, because its main phase is
 * extended if necessary.
 */
function* rest(cluster: FailoverCluster): Steps {
  cluster.bringBack();
  cluster.setClientsPaused(false);
  yield waitBetween(cluster, 0.8, 1.6);
}

export class FailoverScheduler extends FaultScheduler<Stage> {
  readonly #plan: FailoverPlan;
  readonly #random: ScenarioRandom;
  readonly #scenarios: readonly Scenario[];
  readonly #deck: Deck<Scenario>;
  readonly #played: PlayedScenario[] = [];
  /** The scenarios to play before the next one is drawn. */
  readonly #queued: Scenario[];
  /** Both are null before the first scenario. */
  #cluster: FailoverCluster | null = null;
  #steps: Steps | null = null;
  /** Whether the other schedulers must wait, so that their faults cure nothing before the next successful write. */
  #isUndisturbed = false;

  constructor(plan: FailoverPlan, context: SchedulerContext, source: Random) {
    const random = new ScenarioRandom(source);
    super(context, random);
    const { opening, weighted, playable } = listScenarios(plan);
    this.#plan = plan;
    this.#random = random;
    this.#scenarios = playable;
    this.#deck = new Deck(weighted, random);
    this.#queued = plan.repeats === undefined ? [...opening] : [];
    this.stage = { kind: 'waiting', wait: { until: plan.first }, diskCalls: 0, until: plan.first };
  }

  override get holdsBackOthers(): boolean {
    return this.#isUndisturbed;
  }

  override stop(now: Instant, effects: ScheduleEffects): void {
    effects.pauseClients(now);
    super.stop(now, effects);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (stage.kind === 'waiting') return this.#inspect(now, null, effects);
    const moment = { now, effects, view: this.closePoll() };
    const cluster = (this.#cluster ??= new FailoverCluster(this.#plan, this.tracker, moment));
    cluster.moment = moment;
    const { done, value: wait } = (this.#steps ??= this.#play(cluster)).next(stage.node);
    this.stage = done === true ? null : { kind: 'waiting', wait, diskCalls: 0, until: wait.until };
    this.#checkWait(now);
    this.#countDiskCall(effects);
  }

  /** The simulation answers an inspection at once, so the scenario continues a microsecond later. */
  #inspect(now: Instant, node: NodeId | null, effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', node, until: plus(now, microseconds(1)) };
    this.poll.open(effects);
  }

  *#play(cluster: FailoverCluster): Steps {
    const { random } = cluster;
    while (cluster.now < this.#plan.until) {
      // A node that is being replaced may need all others to rejoin, so no node may be sidelined until then.
      if (cluster.members.length < this.context.nodes.length) {
        cluster.bringBack();
        cluster.setClientsPaused(false);
        yield { until: cluster.after(1) };
        continue;
      }
      const scenario = this.#startScenario(cluster.now);
      if (scenario === undefined) break;
      cluster.setClientsPaused(random.chance(silenceProbability));
      yield* scenario(cluster);
      this.#isUndisturbed = true;
      if (cluster.isStalled || random.chance(awaitWriteProbability)) yield* awaitWrite(cluster);
      this.#isUndisturbed = false;
      if (cluster.isStalled && this.#plan.endsAtStall) break;
      if (cluster.isStalled) cluster.bringBack();
      if (!this.#plan.style.context.isStore) yield* rest(cluster);
    }
    // End the main phase at once, because many more writes could repair a replica that is stuck.
    cluster.setClientsPaused(false);
    cluster.moment.effects.finished(cluster.isStalled);
  }

  /** Chooses the next scenario, and starts its record. Returns undefined if all scenarios have been repeated. */
  #startScenario(startedAt: Instant): Scenario | undefined {
    const { repeats, onScenario } = this.#plan;
    const repeated = repeats?.[this.#played.length];
    const scenario =
      this.#queued.shift() ??
      (repeats === undefined
        ? this.#deck.draw()
        : repeated && this.#scenarios.find((one) => one === scenariosByName.get(repeated.name)));
    const [name] = [...scenariosByName].find(([, one]) => one === scenario) ?? [];
    // `awaitThread` gets no record of its own. Its draws go into the record of the scenario that it interrupted.
    if (name === undefined) return scenario;
    const played = { name, startedAt, draws: {}, stalls: [] };
    this.#played.push(played);
    this.#random.startScenario(played.draws, repeated?.draws);
    onScenario?.(played);
    return scenario;
  }

  /** Abandons the current scenario, and heals its faults. */
  override onThreadStall(now: Instant, { nodes, thread }: ThreadStall, effects: ScheduleEffects): void {
    if (this.stage === null) return;
    this.tracker.releaseAll(now, effects);
    this.#steps = null;
    this.#isUndisturbed = false;
    this.#queued.unshift((cluster) => awaitThread(cluster, nodes));
    this.#played.at(-1)?.stalls.push(thread);
    this.#inspect(now, null, effects);
  }

  override onOperation(now: Instant, operation: CompletedOperation): void {
    this.#cluster?.onOperation(operation);
    this.#checkWait(now);
  }

  protected override onStarted(now: Instant): void {
    this.#checkWait(now);
  }

  protected override onEnded(now: Instant, fault: FaultRecord): void {
    if (this.#cluster !== null) this.#cluster.lastEnded = fault;
    this.#checkWait(now);
  }

  override onTrigger(now: Instant, trigger: Trigger, effects: ScheduleEffects): void {
    const { stage } = this;
    if (trigger.kind !== 'counted' || stage?.kind !== 'waiting' || stage.wait.diskCalls === undefined) return;
    const { nodes, count } = stage.wait.diskCalls;
    const node = trigger.nodes[0] as NodeId;
    const diskCalls = stage.diskCalls + Number(nodes.includes(node));
    if (diskCalls >= count) return this.#inspect(now, node, effects);
    this.stage = { ...stage, diskCalls };
    this.#countDiskCall(effects);
  }

  #checkWait(now: Instant): void {
    if (this.stage?.kind === 'waiting' && this.stage.wait.isOver?.() === true)
      this.stage = { ...this.stage, until: now };
  }

  /** Requests a trigger for the next disk call of any node, if the scenario waits for disk calls. */
  #countDiskCall(effects: ScheduleEffects): void {
    if (this.stage?.kind !== 'waiting' || this.stage.wait.diskCalls === undefined) return;
    effects.watchTriggers(0);
    effects.countSteps({ steps: 1, changesOf: null, name: this.stage.wait.diskCalls.kind });
  }
}
