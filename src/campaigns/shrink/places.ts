/**
 * The environments in which shrinking can rerun the commands of a failed run. From the cheapest to the most expensive,
 * they are isolated local processes, the simulation, and the real nodes of the original run.
 */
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
import { tryCandidate, withOwnNemeses } from '../trials/candidate.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { type Candidate, removeFaults, replaceActions, scriptedPlan } from '../trials/edits.ts';
import { isLoop } from '../trials/failure.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import { IsolatedWorker } from '../seeds/isolated-worker.ts';
import type { ShrinkSettings } from './saved-result.ts';

export interface Place {
  /** Names the environment in messages, such as `in simulation`. It completes the sentence "The commands run ...". */
  readonly label: string;
  /** The plan of the original run, moved to this environment. */
  readonly plan: RunPlan;
  /** The script that shrinking starts from. It has the original run's commands, but may omit some of its faults. */
  readonly original: Candidate;
  /** How many times to run the unshrunk script here before concluding that its failure does not recur. */
  readonly maxAttempts: number;
  readonly createRunner: (abandon: AbortSignal) => TrialRunner;
}

/** Wraps `run`. If the signal `abandon` fires during a trial, the wrapper returns at once and reports no failure. */
const unlessAbandoned =
  (run: TrialRunner, abandon: AbortSignal): TrialRunner =>
  async (request) =>
    (await unlessAborted(run(request), abandon)) ?? { steps: 0, work: 0, failed: null };

const toKill = (action: InjectAction): InjectAction =>
  action.fault.kind === 'kill' && action.fault.power === true
    ? { ...action, nemesis: 'kill', fault: { kind: 'kill', nodes: action.fault.nodes } }
    : action;

/**
 * Replaces each power loss with a process kill, because many failures need only a restart. Then filters the faults with
 * `keeps`.
 */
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
  /**
   * Runs the nodes as local processes in Linux namespaces. Null if this machine does not support that, or if the failure
   * is an endless loop or allocation.
   */
  readonly isolated: Place | null;
  readonly simulated: Place | null;
  /** The real nodes on which the failure was found, such as containers. Null if it was found in simulation. */
  readonly real: Place | null;
  readonly #settings: ShrinkSettings;
  readonly #runner = new IsolatedWorker();
  readonly #signal: AbortSignal;
  #environment: Promise<Environment> | undefined;

  constructor(settings: ShrinkSettings, original: Candidate, signal: AbortSignal) {
    const { plan, pool, failure, catalogue } = settings;
    const isReal = !traitsOf(plan.environment).isDeterministic;
    const hasNamespaces = findLimitation('store') === null;
    // An endless loop or allocation could harm the machine. Only the simulation can detect and stop one, so do not rerun
    // such a failure on local processes.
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
      // If the original run was simulated, remove the faults that need exact timing, such as disk faults. If the failure
      // then disappears, shrink-run.ts falls back to a script with exact times.
      original: isReal ? original : restrictFaults(original, (fault) => !needsExactTimes(fault)),
      maxAttempts: 1,
      createRunner: (abandon) => pool.trialRunners(abandon)[0] as TrialRunner,
    };
    const real: Place = {
      label: `on real nodes (${plan.environment})`,
      plan,
      original,
      maxAttempts: 5,
      createRunner: (abandon) =>
        unlessAbandoned(
          async (request) => await tryCandidate(request, await this.openReal(original), catalogue, abandon),
          abandon,
        ),
    };
    this.isolated = hasNamespaces && !isRunaway ? isolated : null;
    this.simulated = hasNamespaces ? simulated : null;
    this.real = isReal ? real : null;
  }

  /**
   * Opens the real environment of the original run on the first call, and reuses it afterward. The environment must
   * support the faults in `steps`.
   */
  async openReal(steps: Candidate): Promise<Environment> {
    const { plan, catalogue, pull, observer } = this.#settings;
    const opened = { plan: withOwnNemeses(scriptedPlan(plan, steps)), catalogue };
    this.#environment ??= reopenEnvironment(opened, { pull }, observer, this.#signal).then((one) => one.environment);
    return await this.#environment;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#runner.close();
  }

  #runIsolated(abandon: AbortSignal): TrialRunner {
    abandon.addEventListener('abort', () => void this.#runner.close());
    const run: TrialRunner = async (request) => {
      const { plan, system } = resolve(request.plan, this.#settings.catalogue);
      const layout = { nodes: plan.nodes, options: systemOptionsOf(plan) };
      const images = await provideImages(system as StoreSystem, layout, abandon);
      abandon.throwIfAborted();
      return await this.#runner.trial(request, images);
    };
    return unlessAbandoned(run, abandon);
  }
}
