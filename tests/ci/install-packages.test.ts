/** Runs .ci/install-packages with an empty /usr/sbin of its own, and with stand-ins for apt-get and dpkg-query. */
import { copyFileSync, lstatSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';

const script = join(import.meta.dirname, '../../.ci/install-packages');

/** Asks the policy as a package does, and then runs the shell command in $THEN. */
const aptGet = `#!/bin/sh
[ "$1" = install ] || exit 0
/usr/sbin/policy-rc.d etcd start
echo "the policy answers $? for: $(printf '%s\\n' "$@" | grep -v -e ^- -e ^install | xargs)" >&2
eval "$THEN"`;
const dpkgQuery = `#!/bin/sh
case $3 in present) echo installed ;; removed) echo config-files ;; *) exit 1 ;; esac`;

/** Runs shell commands in the empty /usr/sbin. Returns their output, followed by the files that they left there. */
async function run(commands: string): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'harness-packages-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/apt-get'), aptGet, { mode: 0o755 });
  writeFileSync(join(folder, 'bin/dpkg-query'), dpkgQuery, { mode: 0o755 });
  // In the new user namespace, root cannot enter another user's private folder, which may hold the checkout.
  copyFileSync(script, join(folder, 'install-packages'));
  const whole = `exec 2>&1; mount -t tmpfs none /usr/sbin && cd /usr/sbin || exit
    ${commands}
    echo "exit $?"
    for file in $(ls); do echo "$file $(stat -c %A "$file") $(readlink "$file" || cat "$file")"; done`;
  const env = { PATH: `${folder}/bin:${process.env['PATH']}`, INSTALL: join(folder, 'install-packages') };
  const { stdout } = await execa('unshare', ['--map-root-user', '--mount', 'sh', '-c', whole], { env });
  return stdout.split('\n').filter((line) => line !== 'Killed');
}

const ownPolicy = 'echo "exit 0" >policy-rc.d && chmod 750 policy-rc.d';
const refused = 'the policy answers 101 for: etcd';
const restored = 'policy-rc.d -rwxr-x--- exit 0';

// On some distributions, the mount would hide /usr/bin too.
const whyNot = whyNoServers ?? (lstatSync('/usr/sbin').isSymbolicLink() ? '/usr/sbin is a symbolic link.' : null);

describe('installing packages', needs(whyNot), () => {
  it('installs only the missing packages, forbids their services, and leaves no policy behind', async () => {
    expect(await run('"$INSTALL" present removed etcd')).toEqual([
      'the policy answers 101 for: removed etcd',
      'exit 0',
    ]);
  });

  it('does nothing if no package is missing', async () => {
    expect(await run('"$INSTALL" present')).toEqual(['exit 0']);
  });

  it("restores the machine's own policy", async () => {
    expect(await run(`${ownPolicy}; "$INSTALL" etcd`)).toEqual([refused, 'exit 0', restored]);
  });

  it('restores a policy that is a symbolic link, even if its target is missing', async () => {
    expect(await run('ln -s elsewhere policy-rc.d; "$INSTALL" etcd')).toEqual([
      refused,
      'exit 0',
      'policy-rc.d lrwxrwxrwx elsewhere',
    ]);
  });

  it.each([
    ['fails', 'exit 100', 'exit 100'],
    ['is interrupted', 'kill -TERM $PPID', 'exit 130'],
  ])('restores the policy if the installation %s', async (_, then, exit) => {
    expect(await run(`${ownPolicy}; THEN='${then}' "$INSTALL" etcd`)).toEqual([refused, exit, restored]);
  });

  it('restores the policy that a killed installation had replaced', async () => {
    const killed = `THEN='kill -KILL $PPID' "$INSTALL" etcd`;
    expect(await run(`${ownPolicy}; ${killed}; "$INSTALL" etcd`)).toEqual([refused, refused, 'exit 0', restored]);
  });
});
