/** Simulates a Compose project as root and as an ordinary user, so that a test can compare the two runs. */
import { cpSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { findProgram } from '../../src/environments/docker/images/host-programs.ts';
import { buildSupervisor } from '../../src/environments/supervisor/supervisor-build.ts';
import { prepareNodeMount } from '../integration/mounted-node.ts';
import { type StoreRun, replaceText, simulate } from '../integration/simulated-stores.ts';
import { type CommandResult, TempProject, hangLimit } from '../integration/temp-project.ts';
import { composeFlags, decidedFields } from './compose-example.ts';
import { exampleImage } from './compose-images.ts';

export const whyNoOtherUser: string | null = process.getuid?.() === 0 ? null : 'Only root can become another user.';

const checkout = join(import.meta.dirname, '../..');
/** This user has no entry in /etc/passwd, as in many CI containers. */
const uid = 54_321;

/** Runs the CLI without HOME, as a user whose only privilege is the group of the engine's socket. */
export class OrdinaryProject extends TempProject {
  /** Further environment variables. */
  variables: { readonly [name: string]: string } = {};

  override async harness(...words: readonly string[]): Promise<CommandResult> {
    const { endpoint } = (await requireEngine()).location;
    // The checkout and the programs may be in root's home folder. They are mounted in a new mount namespace.
    const tools = { harness: checkout, 'docker-compose': await findProgram('docker-compose') };
    const mounts = Object.entries(tools).flatMap(([name, source]) => {
      if (source === null) return [];
      if (source === checkout) mkdirSync(this.path('.tools', name), { recursive: true });
      else writeFileSync(this.path('.tools', name), '');
      return `mount --bind '${source}' .tools/${name};`;
    });
    mounts.push(prepareNodeMount(this));
    // A copy of root's supervisor saves compiling it again.
    const supervisor = buildSupervisor();
    cpSync(supervisor, this.path('.tmp', `harness-cache-${uid}`, basename(supervisor)));
    execaSync('chown', ['-R', String(uid), this.folder]);
    const group = statSync(new URL(endpoint).pathname).gid;
    const script = `${mounts.join(' ')} umask 077; exec setpriv --reuid ${uid} --regid ${uid} --groups ${group} "$@"`;
    const command = ['--mount', 'sh', '-ec', script, 'sh', 'node', '.tools/harness/bin/harness', ...words];
    const env = {
      PATH: `${this.path('.tools')}:/usr/local/bin:/usr/bin:/bin:/usr/sbin`,
      DOCKER_HOST: endpoint,
      HARNESS_BUILT: `${this.path('.tools/harness')}/`,
      TMPDIR: this.path('.tmp'),
      ...this.variables,
    };
    const options = { cwd: this.folder, reject: false, timeout: hangLimit, extendEnv: false, env } as const;
    const { exitCode, stdout, stderr } = await execa('unshare', command, options);
    return { code: exitCode ?? -1, out: stdout, err: stderr };
  }
}

interface SimulatedProject {
  /** The shell script that the node runs before it starts the server of the kv example. */
  readonly script: string;
  readonly flags: string;
  /** The content of the file schedule.json. */
  readonly schedule: object;
}

/** Returns root's run, and then the user's. */
export async function simulateAsBoth({ script, flags, schedule }: SimulatedProject): Promise<readonly StoreRun[]> {
  const image = await exampleImage(await requireEngine(), 'NODE_IMAGE');
  const volumes = ['/var/lib/kv', './server.mjs:/server.mjs:ro'];
  const command = ['sh', '-ec', `${script}; exec node /server.mjs`];
  const services = { kv: { image, command, volumes, expose: ['8080'] } };
  using asRoot = new TempProject();
  using asUser = new OrdinaryProject();
  const runs: StoreRun[] = [];
  for (const project of [asRoot, asUser]) {
    cpSync(join(checkout, 'examples/compose/kv'), project.folder, { recursive: true });
    writeFileSync(project.path('compose.yaml'), JSON.stringify({ name: 'kv', services }));
    writeFileSync(project.path('schedule.json'), JSON.stringify(schedule));
    replaceText(project, 'client.mjs', 'claim:', `${decidedFields(services)} name: 'kv', claim:`);
    runs.push(await simulate(project, `${composeFlags.join(' ')} --rate 25 --seed 1 ${flags}`, 'harness'));
  }
  return runs;
}
