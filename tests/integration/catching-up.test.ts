/** A replica that is slow to catch up has not diverged. */
import { expect, it } from 'vitest';
import { Workplace } from './harness-program.ts';

it('Raft is not blamed while a follower gets a thousand sessions, one in each message', async () => {
  using place = new Workplace();
  const words = [
    '--env sim --seed 1160109 --system raft --nemesis kill,packets,partition --node-count 3 --concurrency 3n --rate 130',
    '--time-limit 31 --strikes 0.14 --shifts 40 --attempt-timeout 0.025 --operation-timeout 0.66',
    '--weather delay=0.11-2.2,slow=0.005,slowest=14,echo=0.4,echoing=2100',
    '--set heartbeat=29 --set electionMin=85 --set electionMax=142 --set maxEntriesPerAppend=1 --set snapshotEvery=5',
    '--set snapshotChunk=1 --set reads=lease --set keys=1 --set operations-per-key=39 --set read=56 --set write=200 --set cas=50',
  ];
  const { code } = await place.harness('test', ...words.join(' ').split(' '));
  expect(code).toBe(0);
});
