/** Runs the CLI as `sudo -E` does: as root, in a home folder that only another user may enter. */
import { cpSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { buildSupervisor } from '../../src/environments/supervisor/supervisor-build.ts';
import { prepareNodeMount } from './mounted-node.ts';
import { type CommandResult, TempProject, hangLimit } from './temp-project.ts';

export const whyNoSudo: string | null = process.getuid?.() === 0 ? null : "Only root can change a folder's owner.";

const checkout = join(import.meta.dirname, '../..');

/** The folder holds the project, harness, Node, TMPDIR and the cache. */
export class SudoProject extends TempProject {
  readonly #prefix: readonly string[];

  /** `prefix` is a command that starts the CLI, for example with fewer capabilities. */
  constructor(prefix: readonly string[] = []) {
    super();
    this.#prefix = prefix;
  }

  override async harness(...words: readonly string[]): Promise<CommandResult> {
    for (const folder of ['.tools/harness', '.tmp']) mkdirSync(this.path(folder), { recursive: true });
    const mountNode = prepareNodeMount(this);
    // Simulated servers have the id 1000 too, as does the first user of most machines.
    execaSync('chown', ['-hR', '1000:1000', this.folder]);
    execaSync('chmod', ['-R', 'go-rwx', this.folder]);
    // A copy of the supervisor saves compiling it again.
    const supervisor = buildSupervisor();
    cpSync(supervisor, this.path('.cache/harness', basename(supervisor)));
    const script = `mount --bind "$1" .tools/harness; ${mountNode} shift; exec "$@"`;
    const cli = [...this.#prefix, 'node', '.tools/harness/bin/harness', ...words];
    const env = {
      PATH: `${this.path('.tools')}:${process.env['PATH']}`,
      HOME: this.folder,
      XDG_CACHE_HOME: '',
      TMPDIR: this.path('.tmp'),
      HARNESS_BUILT: `${this.path('.tools/harness')}/`,
      HARNESS_CONTROL_CONTAINER: 'never',
    };
    const command = ['--mount', 'sh', '-ec', script, 'sh', checkout, ...cli];
    const options = { cwd: this.folder, reject: false, timeout: hangLimit, env };
    const { exitCode, stdout, stderr } = await execa('unshare', command, options);
    return { code: exitCode ?? -1, out: stdout, err: stderr };
  }
}
