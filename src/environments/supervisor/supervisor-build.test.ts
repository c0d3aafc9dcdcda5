import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { needs } from '../testing/needs.ts';
import { buildSupervisor } from './supervisor-build.ts';
import { whyNoPlatform } from './testing/facilities.ts';

describe('buildSupervisor', needs(whyNoPlatform), () => {
  let root = '';
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'build-test-'));
    vi.stubEnv('PATH', `${root}:${process.env['PATH']}`);
    vi.stubEnv('XDG_CACHE_HOME', join(root, 'cache'));
    vi.stubEnv('TMPDIR', join(root, 'tmp'));
    mkdirSync(join(root, 'tmp'));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });

  /** Installs a compiler that writes `built`, and then runs `inCache` if its output is in the preferred folder. */
  function installCompiler(inCache: string): void {
    const script = `for out; do :; done; echo built >"$out"; chmod +x "$out"; case $out in ${root}/cache/*) ${inCache}; esac`;
    writeFileSync(join(root, 'cc'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  it('replaces a cached executable that is empty', () => {
    installCompiler(':');
    writeFileSync(buildSupervisor(), '');
    expect(readFileSync(buildSupervisor(), 'utf8')).toBe('built\n');
  });

  it.each([
    ['is full', 'echo "ld: final link failed: No space left on device" >&2; exit 1'],
    ['forbids executables', 'chmod -x "$out"'],
  ])('uses the temporary folder if the cache %s', (_, inCache) => {
    installCompiler(inCache);
    expect(dirname(dirname(buildSupervisor()))).toBe(join(root, 'tmp'));
  });
});
