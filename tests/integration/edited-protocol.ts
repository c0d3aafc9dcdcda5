/** A user's protocol with stale reads, into which tests insert code. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { TempProject } from './temp-project.ts';

export const source: string = readFileSync(new URL('../fixtures/own-protocol.mjs.txt', import.meta.url), 'utf8');
export const small = '--nemesis first --node-count 2 --time-limit 3 --nemesis-interval 1 --seed 1 --reporter console';

/** Makes the nodes run `code` before each request. */
export function configure(project: TempProject, code: string): void {
  const edited = source.replace("if (type === 'write')", (found) => `${code}\n${found}`);
  writeFileSync(
    project.path('harness.config.mjs'),
    `import fs from 'node:fs';\nimport threads from 'node:worker_threads';\n${edited}`,
  );
}
