/** Starts a simulated store from prepared data folders. */
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { flags, preparedProject } from './prepared-folders.ts';
import { replaceText, simulate } from './simulated-stores.ts';

describe('a prepared run', needs(whyNoServers), () => {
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
