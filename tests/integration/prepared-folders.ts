/** A store with an installer, for the tests of prepared data folders. Needs Python, a C compiler and user namespaces. */
import { writeFileSync } from 'node:fs';
import { replaceText } from './simulated-stores.ts';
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
export const flags = '--system installed --schedule schedule.json --time-limit 2 --rate 20 --seed 1';

export function preparedProject(): TempProject {
  const project = smallStores();
  writeFileSync(project.path('start.sh'), startScript);
  replaceText(project, 'harness.config.mjs', 'systems: [', `systems: [${definition}`);
  const schedule = { timesFrom: 'main-phase', prepared: true, faults: [powerLoss] };
  writeFileSync(project.path('schedule.json'), JSON.stringify(schedule));
  return project;
}
