/** Makes the workload's calls one at a time, when it is asked to, instead of at a rate. */
import { isDeepStrictEqual } from 'node:util';
import { type NodeId, processId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../../../generators/generator.ts';
import type { Call, PlannedRepeat } from '../../../protocol/client.ts';
import type { Outcome } from '../../../protocol/outcomes.ts';
import { splitCall } from '../../../protocol/scans.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import { servingNodes } from '../../../run/facts/recording.ts';
import { workloadPlanOf } from '../../../run/plan/plan.ts';
import { openEnd } from '../../../run/schedule/scripted-scheduler.ts';
import { onlyReads } from '../network/message-target.ts';

export interface SentCall {
  readonly call: Call;
  /** Null while the call is in progress. */
  outcome: Outcome | null;
}

export interface NextCall {
  readonly f: string;
  /** The preferred input of the call. Another one is used if the workload's generator does not produce this value. */
  readonly value?: Call['value'];
  readonly repeat?: PlannedRepeat;
}

/** How often each client's generator is asked for a call of the wanted function. */
const maxDraws = 50;

export class SerialClients implements Generator {
  /** The functions of the workload, with those that only read first. */
  readonly functions: readonly string[];
  readonly servers: readonly string[];
  readonly #controls: RunControls;
  readonly #open = new Map<number, SentCall>();
  #generator: Generator;
  /** Chooses the next call. Set only while `#send` polls the clients. */
  #choose: ((context: GeneratorContext) => GeneratorStep | undefined) | null = null;
  #last: SentCall | null = null;
  #turn = 0;
  #keyEpoch = 0;

  constructor(controls: RunControls) {
    const { workload, plan } = controls.test;
    this.#controls = controls;
    // Tell the workload that it has one client per node, so that it reserves no read-only clients. They would read the
    // previous case's key.
    this.#generator = workload.generator({ ...workloadPlanOf(plan), concurrency: plan.nodes.length });
    this.servers = servingNodes(controls.test);
    this.functions = workload
      .functions(plan.workloadOptions)
      .toSorted((one, other) => Number(this.onlyReads(other)) - Number(this.onlyReads(one)));
  }

  get isIdle(): boolean {
    return this.#open.size === 0;
  }

  onlyReads(f: string): boolean {
    return onlyReads(this.#controls.test, f);
  }

  /** Continues on keys that no call has used, if the workload has keys. */
  replaceKeys(): void {
    this.#keyEpoch++;
  }

  /**
   * Makes a call that the workload generates. The serving nodes take turns. Returns null if no idle client can make such
   * a call now. Generators are immutable, so the calls that are drawn but not made have no effect.
   */
  call({ f, value, repeat = 'never' }: NextCall): SentCall | null {
    return this.#send((context) => {
      const home = this.servers[this.#turn++ % this.servers.length];
      const threads = context.free.toSorted((one, other) => Number(other.home === home) - Number(one.home === home));
      let found: (GeneratorStep & { kind: 'call' }) | undefined;
      for (let draw = 0; draw < maxDraws * threads.length; draw++) {
        const free = threads.slice(Math.floor(draw / maxDraws)).slice(0, 1);
        const step = this.#generator.next({ ...context, free, isUrgent: true, keyEpoch: this.#keyEpoch });
        if (step.kind !== 'call' || splitCall(step.call)[0]?.f !== f) continue;
        const isPreferred = value === undefined || isDeepStrictEqual(step.call.value, value);
        if (isPreferred || found === undefined) found = step;
        if (isPreferred) break;
      }
      if (found === undefined) return undefined;
      this.#generator = found.rest;
      const isIdempotent = this.#controls.test.system.idempotent?.includes(f) === true;
      return isIdempotent ? { ...found, call: { ...found.call, repeat } } : found;
    });
  }

  /** Makes exactly this call at `node`. */
  callAt(node: string, call: Call): SentCall | null {
    return this.#send(({ free }) => {
      const thread = free.find(({ home }) => home === node) ?? free[0];
      return thread && { kind: 'call', process: thread.process, call, rest: this };
    });
  }

  /**
   * Returns the distinct reads that the workload makes at the end of a run. Use it only for a workload that waits for
   * background work, such as `jobs`.
   */
  listFinalReads(): readonly Call[] {
    const { workload, plan } = this.#controls.test;
    const threads = [{ index: 0, process: processId(0), home: plan.nodes[0] as NodeId }];
    const context = { now: this.#controls.world.now(), free: threads, threads, random: seeded(plan.seed) };
    const calls = new Map<string, Call>();
    const values = { ...plan.workloadOptions, deadline: 0 };
    let step = workload.final({ ...workloadPlanOf(plan), values }).next(context);
    for (; step.kind === 'call'; step = step.rest.next(context)) calls.set(JSON.stringify(step.call), step.call);
    return [...calls.values()];
  }

  next(context: GeneratorContext): GeneratorStep {
    const step = this.#choose?.(context);
    this.#choose = null;
    return step ?? { kind: 'wait', until: openEnd, rest: this };
  }

  update(event: GeneratorEvent): Generator {
    this.#generator = this.#generator.update?.(event) ?? this.#generator;
    if (event.kind === 'invoke') this.#open.set(event.thread, (this.#last = { call: event.call, outcome: null }));
    else {
      (this.#open.get(event.thread) as SentCall).outcome = event.outcome;
      this.#open.delete(event.thread);
    }
    return this;
  }

  #send(choose: (context: GeneratorContext) => GeneratorStep | undefined): SentCall | null {
    this.#choose = choose;
    this.#last = null;
    this.#controls.poll();
    this.#choose = null;
    return this.#last;
  }
}
