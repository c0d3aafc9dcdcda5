import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ClientOutput } from './client-output.ts';
import { isolated } from '../environments/client-isolation.ts';

test("the terminal gets the first lines of a client's output and all of harness's, and the log gets the client's", async () => {
  let shown = '';
  const [stdout, stderr] = Array.from({ length: 2 }, () => ({ write: (text: string) => (shown += text) !== '' }));
  const logged: string[] = [];
  const trace = `Error\n${'  at f\n'.repeat(9)}`;
  await new ClientOutput(stdout!, stderr!).capture(
    (entry) => logged.push(entry),
    async () => {
      for (let count = 0; count < 96; count++)
        await isolated(
          () => {},
          () => tick().then(() => stderr!.write(trace)),
        );
      stdout!.write('The verdict\n');
    },
  );
  expect(shown).toBe(
    `${trace}Error\n  at f\nThe client's further output is not shown. A saved run has it in harness.log.\nThe verdict\n`,
  );
  expect(logged).toEqual(Array.from({ length: 96 }, () => `client: ${trace.trimEnd()}`));
});
