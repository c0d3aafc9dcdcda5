/** Records a simulated run as a script. Recording does not affect the run. */
import { withoutRoles } from '../../nemesis/target-label.ts';
import type { Choices, Replay, Route, Transmission } from '../../core/choices.ts';
import type { NodeId } from '../../core/ids.ts';
import type { RoleChange } from '../../core/inspection.ts';
import { type Instant, instant } from '../../core/time.ts';
import type { Call } from '../../protocol/client.ts';
import type { SentMessage } from '../../report/shrinkage.ts';
import type { Phase } from '../history/phase.ts';
import { type RunPlan, hasShortFaults, simulationSeed, scriptIn } from '../plan/plan.ts';
import type { Mark, MarkOf } from '../history/marks.ts';
import {
  type Action,
  type Ending,
  type InjectAction,
  type LivenessPlan,
  type Position,
  type Script,
  type ScriptAdapter,
  type ScriptedDisturbance,
  byThread,
  routeName,
} from '../plan/script.ts';
import type { PlayedScenario } from '../schedule/failovers/recording.ts';
import { ScriptedChoices } from './scripted-choices.ts';

interface RecordedStream {
  readonly entries: number[];
  /** When the last message was sent (`sentAt`), and how many messages were sent at that instant (`sent`). */
  sentAt: number;
  sent: number;
}

export class ScriptRecorder implements Choices {
  /** The roles that the nodes took. The driver sets them when the run ends. */
  roles: readonly RoleChange[] = [];
  /** The scenarios of `--fault-pattern failovers`. The driver adds each one when it starts. */
  readonly scenarios: PlayedScenario[] = [];
  readonly adapter: ScriptAdapter | undefined;
  readonly #plan: RunPlan;
  /** Null unless the run itself follows a script. */
  readonly #scripted: Choices | null;
  readonly #actions: { readonly action: Action; readonly phase: Phase }[] = [];
  readonly #disturbances: ScriptedDisturbance[] = [];
  /**
   * The streams, indexed by the names stored in the script (`#streams`) and by the names that callers request
   * (`#aliases`).
   */
  readonly #streams = new Map<string, RecordedStream>();
  readonly #aliases = new Map<string, RecordedStream>();
  #phase: Phase = 'setup';
  #mainEnd: Position | null = null;
  /**
   * The number of actions before the last `resume` phase, which writes to the recovered cluster or restarts it. Null
   * without one.
   */
  #resumedAt: number | null = null;
  #liveness: LivenessPlan | null = null;
  #now = (): Instant => instant(0);

  constructor(plan: RunPlan, adapter?: ScriptAdapter) {
    this.adapter = adapter;
    this.#plan = plan;
    this.#scripted =
      plan.pattern.kind !== 'script' ? null : (adapter ?? new ScriptedChoices(plan.pattern.script, plan));
  }

  /**
   * Returns the script that repeats the run with all its phases. The steps of a second recovery become ordinary actions,
   * so that shrinking can drop each of them.
   */
  script(): Script {
    if (this.#resumedAt !== null) return this.flatScript('recover');
    const end = this.#mainEnd ?? { at: this.#now() };
    const actions = this.#actions.flatMap(({ action, phase }): readonly Action[] => {
      // The only actions of the setup are the faults of a failed start.
      if (phase === 'main' || phase === 'setup') return [action];
      if (action.type !== 'call' || (phase !== 'liveness' && phase !== 'heal')) return [];
      // If there is no liveness phase, this call came from a script and was still waiting for its client when the main
      // phase ended. Record it at the end of that phase.
      return [this.#liveness === null ? { ...action, order: undefined, ...end } : action];
    });
    const ending: Ending =
      this.#liveness === null
        ? (scriptIn(this.#plan)?.ending ?? { kind: 'recover' })
        : { kind: 'liveness', ...this.#liveness };
    return this.#build(actions, end, ending);
  }

  /**
   * Returns a script in which the faults and calls of later phases become ordinary actions of the main phase. The final
   * reads are included only if `kind` is `stop`.
   */
  flatScript(kind: 'stop' | 'recover'): Script {
    const recorded = this.#actions.filter(
      ({ phase }, index) => kind === 'stop' || phase !== 'final' || index < (this.#resumedAt ?? 0),
    );
    const actions = recorded.map(({ action }) => action);
    const last = kind === 'stop' ? this.#now() : (actions.at(-1)?.at ?? 0);
    return this.#build(actions, { at: instant(last + 1) }, { kind });
  }

  /** Must be called for every call of a client. */
  call(position: Position, process: number, { f, key, value, repeat }: Call): void {
    const client = process % this.#plan.concurrency;
    this.#add({ ...position, type: 'call', client, f, key, value, ...(repeat && { repeat }) });
  }

  /** Must be called for every mark of the history. */
  mark(position: Position, mark: Mark): void {
    if (mark.mark === 'begin') this.#add({ ...position, ...toInjection(mark, this.#plan.nodes) });
    if (mark.mark === 'begun')
      for (const effect of mark.effects ?? [])
        if (effect.kind === 'stalled-thread') this.#injectEarlier(mark.id, instant(effect.awaitedFrom));
    if (mark.mark === 'end') this.#add({ ...position, type: 'heal', id: mark.id });
    if (mark.mark !== 'phase') return;
    if (this.#phase === 'main') this.#mainEnd = position;
    if (mark.phase === 'resume') this.#resumedAt = this.#actions.length;
    this.#phase = mark.phase;
  }

  /** Must be called when a liveness phase starts. */
  liveness(plan: LivenessPlan): void {
    this.#liveness = plan;
  }

  get replays(): readonly Replay[] | null {
    return this.#scripted?.replays ?? null;
  }

  useClock(now: () => Instant): void {
    this.#now = now;
    this.#scripted?.useClock(now);
  }

  number(name: string, draw: () => number): number {
    const value = this.#scripted?.number(name, draw) ?? draw();
    this.#stream(name).entries.push(this.#now(), value);
    return value;
  }

  clockOffset(node: string, drawn: number): number {
    const by = this.#scripted?.clockOffset(node, drawn) ?? drawn;
    if (by !== 0) this.#disturbances.push({ kind: 'clock-offset', node, by });
    return by;
  }

  transmission(route: Route, normal: readonly [number, number], draw: () => Transmission): Transmission {
    const chosen = this.#scripted?.transmission(route, normal, draw) ?? draw();
    const { delay, duplicates } = chosen;
    const stream = this.#stream(routeName(route));
    const at = this.#now();
    if (stream.sentAt !== at) {
      stream.sentAt = at;
      stream.sent = 0;
    }
    const index = stream.sent++;
    const isNormal = delay !== null && delay <= normal[1];
    if (isNormal) stream.entries.push(at, delay);
    // A normal message in a scripted run needs no `revise` callback, because a script's crashes never interrupt
    // messages.
    if (isNormal && duplicates.length === 0 && this.#scripted !== null) return chosen;
    const message = { ...route, at, ...(index === 0 ? {} : { index }) };
    if (delay === null) this.#disturbances.push({ kind: 'lost', ...message });
    else if (!isNormal) this.#disturbances.push({ kind: 'delayed', ...message, delay });
    for (const later of duplicates) this.#disturbances.push({ kind: 'duplicated', ...message, delay: later });
    return isNormal ? { ...chosen, revise: this.#reviser(stream, message, delay) } : chosen;
  }

  /**
   * Returns a function that revises the recording of a message. Its first call replaces the normal delay with a
   * disturbance, and later calls replace that disturbance.
   */
  #reviser({ entries }: RecordedStream, message: SentMessage, normal: number): Transmission['revise'] {
    let position: number | null = null;
    return (delay) => {
      if (position === null) {
        const isOwn = (at: number, index: number): boolean =>
          index % 2 === 0 && at === message.at && entries[index + 1] === normal;
        entries.splice(entries.findLastIndex(isOwn), 2);
        position = this.#disturbances.length;
      }
      this.#disturbances[position] =
        delay === null ? { kind: 'lost', ...message } : { kind: 'delayed', ...message, delay };
    };
  }

  replayed(replay: Replay): void {
    this.#disturbances.push({ kind: 'replayed', ...replay });
  }

  elected(node: NodeId): void {
    this.#scripted?.elected?.(node);
  }

  /** Moves a fault's injection back to `at`. A stall is injected after the step that it affects, too late for a script. */
  #injectEarlier(id: number, at: Instant): void {
    const index = this.#actions.findLastIndex(({ action }) => action.type === 'inject' && action.id === id);
    const entry = this.#actions[index];
    if (entry === undefined || this.#scripted !== null) return;
    this.#actions.splice(index, 1);
    const position = this.#actions.findLastIndex(({ action }) => action.at < at) + 1;
    this.#actions.splice(position, 0, { ...entry, action: { ...entry.action, at, order: 0 } });
  }

  #add(action: Action): void {
    this.#actions.push({ action, phase: this.#phase });
  }

  #stream(name: string): RecordedStream {
    let stream = this.#aliases.get(name);
    if (stream !== undefined) return stream;
    const stored = byThread(name, this.#plan.concurrency);
    stream = this.#streams.get(stored) ?? { entries: [], sentAt: -1, sent: 0 };
    this.#streams.set(stored, stream);
    this.#aliases.set(name, stream);
    return stream;
  }

  #build(actions: readonly Action[], end: Position, ending: Ending): Script {
    const streams = [...this.#streams].filter(([, { entries }]) => entries.length > 0);
    return {
      seed: simulationSeed(this.#plan),
      quickChecks: hasShortFaults(this.#plan),
      actions,
      end,
      ending,
      disturbances: this.#disturbances,
      draws: Object.fromEntries(streams.map(([name, { entries }]) => [name, entries])),
    };
  }
}

export function toInjection(mark: MarkOf<'begin'>, all: readonly NodeId[]): Omit<InjectAction, 'at'> {
  const { id, nemesis, variant, fault } = mark;
  const nodes = mark.nodes as readonly NodeId[];
  // Drop notes such as `(primary)`, because the roles may be different once the script is edited.
  const targets = withoutRoles(mark.targets);
  if (nemesis !== 'liveness') return { type: 'inject', id, nemesis, variant, targets, nodes, fault };
  const rest = fault.kind === 'partition' ? ['|', ...all.filter((node) => !nodes.includes(node))] : [];
  const named = { nemesis: fault.kind, variant: 'scripted', targets: [...nodes, ...rest].join(' ') };
  return { type: 'inject', id, ...named, nodes, fault };
}
