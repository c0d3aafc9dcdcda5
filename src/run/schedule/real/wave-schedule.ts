/**
 * The fault schedule of a run on real nodes with fault bursts or quorum churn. A simulation tries many short runs, each
 * with its own profile. A real run is long, so it consists of waves instead: one wave of long faults, if any, and then
 * waves of short faults. Between two waves, all faults are healed and the cluster recovers.
 */
import { splitByGroup } from '../../../core/inspection.ts';
import { Serial } from '../../../core/serial.ts';
import { type Duration, type Instant, milliseconds, nanoseconds, plus } from '../../../core/time.ts';
import type { ChurnOptions } from '../churn/scheduler.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import { type FaultSchedule, Schedule, type ScheduleInput, type SchedulePlan } from '../schedule.ts';
import { earlier } from '../scheduler.ts';
import { type NemesisSelection, callsAdmin } from '../selection.ts';
import { type ShortFaultStyle, onRealNodes } from '../short-fault-style.ts';
import { paces } from '../fault-rotation.ts';
import { type RealPatternName, canChurn, hasRealShortFaults } from './pattern.ts';
import { RolePoller, pollerRequestId } from './role-poller.ts';
import { ShortWave } from './short-wave.ts';

export interface WaveOptions extends Pick<ChurnOptions, 'hasByzantineQuorums'> {
  readonly pattern: Exclude<RealPatternName, 'long'>;
  /** The longest timeout of the system. */
  readonly pace: Duration;
  readonly timeLimit: Duration;
  readonly style: ShortFaultStyle;
}

type Stage =
  /** At `until`, the remaining long faults are healed. */
  | { readonly kind: 'long'; readonly wave: Schedule; readonly until: Instant }
  | { readonly kind: 'short'; readonly wave: ShortWave }
  | { readonly kind: 'recovering'; readonly until: Instant }
  /**
   * No further wave starts. Either the schedule was stopped, or an unhealed fault still counts against the
   * assumptions.
   */
  | { readonly kind: 'idle' | 'done' };

/**
 * Durations in multiples of the pace. `rest` is how long the cluster stays free of faults after all nodes have
 * responded and a write has succeeded.
 */
const times = { poll: 0.1, rest: 1, maxRecovery: 10, bursts: 8, maxChurn: 60 };
const minPollInterval = milliseconds(50);
const transitionsPerWave = 6;
/** The fraction of a run that its wave of long faults takes. */
const longFraction = 1 / 3;

const joinsShortWaves = (selection: NemesisSelection): boolean =>
  hasRealShortFaults(selection) || callsAdmin(selection);

export class WaveSchedule implements FaultSchedule {
  readonly observesOperations = true;
  readonly #plan: SchedulePlan;
  readonly #options: WaveOptions;
  readonly #poller: RolePoller;
  readonly #serial: Serial<ScheduleInput, ScheduleEffects>;
  /** Null before the first step. */
  #stage: Stage | null = null;
  /** The tick that the current wave has requested. */
  #wakeAt: Instant | null = null;
  #shortWaves = 0;
  #lastFaultId = 0;
  #hasUnhealed = false;
  #isStopping = false;

  constructor(plan: SchedulePlan, options: WaveOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#poller = new RolePoller(plan.nodes, nanoseconds(Math.max(minPollInterval, paces(times.poll, this.#options))));
    this.#serial = new Serial((now, input, effects) => this.#handle(now, input, effects));
  }

  step(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#serial.step(now, input, effects);
  }

  #handle(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#isStopping ||= input.kind === 'stop';
    if (input.kind === 'inspected' && input.requestId === pollerRequestId)
      this.#poller.onInspection(input.node, input.result);
    this.#stage ??= this.#firstStage(now);
    this.#advance(now, this.#stage, input, this.#waveEffects(now, effects));
    const stage = this.#stage;
    if (this.#isStopping && (stage.kind === 'recovering' || stage.kind === 'idle')) {
      this.#stage = { kind: 'done' };
      return effects.done();
    }
    if (stage.kind === 'idle' || stage.kind === 'done') return;
    if (stage.kind !== 'long') this.#poller.expire(now, effects);
    const deadline = stage.kind === 'long' ? stage.until : this.#poller.until;
    const next = earlier(stage.kind === 'recovering' ? null : this.#wakeAt, deadline > now ? deadline : null);
    if (next !== null) effects.wakeAt(next);
  }

  #advance(now: Instant, stage: Stage, input: ScheduleInput, effects: ScheduleEffects): void {
    if (stage.kind === 'long' || stage.kind === 'short') stage.wave.step(now, input, effects);
    if (stage.kind === 'long' && now >= stage.until) stage.wave.step(now, { kind: 'stop' }, effects);
    if (stage.kind !== 'recovering' || this.#isStopping) return;
    const rested = plus(now, paces(times.rest, this.#options));
    const areAllUp = this.#poller.inspections.size === this.#plan.nodes.length;
    if (now >= stage.until) {
      const wave = this.#createShortWave(now);
      this.#stage = { kind: 'short', wave };
      wave.step(now, { kind: 'tick' }, effects);
    } else if (input.kind === 'completed' && input.result === 'write-ok' && areAllUp && rested < stage.until) {
      this.#stage = { kind: 'recovering', until: rested };
    }
  }

  #waveEffects(now: Instant, host: ScheduleEffects): ScheduleEffects {
    return {
      ...host,
      wakeAt: (at) => void (this.#wakeAt = at),
      record: (change, fault) => {
        this.#lastFaultId = Math.max(this.#lastFaultId, fault.id);
        this.#hasUnhealed ||= fault.healed?.ok === false;
        host.record(change, fault);
      },
      done: () => void (this.#stage = this.#hasUnhealed ? { kind: 'idle' } : this.#recover(now)),
    };
  }

  #firstStage(now: Instant): Stage {
    const isMixed = this.#options.pattern === 'mixed';
    const selections = this.#plan.selections.filter((selection) => isMixed || !joinsShortWaves(selection));
    if (selections.length === 0) return this.#recover(now);
    // Reserve two intervals for the last pause and the last fault of each nemesis.
    const lastTurn = nanoseconds(2 * this.#plan.interval);
    const length = Math.ceil(longFraction * this.#options.timeLimit) - lastTurn;
    const lastFaultsFrom = plus(now, nanoseconds(Math.max(0, length)));
    const wave = new Schedule({ ...this.#plan, selections, lastFaultsFrom });
    return { kind: 'long', wave, until: plus(lastFaultsFrom, lastTurn) };
  }

  #recover(now: Instant): Stage {
    return { kind: 'recovering', until: plus(now, paces(times.maxRecovery, this.#options)) };
  }

  /**
   * Creates the next wave of short faults. If there are several replication groups, each gets its own, shorter wave
   * in turn. With the `mixed` pattern, the run switches between churn and bursts once every group has had a wave.
   */
  #createShortWave(now: Instant): ShortWave {
    const { pattern, pace, style, hasByzantineQuorums } = this.#options;
    const { inspections } = this.#poller;
    const index = this.#shortWaves++;
    const groups = [...splitByGroup(inspections)];
    const turns = Math.max(1, groups.length);
    const [group, members] = groups[index % turns] ?? [];
    const scale = turns === 1 ? 1 : 0.5;
    const selections = this.#plan.selections.filter(joinsShortWaves);
    const isChurnsTurn = Math.floor(index / turns) % 2 === 0 && canChurn(selections, this.#plan.nodes.length);
    const churn = {
      transitions: scale * transitionsPerWave,
      functions: [],
      hasByzantineQuorums,
      groupNodes: members && this.#plan.nodes.filter((node) => members.has(node)),
    };
    const faults =
      pattern === 'churn' || (pattern === 'mixed' && isChurnsTurn)
        ? { within: paces(times.maxChurn, this.#options), churn }
        : { within: paces(scale * times.bursts, this.#options) };
    const plan = {
      ...this.#plan,
      selections,
      // Changing this label would change the faults that a seed draws.
      random: this.#plan.random.fork(`round ${index}`),
      lastFaultId: this.#lastFaultId,
      shortFaults: { pace, style: { ...style, ...onRealNodes }, ...faults },
    };
    return new ShortWave(now, plan, inspections, group);
  }
}
