/** A project with the stores of tests/fixtures/small-stores. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SweepResults } from '../../src/campaigns/sweep/results.ts';
import { TempProject } from './temp-project.ts';

const builds: { readonly [store: string]: readonly [string, ...string[]] } = {
  'short-write': ['cc', '-o', 'short-write', 'short-write.c'],
  'truncate-then-write': ['cc', '-o', 'truncate-then-write', 'truncate-then-write.c'],
  'unlocked-rewrite': ['cc', '-pthread', '-o', 'unlocked-rewrite', 'unlocked-rewrite.c'],
  'retried-fsync': ['go', 'build', 'retried-fsync.go'],
};

/** Compiles the program of `store`, if it needs that. */
export function smallStores(store = ''): TempProject {
  const project = new TempProject();
  const folder = join(import.meta.dirname, '../fixtures/small-stores');
  for (const name of readdirSync(folder)) copyFileSync(join(folder, name), project.path(name.replace(/\.txt$/, '')));
  const [compiler, ...args] = builds[store] ?? [];
  if (compiler !== undefined) execFileSync(compiler, args, { cwd: project.folder });
  return project;
}

/** Sweeps some sites of a store. Returns the exit code, and the effects with which it failed. */
export async function sweepSmallStore(
  store: string,
  sites: string,
  { mistake = false, stages = 1, shard = '1/1' } = {},
): Promise<{ code: number; failed: string[] }> {
  using project = smallStores(store);
  const flags = `sweep disk --system ${store} --set mistake=${mistake} --seed 1 --stages ${stages} --shard ${shard} --no-shrink --json`;
  const { code, out } = await project.inProcess(...flags.split(' '), '--site', sites);
  const { cases } = JSON.parse(out) as SweepResults;
  return { code, failed: [...new Set(cases.flatMap(({ outcome, effect }) => (outcome === 'failed' ? effect : [])))] };
}
