import { type Capabilities, supported } from '../capabilities.ts';
import { simulatedFaultKinds } from './faults.ts';

/** Returns the capabilities of the simulation, which are the same on every machine. */
export const simulatedCapabilities = (): Capabilities => ({
  environment: 'sim',
  usable: true,
  summary: 'Nodes, network, clocks and disks are simulated, so there is nothing to install.',
  advice: null,
  facts: [],
  faults: [...simulatedFaultKinds].map((kind) => supported(kind, 'simulated')),
});
