import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { type StoreRun, replaceText, simulate } from '../integration/simulated-stores.ts';
import { SudoProject, whyNoSudo } from '../integration/sudo-project.ts';
import { TempProject } from '../integration/temp-project.ts';
import { composeFlags, decidedFields } from './compose-example.ts';
import { exampleImage } from './compose-images.ts';

it(
  "an image with bind mounts runs in another user's private home folder as in a public one",
  needs(whyNoSudo),
  async () => {
    const kv = {
      image: await exampleImage(await requireEngine(), 'NODE_IMAGE'),
      command: ['sh', '-ec', 'cat /var/lib/kv/greeting; exec node /server.mjs'],
      volumes: ['./data:/var/lib/kv', './server.mjs:/server.mjs:ro'],
      expose: ['8080'],
    };
    using plain = new TempProject();
    using sudo = new SudoProject();
    const runs: StoreRun[] = [];
    for (const project of [plain, sudo]) {
      cpSync(join(import.meta.dirname, '../../examples/compose/kv'), project.folder, { recursive: true });
      mkdirSync(project.path('data'));
      writeFileSync(project.path('data/greeting'), 'hello\n');
      writeFileSync(project.path('compose.yaml'), JSON.stringify({ name: 'kv', services: { kv } }));
      replaceText(project, 'client.mjs', 'claim:', `${decidedFields({ kv })} name: 'kv', claim:`);
      const flags = `${composeFlags.join(' ')} --rate 25 --seed 1 --nemesis none --time-limit 1`;
      runs.push(await simulate(project, flags, 'harness'));
    }
    expect(runs[1]?.report.outcome).toMatchObject({ exitCode: 0 });
    expect(runs[1]?.repeatable['nodes/n1/node.log']).toContain('hello');
    expect(runs[1]?.repeatable).toEqual(runs[0]?.repeatable);
  },
);
