/** Starts a simulated store from prepared data folders. Needs Python, a C compiler and user namespaces. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { replaceText, simulate } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import type { TempProject } from './temp-project.ts';

/** Installs files of each kind, and prints what it finds at each start. */
const startScript = `
describe() { stat -c '%N %i %a %h %s %y' . plain link symlink sparse; od -c sparse; }
random=$(od -N 16 /dev/urandom)
cd "$1"; mkdir -p installed; cd installed
if [ ! -e manifest ]; then
  echo "fact: installing"; sleep 5
  echo text >plain; ln plain link; ln -s plain symlink; chmod 640 plain; chmod 750 .
  truncate -s 200000 sparse; echo end >>sparse; truncate -s 400000 sparse
  echo "$random" >id; date +%s >time; touch manifest; describe >manifest; echo edited >../provided
else
  describe | cmp -s - manifest && echo "fact: same files"
  echo "$random" | cmp -s - id || echo "fact: new random numbers"
  [ $(date +%s) -ge $(cat time) ] && echo "fact: later time"
  echo "fact: life $LIFE, $(cat ../provided), $(cat ../stopped)"
fi
trap 'echo stopped gracefully >../stopped' TERM
python3 -B "$SERVER" "$@"
`;

const definition = `
    store('installed', ['sh', here('start.sh')], {
      files: () => ({ provided: 'provided' }),
      environment: ({ life }) => ({ LIFE: String(life), SERVER: here('rename-without-sync.py') }),
      admin,
      async setup(client) {
        if ((await client.read('table')) !== null) throw new Error('the table exists');
        await client.write('table', 1);
      },
      afterRestart: async (client) => console.log('fact: table', await client.read('table')),
    }),`;

const powerLoss = { fault: { kind: 'kill', nodes: ['n1'], power: true }, begunAt: 1e9, endAt: 1.2e9 };
const flags = '--system installed --schedule schedule.json --time-limit 2 --rate 20 --seed 1';

function preparedProject(): TempProject {
  const project = smallStores();
  writeFileSync(project.path('start.sh'), startScript);
  replaceText(project, 'harness.config.mjs', 'systems: [', `systems: [${definition}`);
  const schedule = { timesFrom: 'main-phase', prepared: true, faults: [powerLoss] };
  writeFileSync(project.path('schedule.json'), JSON.stringify(schedule));
  return project;
}

describe('a prepared run', needs(whyNoServers), () => {
  it('continues after the installation and the setup as after a restart, and repeats from its files', async () => {
    using project = preparedProject();
    const { report, repeatable } = await simulate(project, flags);
    const restart = (life: number) =>
      ['same files', 'new random numbers', 'later time', `life ${life}, edited, stopped gracefully`] as const;
    expect(report.outcome).toMatchObject({ exitCode: 0 });
    expect(
      Object.values(repeatable)
        .flatMap((text) => text?.match(/(?<=fact: ).*/g) ?? [])
        .toSorted(),
    ).toEqual([...restart(2), ...restart(3), 'table 1', 'table 1'].toSorted());

    // Each child process prepares the folders again.
    const folder = `store/${report.name}`;
    const hashOf = async (...args: string[]) =>
      (JSON.parse((await project.harness(...args, '--json')).out) as RunReport).trace?.hash;
    const again = `test --env sim ${flags.replace('schedule.json', `${folder}/schedule.json`)}`;
    expect(await hashOf(...again.split(' '))).toBe(report.trace?.hash);
    expect(await hashOf('replay', folder, '--record', 'script.json')).toBe(report.trace?.hash);
    expect(JSON.parse(readFileSync(project.path('script.json'), 'utf8'))).toMatchObject({ plan: { prepared: true } });
  });

  it('installs once for several runs', async () => {
    using project = preparedProject();
    await simulate(project, flags);
    replaceText(project, 'start.sh', 'echo "fact: installing"', 'exit 3');
    expect((await simulate(project, flags)).report.outcome).toMatchObject({ exitCode: 0 });
  });

  it('has no verdict if the preparation fails', async () => {
    using project = preparedProject();
    replaceText(project, 'start.sh', 'echo "fact: installing"', 'exit 3');
    await expect(simulate(project, flags)).rejects.toThrow(/could not be prepared\. n1 exited with code 3/);
  });
});
