/** Controls the machines of runner.sh. */
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Strings } from './workflow.ts';

/** The folder in which `runner.sh build` has run. */
export const runnerFolder = process.env['HARNESS_TEST_RUNNER'] ?? '';
export const whyNoRunner =
  runnerFolder === '' ? 'Run tests/machine/runner/runner.sh build, and set HARNESS_TEST_RUNNER to its folder.' : null;

const script = join(import.meta.dirname, 'runner.sh');
/** The timeout of a step. It is generous, because a busy machine is several times slower than a real runner. */
export const maxStepMs = 2 * 3_600_000;

export const quote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

export const formatExports = (variables: Strings): string =>
  Object.entries(variables)
    .map(([name, value]) => `export ${name}=${quote(value)}\n`)
    .join('');

/** A machine for one job. The output of its commands is kept in `NAME.log` in the runner's folder. */
export class Runner {
  readonly #name: string;
  readonly #log: string;

  private constructor(name: string) {
    this.#name = name;
    this.#log = join(runnerFolder, `${name}.log`);
  }

  /** Runs `work` on a new machine. If it fails, the machine's files are kept, so that `runner.sh up` can start it again. */
  static async use<T>(name: string, work: (runner: Runner) => Promise<T>): Promise<T> {
    const runner = new Runner(name);
    const remove = (): void => rmSync(join(runnerFolder, name), { recursive: true, force: true });
    writeFileSync(runner.#log, '');
    await runner.run('down');
    remove();
    const result = await runner
      .run('up')
      .then(() => work(runner))
      .finally(() => runner.run('down'));
    remove();
    return result;
  }

  /** Returns the host's path of a file in the machine. */
  path(file: string): string {
    return join(runnerFolder, this.#name, 'root', file);
  }

  note(title: string): void {
    appendFileSync(this.#log, `\n### ${new Date().toISOString()} ${title}\n`);
  }

  /** Runs a command of runner.sh, and returns its output. Throws with the end of the log if the command fails. */
  async run(command: 'up' | 'down' | 'dind' | 'step' | 'root' | 'gitlab', ...args: string[]): Promise<string> {
    const start = readFileSync(this.#log).length;
    // The output goes through a pipe, as on a real runner.
    const words = ['-o', 'pipefail', '-c', '"$@" 2>&1 | cat >>"$0"', this.#log, script, command, this.#name, ...args];
    const { failed, exitCode } = await execa('bash', words, { stdio: 'ignore', reject: false, timeout: maxStepMs });
    const log = readFileSync(this.#log);
    if (!failed) return log.subarray(start).toString();
    const lines = log.toString().trimEnd().split('\n');
    const title = lines.findLast((line) => line.startsWith('### ')) ?? command;
    const failures = lines.slice(0, -40).filter((line) => line.startsWith('FAIL '));
    const summary = `${title} ended with ${exitCode ?? 'a signal or timeout'}. ${this.#log} has the whole output.`;
    throw new Error([summary, ...failures, ...lines.slice(-40)].join('\n'));
  }
}
