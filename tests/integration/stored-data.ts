/** Unpacks the projects in tests/fixtures/stored-data, which hold what earlier versions of harness have stored. */
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ApiProject } from './api-project.ts';

export class StoredProject extends ApiProject {
  /** The folders of the saved runs. */
  readonly runs: readonly string[];

  /** `archive` is a path such as `format-1/scripts`. */
  constructor(archive: string) {
    super();
    const file = join(import.meta.dirname, `../fixtures/stored-data/${archive}.tar.gz`);
    const files = execFileSync('tar', ['-xvzf', file, '-C', this.folder], { encoding: 'utf8' }).split('\n');
    for (const plan of files.filter((one) => basename(one) === 'test.json').map((one) => this.path(one)))
      writeFileSync(plan, readFileSync(plan, 'utf8').replace('@PROJECT@', this.folder));
    this.runs = files.filter((one) => basename(one) === 'history.jsonl').map((one) => join(dirname(one)));
  }

  /** Compiles the project's C programs, with the symbols by which scripts name disk calls. */
  compile(): void {
    for (const source of readdirSync(this.folder).filter((name) => name.endsWith('.c')))
      execFileSync('cc', ['-g', '-O0', '-pthread', '-o', basename(source, '.c'), source], { cwd: this.folder });
  }

  readJson(...path: readonly string[]) {
    return JSON.parse(readFileSync(this.path(...path), 'utf8'));
  }
}
