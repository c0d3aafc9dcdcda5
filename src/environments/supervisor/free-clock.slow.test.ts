import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { instant } from '../../core/time.ts';
import { needs } from '../testing/needs.ts';
import { supervise } from './supervised-process.ts';
import { eventKinds } from './supervisor-channel.ts';
import { whyNoSupervisor } from './testing/facilities.ts';

/** Returns the output of a program that reads its clock between its writes, with the time and the stream of each part. */
function run(reads: number): readonly string[] {
  const script = `for (let write = 0; write < 40; write++) {
    fs.writeSync(2 - (write % 2), '.');
    fs.closeSync(fs.openSync('/dev/null'));
    for (let read = 0; read < ${reads}; read++) Date.now();
  }`;
  const launch = { path: process.execPath, args: ['-e', script], directory: tmpdir(), hasFreeClock: true };
  const supervisor = supervise(launch, { random: 1, pid: 0 }, []);
  const output: string[] = [];
  for (let now = instant(0), steps = 0; steps < 1000; steps++) {
    const { events, next } = supervisor.step({ monotonic: now, wall: now }, []);
    for (const { kind, number, bytes } of events)
      if (kind === eventKinds.data) output.push(`${now} ${number} ${bytes.length}`);
    if (next === null) break;
    now = next;
  }
  supervisor.stop();
  return output;
}

it(
  'the number of readings of a free clock changes neither the time nor the order of output',
  needs(whyNoSupervisor),
  () => {
    const output = run(0);
    expect(output).toHaveLength(2);
    expect(run(300)).toEqual(output);
  },
);
