import { expect, test, vi } from 'vitest';

test('sends an ordinary user to the simulation for the faults that containers lack too', async () => {
  using _ = vi.spyOn(process, 'getuid').mockReturnValue(1000);
  // The probes cache their results, and this worker may also run them as root for other files.
  vi.resetModules();
  const { localCapabilities } = await import('./local-capabilities.ts');
  vi.resetModules();
  const { faults } = await localCapabilities();
  const advised = ['power', 'disk', 'clock'].map(
    (name) => /--env (\w+)/.exec(faults.find(({ fault }) => fault === name)?.advice ?? '')?.[1],
  );
  expect(advised).toEqual(['sim', 'sim', 'sim']);
});
