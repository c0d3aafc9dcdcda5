/** Finds and runs Docker Compose, as a plugin of `docker` or as a standalone program. */
import { execa } from 'execa';
import { UsageError } from '../../../core/errors.ts';
import { type EngineCommand, runEngineCommand } from '../../container-engine/engine-command.ts';
import { exportAdvice } from '../../os/export-path.ts';

const candidates = [['docker', 'compose'], ['docker-compose']] as const;

/** @throws UsageError if Compose is missing, or is version 1, which cannot print a project as JSON. */
async function findCompose(): Promise<readonly string[]> {
  let problem = 'Docker Compose is not installed: neither "docker compose" nor "docker-compose" works';
  for (const [program, ...args] of candidates) {
    const { failed, stdout } = await execa(program, [...args, 'version', '--short'], {
      reject: false,
      timeout: 60_000,
    });
    if (failed) continue;
    if (!/^v?1\./.test(stdout)) return [program, ...args];
    problem = `Docker Compose ${stdout.trim()} is too old`;
  }
  throw new UsageError(
    `${problem}. Install version 2 or newer: https://docs.docker.com/compose/install/\n${exportAdvice}`,
  );
}

/** Runs Compose with `words` as its arguments. */
export const runCompose = async (command: EngineCommand): Promise<string> =>
  await runEngineCommand({ ...command, words: [...(await findCompose()), '--ansi', 'never', ...command.words] });

/** Runs Compose on a project that the harness has generated. */
export async function runGenerated(name: string, model: object, command: EngineCommand): Promise<void> {
  // Compose would interpolate the values a second time.
  const input = JSON.stringify(model, (_, value: unknown) =>
    typeof value === 'string' ? value.replaceAll('$', () => '$$') : value,
  );
  await runCompose({ ...command, input, words: ['--project-name', name, '--file', '-', ...command.words] });
}
