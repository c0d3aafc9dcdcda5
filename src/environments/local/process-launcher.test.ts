import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ProcessLauncher } from './process-launcher.ts';

it('also kills a program that a wrapper script has started', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-launcher-'));
  const launcher = new ProcessLauncher({
    folder,
    location: { path: folder, alternative: 'none' },
    launch: () => ({
      command: ['sh', '-c', 'sleep 100 & echo $!; wait'],
      directory: join(folder, 'data'),
    }),
    onStarted: () => {},
    onGone: () => {},
  });
  const incarnation = launcher.launch(1);
  const log = (): string => readFileSync(join(folder, 'node.log'), 'utf8');
  await expect.poll(log).toMatch(/^\d+\n$/);
  const started = Number(log());
  incarnation.kill();
  await incarnation.exited;
  const state = (): string => {
    try {
      return readFileSync(`/proc/${started}/stat`, 'utf8').split(' ')[2] ?? '';
    } catch {
      return 'gone';
    }
  };
  // An unreaped zombie also counts as dead.
  await expect.poll(state).toMatch(/gone|Z/);
  rmSync(folder, { recursive: true, force: true });
});
