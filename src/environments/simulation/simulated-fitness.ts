import { type Capabilities, supported } from '../capabilities.ts';
import { simulatedFaultKinds } from './faults.ts';

/** The simulation works on every machine. */
export const simulatedCapabilities = (): Capabilities => ({
  environment: 'sim',
  usable: true,
  summary: 'Nodes, network, clocks and disks are simulated, so nothing is needed.',
  advice: null,
  facts: [],
  faults: [...simulatedFaultKinds].map((kind) => supported(kind, 'simulated')),
});
