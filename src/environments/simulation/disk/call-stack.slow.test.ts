import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { CallSite } from '../../../core/observed/disk-calls.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { useProbedDisks } from './testing/probed-disk.ts';

/** Syncs on two threads at different depths of a recursion, and then on another path. */
const source = `
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>
#define KEEP __attribute__((noinline))
static volatile int calls;
KEEP static void save(long size) { volatile char bytes[size]; bytes[0] = fsync(open(".", O_RDONLY)); calls += bytes[0]; }
KEEP static void descend(long depth) { if (depth > 0) descend(depth - 1); else save(calls + 1); calls++; }
static void *work(void *depth) { descend((long)depth); return NULL; }
int main(void) {
  for (long depth = 3; depth < 100; depth += 50) {
    pthread_t thread;
    pthread_create(&thread, NULL, work, (void *)depth);
    pthread_join(thread, NULL);
  }
  save(calls);
}`;

describe('the stack of a disk call', needs(whyNoServers), () => {
  const create = useProbedDisks();

  function listSites(...flags: readonly string[]): readonly CallSite[] {
    const folder = mkdtempSync(join(tmpdir(), 'stack-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const program = join(folder, 'program');
    execFileSync('cc', ['-O2', '-pthread', ...flags, '-x', 'c', '-', '-o', program], { input: source });
    const probed = create(1);
    const sites = [] as CallSite[];
    probed.disk.watchCalls(({ site }) => {
      sites.push(site);
      return null;
    });
    probed.runShell(`${program}; ${program}`);
    return sites;
  }

  /** Replaces each stack by the index of its first call. */
  const number = (sites: readonly CallSite[]): readonly number[] =>
    sites.map(({ stack }) => sites.findIndex((site) => site.stack === stack));

  it('depends only on the code path, and names the functions of a program without frame pointers', () => {
    const sites = listSites('-fomit-frame-pointer');
    expect(number(sites)).toEqual([0, 0, 2, 0, 0, 2]);
    expect(sites.slice(1, 3).map(({ functions }) => functions.join(' '))).toEqual(['save descend work', 'save main']);
  });

  it('tells the paths of a stripped program apart, even without an index of its frames', () => {
    const sites = listSites('-s', '-Wl,--no-eh-frame-hdr');
    expect([number(sites), sites.flatMap(({ functions }) => functions)]).toEqual([[0, 0, 2, 0, 0, 2], []]);
  });
});
