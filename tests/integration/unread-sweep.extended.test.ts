/** Network sweeps of connections with TLS and HTTP/2, and of a gateway's errors. */
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { smallService, sweepService } from './small-service.ts';

describe('a network sweep', { timeout: 600_000, ...needs(whyNoServers) }, () => {
  it('finds a retry behind TLS, and its shrunk script finds the message again', async () => {
    using project = smallService();
    const flags = '--system counter --set protocol=https,mistake=lookup';
    const { code, out } = await sweepService(project, flags, 'reply to 2nd message of `increment`');

    expect([code, out]).toEqual([1, expect.stringMatching(/✗ db's reply to 2nd message of `increment` \(about/)]);
    expect(out).toMatch(/to 1 fault and \d operations?\n/);
    expect(await project.harness('replay', 'store/latest/script.json', '--store', 'again')).toMatchObject({ code: 1 });
  });

  it('passes a correct service with TLS, and names the unread connection', async () => {
    using project = smallService();
    const flags = '--system counter --set protocol=https';
    const { code, out, results } = await sweepService(project, flags, 'api to db,db to api');

    expect([code, results.unread]).toEqual([0, { count: 1, connections: [{ from: 'api', to: 'db' }] }]);
    expect(out).toMatch(/from api to db[^]*unread/);
  });

  it('reads HTTP/2', async () => {
    using project = smallService();
    const flags = '--system counter --set protocol=http2,mistake=retry --no-shrink';
    const { code, outcomes, results } = await sweepService(project, flags, 'reply to `GET /add');

    expect([code, outcomes, results.unread?.count]).toEqual([
      1,
      { reset: 'failed', kill: 'passed', hold: 'passed' },
      0,
    ]);
  });

  it("reports the harm of a gateway's error, which does not fail the sweep", async () => {
    using project = smallService();
    const flags = '--system counter --set mistake=gateway --no-shrink';
    const site = 'reply to `GET /add';
    const { code, out, outcomes } = await sweepService(project, flags, site);

    expect([code, outcomes]).toEqual([0, { reset: 'passed', kill: 'passed', hold: 'passed', gateway: 'failed' }]);
    expect(out).toMatch(/ok +harm +db to api[^]*assumes that[^]*add --fail-on gateway/);
  });
});
