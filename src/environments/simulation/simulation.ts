/**
 * The simulated environment, which runs a whole cluster in memory on virtual time. The same seed produces the same run.
 */
import { type Duration, plus } from '../../core/time.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { requireSupervisor, startSupervised } from '../supervisor/supervised-process.ts';
import type { StepObserver } from './runtime/timeline.ts';
import { type Capabilities, explainUnsupported, supported, unsupported } from '../capabilities.ts';
import type { Environment } from '../environment.ts';
import { SimulatedCluster } from './cluster.ts';
import { simulatedFaultKinds } from './faults/faults.ts';
import { collectAssertions } from './supervised-assertions.ts';
import type { ProgramLauncher } from './program/programs.ts';
import { defaultStepLimitMs } from './runaway.ts';
import { defaultStormLimit } from './storm.ts';

/** Number of events after which the loop lets the process handle signals and files. */
const defaultYieldEvery = 20_000;

export interface SimulationOptions {
  /** Number of events after which the loop yields, so that the caller's promises can resolve. Async tests use 1. */
  readonly yieldEvery?: number;
  /** The run is aborted as a message storm after this many steps within one second of virtual time. */
  readonly stormLimit?: number;
  /**
   * The base CPU time limit of one step of a protocol. The CPU time that the run used before the step is added to the
   * limit. A step that exceeds the total counts as endless.
   */
  readonly stepLimitMs?: number;
  /** Called before every step of every node, with the data that goes into the trace hash. */
  readonly observe?: StepObserver;
  /**
   * If false, the trace hash is empty, and messages and records are copied instead of serialized. The run is otherwise
   * the same, and faster. Default: true.
   */
  readonly isHashed?: boolean;
  /**
   * Aborting this signal makes a run reject with an Interruption, without healing its faults or checking its history.
   */
  readonly abandon?: AbortSignal;
  /** Aborting this signal ends a run without healing its faults. Its history is still checked. */
  readonly cutOff?: AbortSignal;
  /** Is added to the wall clocks of node programs. */
  readonly wallShift?: Duration;
}

const noRateLimit = unsupported('packets:rate', 'the simulation cannot limit bandwidth', 'Use --env docker.');

export const simulation = ({
  yieldEvery = defaultYieldEvery,
  stormLimit = defaultStormLimit,
  stepLimitMs = defaultStepLimitMs,
  observe,
  isHashed = true,
  abandon,
  cutOff,
  wallShift,
}: SimulationOptions = {}): Environment => ({
  name: 'sim',
  faults: simulatedFaultKinds,
  limitations: new Map([['packets:rate', explainUnsupported(noRateLimit)]]),
  deploy: async (deployment, signal) => {
    if (capabilitiesOf(deployment.system).isSupervised) requireSupervisor();
    const launcher: ProgramLauncher = {
      collectAssertions: (node, log) => ({ onAssertions: collectAssertions(node, log) }),
      start: (launch, seeds, _wake, disk) => {
        const process = startSupervised(launch, seeds, disk);
        if (wallShift === undefined) return process;
        return {
          step: (now, input) => process.step({ ...now, wall: plus(now.wall, wallShift) }, input),
          stop: () => process.stop(),
        };
      },
    };
    return await SimulatedCluster.deploy(
      deployment,
      { kind: 'virtual', launcher, yieldEvery, stormLimit, stepLimitMs, observe, isHashed, abandon, cutOff },
      signal,
    );
  },
});

/** Returns the capabilities of the simulation, which are the same on every machine. */
export const simulatedCapabilities = (): Capabilities => ({
  environment: 'sim',
  usable: true,
  summary: 'Networks, clocks and disks are simulated. The reference systems need nothing else.',
  advice: null,
  facts: [],
  faults: [...[...simulatedFaultKinds, 'power'].map((kind) => supported(kind, 'simulated')), noRateLimit],
});
