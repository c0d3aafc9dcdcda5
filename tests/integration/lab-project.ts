/** A temporary project whose `src` folder has tests/fixtures/lab in the layout of one year. */
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { listGoFiles } from '../../src/catalogue/lab/solution.ts';
import { TempProject } from './temp-project.ts';

export class LabProject extends TempProject {
  constructor(layout: 'GOPATH' | '2020' | '2023' | '2025' = '2023', variables = {}) {
    super(variables, 'harness lab-');
    cpSync(new URL('../fixtures/lab', import.meta.url), this.path('src'), { recursive: true });
    if (layout === '2025') this.#renamePackages();
    else if (layout !== '2023') {
      rmSync(this.path('src/go.mod'));
      for (const file of listGoFiles(this.path('src')))
        writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"course/', layout === '2020' ? '"../' : '"'));
    }
  }

  edit(file: string, before: string, after: string): void {
    const text = readFileSync(this.path('src', file), 'utf8');
    if (!text.includes(before)) throw new Error(`${file} does not contain ${before}`);
    this.write(file, text.replace(before, after));
  }

  write(file: string, text: string): void {
    writeFileSync(this.path('src', file), text);
  }

  #renamePackages(): void {
    this.edit('raft/persister.go', 'package raft', 'package tester');
    this.edit('kvraft/server.go', 'course/raft', 'course/raft1');
    renameSync(this.path('src/raft/persister.go'), this.path('src/tester1/persister.go'));
    renameSync(this.path('src/kvraft/server.go'), this.path('src/kvraft1/server.go'));
    renameSync(this.path('src/raft'), this.path('src/raft1'));
    this.write('raft1/alias.go', 'package raft\nimport "course/tester1"\ntype Persister = tester.Persister\n');
  }
}
