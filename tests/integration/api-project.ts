/** A temporary project that has the compiled package and the vitest example. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { type CommandResult, TempProject, program, remember } from './temp-project.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));

export class ApiProject extends TempProject {
  constructor(files: { readonly [name: string]: string } = {}) {
    super();
    mkdirSync(this.path('node_modules/.bin'), { recursive: true });
    symlinkSync(root, this.path('node_modules/harness-ts'));
    symlinkSync(program, this.path('node_modules/.bin/harness'));
    for (const name of ['vitest', '@types', '.bin/vitest', '.bin/tsc'])
      symlinkSync(join(root, 'node_modules', name), this.path('node_modules', name));
    cpSync(join(root, 'examples/vitest'), this.path('example'), { recursive: true });
    for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files }))
      writeFileSync(this.path(name), text);
  }

  /** Runs a shell command in the project's folder. */
  async shell(command: string): Promise<CommandResult> {
    const env = { NO_COLOR: '1', npm_config_offline: 'true' };
    const options = { cwd: this.folder, shell: true, reject: false, timeout: 800_000, env } as const;
    const { exitCode, stdout, stderr } = await execa(command, options);
    return remember([command], { code: exitCode ?? -1, out: stdout, err: stderr });
  }

  /**
   * Runs the body of an async function that uses the API, and returns its value. Throws unless the process prints
   * nothing and ends by itself with exit code 0.
   */
  async evaluate<Value>(body: string): Promise<Value> {
    writeFileSync(
      this.path('main.mjs'),
      `import { check, defineStore, explore, replay, sweep, test } from 'harness-ts';
      console.log(JSON.stringify(await (async () => { ${body} })()));`,
    );
    const { code, out, err } = await this.shell('exec node main.mjs');
    if (code !== 0 || err !== '') throw new Error(`The script exited with ${code}: ${err}`);
    return JSON.parse(out) as Value;
  }
}
