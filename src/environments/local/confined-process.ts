/**
 * Starts the process that runs the client and launches the nodes of a confined run. The supervisor creates the
 * namespaces (`supervisor/native/isolation/confinement.c`).
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { ignoreErrors } from '../../core/errors.ts';
import { listMachinePorts, machinePortsVariable } from '../blocked-attempts.ts';
import type { ConfinedProcess, ConfinedRequest, MachineLimitation } from '../environment.ts';
import { Janitor } from '../janitor/janitor.ts';
import { bundledPath } from '../os/compiled-path.ts';
import { makeTemporary } from '../os/temporary-folder.ts';
import { SupervisorUnavailable, buildSupervisor } from '../supervisor/supervisor-build.ts';
import { openRelays } from './client-relays.ts';
import { OwnerFile, folderPrefix } from './owners.ts';

/** The folder with the files that the supervisor needs, and with the temporary folder of the confined processes. */
class PrivateFolder implements Disposable {
  readonly path = makeTemporary(resolve(tmpdir()), folderPrefix);
  readonly temporary = join(this.path, 'tmp');

  constructor() {
    // A node may switch to another user, and must still reach `temporary`. The supervisor makes `changes`
    // world-writable, so it is inside the private folder `settings`.
    chmodSync(this.path, 0o711);
    mkdirSync(this.temporary);
    chmodSync(this.temporary, 0o1777);
    mkdirSync(this.#settings, { mode: 0o700 });
    // An overlay would hide the file systems that are mounted below /tmp.
    if (!/^(?:\S+ ){4}\/tmp\//m.test(readFileSync('/proc/self/mountinfo', 'utf8')))
      mkdirSync(join(this.#settings, 'changes'));
    // The machine's own addresses do not exist in the run, so its name must lead to the loopback interface.
    const hosts = ignoreErrors(() => readFileSync('/etc/hosts', 'utf8')) ?? '';
    writeFileSync(join(this.#settings, 'hosts'), `127.0.0.1 localhost ${hostname()}\n${hosts}`, { mode: 0o644 });
  }

  get #settings(): string {
    return join(this.path, 'settings');
  }

  /** Returns the arguments of the supervisor, and the variables of the command. */
  confine(command: readonly string[], folders: readonly string[]) {
    const writable = [this.temporary, ...folders].map((folder) => realpathSync(folder));
    const env = {
      ...process.env,
      TMPDIR: this.temporary,
      [machinePortsVariable]: listMachinePorts().join(),
      // Keep these programs from writing caches and locks outside the run, which would be reported as blocked.
      PYTHONDONTWRITEBYTECODE: '1',
      npm_config_logs_dir: this.temporary,
      npm_config_update_notifier: 'false',
      LIBMOUNT_UTAB: join(this.temporary, 'utab'),
      XTABLES_LOCKFILE: join(this.temporary, 'xtables.lock'),
    };
    return { args: ['confine', this.#settings, ...writable, '--', ...command], env };
  }

  [Symbol.dispose](): void {
    // The overlay leaves a folder that not even its owner may read.
    ignoreErrors(() => chmodSync(join(this.#settings, 'work/work'), 0o700));
    rmSync(this.path, { recursive: true, force: true });
  }
}

let limitation: MachineLimitation | null | undefined;

/** Returns why this machine cannot confine local processes, or null if it can. */
export const findConfinementLimitation = (): MachineLimitation | null =>
  limitation === undefined ? (limitation = tryConfinement()) : limitation;

function tryConfinement(): MachineLimitation | null {
  try {
    const supervisor = buildSupervisor();
    using folder = new PrivateFolder();
    const { args, env } = folder.confine(['/bin/sh', '-c', 'exit'], []);
    const { status, stderr } = spawnSync(supervisor, args, { env, encoding: 'utf8', timeout: 60_000 });
    const [cause = '', fix = 'It needs Linux 5.12 or newer'] = stderr.trim().split(/\. (.*)/s);
    return status === 0 ? null : { cause, fix };
  } catch (error) {
    if (error instanceof SupervisorUnavailable) return error.limitation;
    throw error;
  }
}

export async function startConfined({ folders, clientMayReach }: ConfinedRequest): Promise<ConfinedProcess> {
  await using cleanup = new AsyncDisposableStack();
  const janitor = cleanup.adopt(new Janitor(), (one) => one.close());
  const folder = new PrivateFolder();
  const owner = cleanup.adopt(new OwnerFile(folder.path), (one) => one.remove());
  cleanup.use(folder);
  for (const path of [folder.path, owner.path]) janitor.register(path, { kind: 'path', path });
  cleanup.use(await openRelays(clientMayReach, folder.temporary));
  const { args, env } = folder.confine([process.execPath, bundledPath('confined-program')], folders);
  // The process gets its own group, so that Ctrl-C reaches only harness, which decides what to stop.
  const child = execa(buildSupervisor(), args, {
    env,
    ipc: true,
    stdin: 'ignore',
    buffer: false,
    detached: true,
    reject: false,
  });
  child.stdout.pipe(process.stdout, { end: false });
  child.stderr.pipe(process.stderr, { end: false });
  const ended = new Promise<string>((done) =>
    child.nodeChildProcess.once('exit', (code, signal) => done(signal ?? `code ${code}`)),
  );
  cleanup.defer(async () => {
    // The process exits when its channel closes, unless the store's client blocks its event loop.
    if (child.nodeChildProcess.connected) child.nodeChildProcess.disconnect();
    using _ = setTimeout(() => child.kill('SIGKILL'), 2000);
    await ended;
  });
  const owned = cleanup.move();
  return {
    send: (message) => void child.sendMessage(message).catch(() => null),
    messages: child.getEachMessage(),
    ended,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
