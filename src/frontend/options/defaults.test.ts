import { expect, it } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { withDefaults } from './defaults.ts';

it('reads the defaults that no option overrides', () => {
  const defaults = { 'time-limit': '1m', rate: 'fast', network: 'loss=0.1', 'stop-early': true };
  expect(withDefaults({ rate: 5 }, { catalogue, system: 'raft', config: { defaults } })).toEqual({
    timeLimit: 60,
    rate: 5,
    network: { loss: '0.1' },
    stopEarly: true,
  });
});
