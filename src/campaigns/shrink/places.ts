/** The environments in which the commands of a failed run can be tried, the cheapest first. */
import { traitsOf } from '../../core/environment-traits.ts';
import { type Fault, isMessageFault, isThreadStall } from '../../environments/faults.ts';
import type { Environment } from '../../environments/environment.ts';
import { findLimitation } from '../../environments/supervisor/limitations.ts';
import { provideImages } from '../../environments/simulation/server/container/store-images.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { resolve } from '../../run/plan/expand.ts';
import { type RunPlan, systemOptionsOf } from '../../run/plan/plan.ts';
import { unlessAborted } from '../environments.ts';
import { type InjectAction, faultsIn } from '../../run/plan/script.ts';
import { withOwnNemeses, runSequenceTrial } from '../trials/sequence-trial.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { type Candidate, removeFaults, replaceActions, scriptedPlan } from '../trials/edits.ts';
import { isLoop } from '../trials/failure.ts';
import type { RunTrial } from '../trials/trial.ts';
import { IsolatedWorker } from '../seeds/isolated-worker.ts';
import type { ShrinkSettings } from './saved-result.ts';

export interface Place {
  /** Completes the sentence "The commands run ...". */
  readonly label: string;
  /** The plan of the original run, moved to this environment. */
  readonly plan: RunPlan;
  /** The original steps, without the faults that are not tried here. */
  readonly original: Candidate;
  /** How often to try the whole script before giving up. */
  readonly maxAttempts: number;
  readonly createRunner: (abandon: AbortSignal) => RunTrial;
}

/** An abandoned trial counts as one that did not fail. */
const unlessAbandoned =
  (run: RunTrial, abandon: AbortSignal): RunTrial =>
  async (request) =>
    (await unlessAborted(run(request), abandon)) ?? { steps: 0, work: 0, failed: null };

const toKill = (action: InjectAction): InjectAction =>
  action.fault.kind === 'kill' && action.fault.power === true
    ? { ...action, nemesis: 'kill', fault: { kind: 'kill', nodes: action.fault.nodes } }
    : action;

/** Turns each power loss into a kill, because many failures need only the restart. Then removes the faults that `keeps` rejects. */
function restrictFaults(original: Candidate, keeps: (fault: Fault) => boolean): Candidate {
  const killed = replaceActions(original, (action) => [action.type === 'inject' ? toKill(action) : action]);
  return removeFaults(
    killed,
    faultsIn(killed.script).filter(({ fault }) => !keeps(fault)),
  );
}

const needsExactTimes = (fault: Fault): boolean =>
  fault.kind === 'disk' || isThreadStall(fault) || isMessageFault(fault);

const needsOnlySignals = (fault: Fault): boolean =>
  ['kill', 'pause', 'admin', 'membership', 'corrupt'].includes(fault.kind) && !isThreadStall(fault);

export class Places implements AsyncDisposable {
  /** Null if this machine lacks the supervisor or user namespaces, which the simulation needs too. */
  readonly isolated: Place | null;
  readonly simulated: Place | null;
  /** Where the failure was found. Null if that is the simulation. */
  readonly real: Place | null;
  readonly #settings: ShrinkSettings;
  readonly #runner = new IsolatedWorker();
  readonly #signal: AbortSignal;
  #environment: Promise<Environment> | undefined;

  constructor(settings: ShrinkSettings, original: Candidate, signal: AbortSignal) {
    const { plan, pool, failure, catalogue } = settings;
    const isReal = !traitsOf(plan.environment).isDeterministic;
    const hasNamespaces = findLimitation('store') === null;
    // Only the simulation notices an endless loop or allocation, and stops it before it harms the machine.
    const isRunaway = isLoop(failure);
    this.#settings = settings;
    this.#signal = signal;
    const isolated: Place = {
      label: 'on isolated processes',
      plan: { ...plan, environment: 'local', prepared: undefined, fileSystem: undefined },
      original: restrictFaults(original, needsOnlySignals),
      maxAttempts: 2,
      createRunner: (abandon) => this.#runIsolated(abandon),
    };
    const environmentReason = isReal ? 'the failure recurs in simulation' : plan.environmentReason;
    const simulated: Place = {
      label: 'in simulation',
      plan: { ...plan, environment: 'sim', environmentReason },
      // If a simulated failure needs a disk, stall or message fault, its script with exact times is shrunk instead.
      original: isReal ? original : restrictFaults(original, (fault) => !needsExactTimes(fault)),
      maxAttempts: 1,
      createRunner: (abandon) => pool.trialRunners(abandon)[0] as RunTrial,
    };
    const real: Place = {
      label: `on real nodes (${plan.environment})`,
      plan,
      original,
      maxAttempts: 5,
      createRunner: (abandon) =>
        unlessAbandoned(
          async (request) => await runSequenceTrial(request, await this.openReal(original), catalogue, abandon),
          abandon,
        ),
    };
    this.isolated = hasNamespaces && !isRunaway ? isolated : null;
    this.simulated = hasNamespaces ? simulated : null;
    this.real = isReal ? real : null;
  }

  /** Opens the environment of the original run, once. It must support the faults of `steps`. */
  async openReal(steps: Candidate): Promise<Environment> {
    const { plan, catalogue, pull, observer } = this.#settings;
    const opened = { plan: withOwnNemeses(scriptedPlan(plan, steps)), catalogue };
    this.#environment ??= reopenEnvironment(opened, { pull }, observer, this.#signal).then((one) => one.environment);
    return await this.#environment;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#runner.close();
  }

  #runIsolated(abandon: AbortSignal): RunTrial {
    abandon.addEventListener('abort', () => void this.#runner.close());
    const run: RunTrial = async (request) => {
      const { plan, system } = resolve(request.plan, this.#settings.catalogue);
      const layout = { nodes: plan.nodes, options: systemOptionsOf(plan) };
      const images = await provideImages(system as StoreSystem, layout, abandon);
      abandon.throwIfAborted();
      return await this.#runner.trial(request, images);
    };
    return unlessAbandoned(run, abandon);
  }
}
