/** Runs the compiled CLI in a temporary project folder. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

export const program: string = fileURLToPath(new URL('../../bin/harness', import.meta.url));
const compiledMain = new URL('../../dist/program/main.js', import.meta.url).href;

/**
 * The milliseconds after which a command counts as hung. The longest commands take about four minutes on a busy
 * machine. The limit is below vitest's `testTimeout`, so that the failed test can still show the command's output.
 */
export const hangLimit = 840_000;

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** The last command of the current test, with its output. `show-last-command.ts` prints it if the test fails. */
export const lastCommand = { text: '' };

export function remember(command: readonly string[], result: CommandResult): CommandResult {
  const { code, out, err } = result;
  lastCommand.text = `${command.join(' ')} exited with ${code}:\n${err.slice(-4000)}\n${out.slice(0, 8000)}`;
  return result;
}

export class TempProject implements Disposable {
  readonly folder: string;
  readonly #variables: { readonly [name: string]: string };

  /** `variables` are added to the environment of each child process. */
  constructor(variables: { readonly [name: string]: string } = {}, folderPrefix = 'harness-cli-') {
    // On macOS, the temporary folder is behind a symbolic link.
    this.folder = realpathSync(mkdtempSync(join(tmpdir(), folderPrefix)));
    this.#variables = { NO_COLOR: '1', ...variables };
  }

  /** Runs the CLI in a child process. */
  async harness(...words: readonly string[]): Promise<CommandResult> {
    const { exitCode, stdout, stderr } = await execa(process.execPath, [program, ...words], {
      cwd: this.folder,
      reject: false,
      timeout: hangLimit,
      env: this.#variables,
    });
    return remember(['harness', ...words], { code: exitCode ?? -1, out: stdout, err: stderr });
  }

  /** Runs the CLI in a child process, and sends SIGINT, as Ctrl-C does, once `marker` appears in its output. */
  async interrupted(marker: string, ...words: readonly string[]): Promise<CommandResult> {
    const options = { cwd: this.folder, reject: false, timeout: hangLimit, env: this.#variables } as const;
    const running = execa(process.execPath, [program, ...words], options);
    let output = '';
    const listen = (chunk: Buffer): void => {
      const wasSeen = output.includes(marker);
      output += String(chunk);
      if (!wasSeen && output.includes(marker)) running.kill('SIGINT');
    };
    running.stdout.on('data', listen);
    running.stderr.on('data', listen);
    const { exitCode, stdout, stderr } = await running;
    return remember(['harness', ...words], { code: exitCode ?? -1, out: stdout, err: stderr });
  }

  /**
   * Runs the CLI in this process, which avoids the startup and JIT warm-up of a child process. It changes the working
   * directory, so calls must not overlap. It ignores the constructor's `variables`.
   */
  async inProcess(...words: readonly string[]): Promise<CommandResult> {
    const { main } = (await import(compiledMain)) as typeof import('../../src/main.ts');
    const result = { out: [] as string[], err: [] as string[] };
    const terminal = {
      print: (text: string): void => void result.out.push(text),
      note: (text: string): void => void result.err.push(text),
      colour: false,
    };
    const cwd = process.cwd();
    const argv = process.argv;
    process.chdir(this.folder);
    // Replace argv, because the CLI takes its own name from there when it prints commands.
    process.argv = [process.execPath, program, ...words];
    try {
      const code = await main(words, terminal);
      return remember(['harness', ...words], { code, out: result.out.join('\n'), err: result.err.join('\n') });
    } finally {
      process.argv = argv;
      process.chdir(cwd);
    }
  }
  path(...parts: readonly string[]): string {
    return join(this.folder, ...parts);
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
