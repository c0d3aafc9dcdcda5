/** Checks what a store finds in its prepared data folders, and that such a run repeats exactly. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { flags, preparedProject } from './prepared-folders.ts';
import { simulate } from './simulated-stores.ts';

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
});
