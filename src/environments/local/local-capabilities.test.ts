import { expect, test, vi } from 'vitest';
import { localCapabilities } from './local-capabilities.ts';

test('sends an ordinary user to the simulation for the faults that containers lack too', async () => {
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  const { faults } = await localCapabilities();
  const advised = ['power', 'disk', 'clock'].map(
    (name) => /--env (\w+)/.exec(faults.find(({ fault }) => fault === name)?.advice ?? '')?.[1],
  );
  expect(advised).toEqual(['sim', 'sim', 'sim']);
});
