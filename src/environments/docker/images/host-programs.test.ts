import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { needs, whyNoLinux } from '../../testing/needs.ts';
import { findProgram, hostNode, nodeForDebian, parseLdd } from './host-programs.ts';

describe('parseLdd', () => {
  it('parses the output on 64-bit ARM', () => {
    const output = `\tlinux-vdso.so.1 (0x0000ffffb5a5e000)
\tlibc.so.6 => /lib/aarch64-linux-gnu/libc.so.6 (0x0000ffffb5870000)
\t/lib/ld-linux-aarch64.so.1 (0x0000ffffb5a21000)`;
    expect(parseLdd(output)).toEqual({
      found: ['/lib/aarch64-linux-gnu/libc.so.6', '/lib/ld-linux-aarch64.so.1'],
      missing: [],
    });
  });

  it('lists each library once for several files', () => {
    const output = `/usr/sbin/tc:
\tlinux-vdso.so.1 (0x00007f86a8145000)
\tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f86a7d25000)
\t/lib64/ld-linux-x86-64.so.2 (0x00007f86a8147000)
/usr/bin/node:
\tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f86a7d25000)
\t/lib64/ld-linux-x86-64.so.2 (0x00007f86a8147000)`;
    expect(parseLdd(output).found).toEqual(['/lib/x86_64-linux-gnu/libc.so.6', '/lib64/ld-linux-x86-64.so.2']);
  });

  it('handles musl, whose loader is also its C library', () => {
    const output = `\t/lib/ld-musl-x86_64.so.1 (0x7f6e1a2c5000)
\tlibstdc++.so.6 => /usr/lib/libstdc++.so.6 (0x7f6e15a00000)
\tlibc.musl-x86_64.so.1 => /lib/ld-musl-x86_64.so.1 (0x7f6e1a2c5000)`;
    expect(parseLdd(output).found).toEqual(['/lib/ld-musl-x86_64.so.1', '/usr/lib/libstdc++.so.6']);
  });

  it('reports missing libraries', () => {
    expect(parseLdd('\tlibbpf.so.1 => not found\n')).toEqual({ found: [], missing: ['libbpf.so.1'] });
  });

  it('returns nothing for a static program', () => {
    expect(parseLdd('\tnot a dynamic executable\n')).toEqual({ found: [], missing: [] });
    expect(parseLdd('\tstatically linked\n')).toEqual({ found: [], missing: [] });
  });
});

describe('findProgram', () => {
  it('also searches system folders that are not on the PATH', async () => {
    expect(await findProgram('sh', '/nowhere')).toMatch(/^\/(?:usr\/)?bin\/sh$/);
    expect(await findProgram('no-such-program', '/nowhere')).toBeNull();
  });
});

describe('hostNode', needs(whyNoLinux), () => {
  it('moves a Node that is installed in /tmp, which containers cover with a mount', async () => {
    const folder = mkdtempSync('/tmp/node-');
    onTestFinished(() => rmSync(folder, { recursive: true }));
    copyFileSync('/bin/sh', `${folder}/node`);
    const entries = await hostNode(null, `${folder}/node`);
    expect(entries.filter(({ path }) => path.endsWith('/node'))).toEqual([
      { kind: 'copy', path: `root/harness/host${folder}/node`, from: `${folder}/node`, executable: true },
      { kind: 'link', path: 'root/usr/local/bin/node', to: `/harness/host${folder}/node` },
    ]);
  });
});

describe('nodeForDebian', needs(whyNoLinux), () => {
  it("copies the libraries that are installed with Node, but not the system's", async () => {
    const folder = mkdtempSync('/tmp/node-');
    onTestFinished(() => rmSync(folder, { recursive: true }));
    onTestFinished(() => void vi.unstubAllEnvs());
    mkdirSync(`${folder}/bin`);
    writeFileSync(`${folder}/bin/node`, '');
    const libraries = `\tlibnode.so => ${folder}/bin/../lib/libnode.so (0x1)\n\tlibc.so.6 => /lib/libc.so.6 (0x2)`;
    writeFileSync(`${folder}/bin/ldd`, `#!/bin/sh\necho '${libraries}'`, { mode: 0o755 });
    vi.stubEnv('PATH', `${folder}/bin`);
    const entries = await nodeForDebian(`${folder}/bin/node`);
    expect(entries.map(({ path }) => path)).toEqual(['root/usr/local/bin/node', 'root/usr/local/lib/libnode.so']);
  });
});
