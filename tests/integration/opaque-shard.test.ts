import { expect, test } from 'vitest';
import { judgeSweep } from '../../src/campaigns/sweep/sweep-verdict.ts';
import { objectToOpaqueSites } from '../../src/stored/site-ids/opaque-sites.ts';

test('a network sweep of an earlier release does not pass if it gave a whole connection one site', () => {
  const message = { id: 'abc123', from: 'api', to: 'db', request: 'unreadable data', isOpaque: true } as const;
  const one = {
    siteId: message.id,
    message,
    effect: 'reset',
    outcome: 'passed',
    kind: 'valid',
    fault: '',
    text: '',
  } as const;
  expect(judgeSweep({ cases: objectToOpaqueSites([one]), planned: 1, isOutOfTime: false })).toMatchObject({
    exitCode: 2,
    reasons: [expect.stringContaining('all messages between api and db')],
  });
});
