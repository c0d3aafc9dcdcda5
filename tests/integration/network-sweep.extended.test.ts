import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { SweepResults } from '../../src/campaigns/sweep/results.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { ApiProject } from './api-project.ts';
import { addSmallService, smallService, sweepService } from './small-service.ts';

const add = 'reply to `GET /add';
const passed = { reset: 'passed', kill: 'passed', hold: 'passed', gateway: 'passed' };

describe('a network sweep', { timeout: 600_000, ...needs(whyNoServers) }, () => {
  it('names the swept message, also if it closely follows the reset of all connections', async () => {
    using project = smallService();
    const flags =
      'sweep network --seed 2 --stages 2 --rare-message-wait 1 --hold 3 --no-shrink --system counter --set mistake=retry';
    const { out } = await project.harness(...flags.split(' '), '--json=all.json', '--site', 'reply to `GET /add');
    const { sweep } = JSON.parse(readFileSync(project.path('all.json'), 'utf8')) as { sweep: SweepResults };

    expect(sweep.cases.filter(({ stage, outcome }) => stage === 2 && outcome === 'failed')).toMatchObject([
      { effect: 'reset', fault: expect.stringContaining("db's reply to `GET /add") },
    ]);
    expect(out).toContain('Stages 1 and 2 are complete');
    expect(out).toMatch(/incident +After db's reply to `GET \/add/);
  }, 300_000);

  it('is inconclusive if --for ends it during its first stage', async () => {
    using project = smallService();
    const { code, out } = await sweepService(project, '--system counter --for 0.01s', 'GET');

    expect([code, out]).toEqual([2, expect.stringContaining('of the first stage')]);
  }, 300_000);

  it('passes a correct service whose calls are repeated', async () => {
    using project = smallService();
    expect(await sweepService(project, '--system idempotent', add)).toMatchObject({ code: 0, outcomes: passed });
  });

  it('restarts a node that exits at a connection error, and shows a crash', async () => {
    using project = smallService();
    const { code, out, outcomes } = await sweepService(project, '--system counter --set mistake=exit', add);
    expect([code, outcomes]).toEqual([0, { ...passed, reset: 'crashed', gateway: 'crashed' }]);
    expect(out).toContain('exited with code 3');
  });

  it('does not call an exit with code 0 a crash', async () => {
    using project = smallService();
    const { code, outcomes } = await sweepService(project, '--system counter --set mistake=quit --fail-on crash', add);
    expect([code, outcomes]).toEqual([0, { ...passed, reset: 'exited', gateway: 'exited' }]);
  });

  it('runs from the API, and prints its command', async () => {
    using project = addSmallService(new ApiProject());
    const results = await project.evaluate(`
      const options = { system: 'counter', set: 'mistake=retry', site: 'reply to \`GET /add', seed: 1, stages: 1, rareMessageWait: 2, hold: 3, shrink: false };
      return [
        await sweep('network', options),
        await sweep(options).catch(({ message }) => message),
      ];`);
    const command =
      "harness sweep network --system counter --set mistake=retry --site 'reply to `GET /add' --seed 1 --stages 1 --rare-message-wait 2 --hold 3";
    const failed = { verdict: 'failed', repeatCommand: expect.stringContaining(command) };
    expect(results).toMatchObject([failed, expect.stringContaining("'disk' or 'network'")]);
  });
});
