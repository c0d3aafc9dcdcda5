import type { Incident } from '../../../../report/incident.ts';
import type { Focus } from '../focus.ts';

const window = { from: 0, to: 1e9 };

const crash: Incident = {
  sentence: 'n1 crashed: two leaders in term 2',
  models: [],
  promised: true,
  window,
  quiet: [],
  keys: [],
  keyCount: 0,
  nodes: ['n1'],
  faults: [],
  log: [],
  logLeftOut: 0,
  evidence: { kind: 'crash', text: 'two leaders in term 2', line: null },
};

/** Returns the focus of a shrunk run in which n1 crashes after one second. */
export const crashFocus = (more: Partial<Focus> = {}): Focus => ({
  incident: crash,
  kind: 'protocol',
  isShrunk: true,
  window,
  keys: ['k1'],
  firstInvocation: 0,
  evidence: [],
  faults: [],
  neededFaults: [],
  disturbances: [],
  ...more,
});
