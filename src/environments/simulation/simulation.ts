/** The simulated environment: a whole cluster in memory, on virtual time. The same seed gives the same run. */
import type { Environment } from '../environment.ts';
import { SimulatedCluster } from './cluster.ts';
import { simulatedFaultKinds } from './faults.ts';
import { ordinaryStormLimit } from './storm.ts';
import type { StepObserver } from '../../runtimes/simulated/timeline.ts';

/** Number of events after which the loop lets the process handle signals and files. */
const defaultYieldEvery = 20_000;

export interface SimulationOptions {
  /**
   * Number of events after which the loop yields, so that promises of the caller can continue. Tests that await use 1.
   */
  readonly yieldEvery?: number;
  /** Number of steps within one second of virtual time after which the run is ended as a storm. */
  readonly stormLimit?: number;
  /** Called before every step of every machine, with the data that the hash of the trace covers. */
  readonly observe?: StepObserver;
}

export const simulation = ({
  yieldEvery = defaultYieldEvery,
  stormLimit = ordinaryStormLimit,
  observe,
}: SimulationOptions = {}): Environment => ({
  name: 'sim',
  faults: simulatedFaultKinds,
  limitations: new Map([
    ['packets:rate', 'In the simulation frames have no length: packets:rate is for --env docker.'],
  ]),
  deploy: async (deployment) => new SimulatedCluster(deployment, { yieldEvery, stormLimit, observe }),
});
