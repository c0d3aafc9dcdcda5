import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireSimulatable } from './simulation-only.ts';

test("a user's store cannot be simulated, and the error shows the command that tests it", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-own-'));
  const config = join(folder, 'mine.mjs');
  writeFileSync(
    config,
    `import { defineConfig, defineStore } from 'harness-ts';
     const mykv = defineStore({ name: 'mykv', ports: { client: 1 }, command: () => ['x'], client: () => ({}), promise: 'linearizable' });
     export default defineConfig({ systems: [mykv] });`,
  );
  const refused = 'mykv is a separate program and cannot be simulated. Test it with: ';
  await expect(requireSimulatable({ system: 'mykv', config })).rejects.toThrow(refused);
  await expect(requireSimulatable({ system: 'mykv', config })).rejects.toThrow(
    ` test --system mykv --config ${config}`,
  );
  await expect(requireSimulatable({ system: config })).rejects.toThrow(refused);
  for (const system of ['raft', 'rfat', undefined]) await requireSimulatable({ system, config });
  rmSync(folder, { recursive: true });
});
