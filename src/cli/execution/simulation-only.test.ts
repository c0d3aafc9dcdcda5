import { expect, test } from 'vitest';
import { stores } from '../../../stores/index.ts';
import { catalogue } from '../catalogue.ts';
import { requireSimulatable } from './simulation-only.ts';

const systems = { ...catalogue.systems, ...stores };

test('a store cannot be simulated, and the error shows the command that tests it', () => {
  expect(() => requireSimulatable({ system: './etcd.mjs', config: 'mine.mjs' }, 'etcd', systems)).toThrow(
    /^etcd is a store, which cannot be simulated\. Test it with: .* test --system \.\/etcd\.mjs --config mine\.mjs$/,
  );
});

test.each(['raft', 'rfat', undefined])('the system %s is left to the command', (system) => {
  expect(() => requireSimulatable({ system }, system, systems)).not.toThrow();
});
