/** Runs random sequences of system calls on Linux and as a simulated server, and compares their results. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sampleSize } from '../../../../knossos-ts/src/testing/sample-size.ts';
import { seeded } from '../../../core/random.ts';
import { seconds } from '../../../core/time.ts';
import type { RequestEvent } from '../../supervisor/supervisor-channel.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { SimulatedNetwork, reliableProfile } from '../runtime/network.ts';
import { Timeline } from '../runtime/timeline.ts';
import { ServerDisk } from '../disk/server-disk.ts';
import { Streams } from './streams.ts';
import { SupervisedHost } from './testing/supervised-host.ts';

const sources = 'src/environments/supervisor/testing/differential';
const kinds = ['files', 'polls', 'timers', 'futexes', 'sockets', 'ids'];
const sequencesPerKind = sampleSize(100, 500, 20_000);
const sequencesPerProcess = 100;
const firstSeed = Number(process.env['FIRST_SEED'] ?? 1);
/** Real threads and packets can race, so a difference counts only if it shows in this many further native runs. */
const confirmations = 5;
const ext4 = 0xef53;
/** Above the kernel's largest pid. To a simulated server, the pid of this test must look the same. */
const noProcess = 2 ** 22;

let root = '';

function runNatively(args: readonly string[]): string {
  const cwd = mkdtempSync(join(root, 'native-'));
  return execFileSync(join(root, 'fuzzer'), ['native', ...args, `${noProcess}`], {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    timeout: 300_000,
  });
}

/** Returns the output. A refused call or an early end adds a line, and so is a difference. */
function runSimulated(args: readonly string[], seed: number): string {
  const timeline = new Timeline();
  const random = seeded(seed);
  const folder = mkdtempSync(join(root, 'simulated-'));
  const host = { name: 'n1', address: '10.0.0.1', isNode: true };
  const send = (event: RequestEvent): void => program.send(event);
  const network = new SimulatedNetwork(timeline, random, reliableProfile, () => {});
  const streams = new Streams({ hosts: [host], timeline, network, messages: undefined, onData: () => {} });
  const disk = new ServerDisk({ node: host.name, folder, timeline, random, send, onActivity: () => {} });
  const refusals: string[] = [];
  const onRefusal = (call: string): void => void refusals.push(`refused: ${call}\n`);
  const program = new SupervisedHost(
    { path: join(root, 'fuzzer'), args: ['supervised', ...args, `${process.pid}`], directory: folder, onRefusal },
    { host, timeline, streams, seed, disk },
  );
  while (timeline.advance(seconds(10_000)));
  program.stop();
  return program.output + refusals.join('');
}

const splitSequences = (output: string): readonly string[] => output.split(/^(?=seed )/m);

function describeDifference(native: string, simulated: string): string {
  const expected = native.split('\n');
  const actual = simulated.split('\n');
  const index = expected.findIndex((line, number) => line !== actual[number]);
  return [...expected.slice(0, index), `Linux:     ${expected[index]}`, `simulated: ${actual[index]}`].join('\n');
}

describe('random system calls', needs(whyNoServers), () => {
  beforeAll(() => {
    const parent = [tmpdir(), '/var/tmp'].find((path) => statfsSync(path).type === ext4) ?? tmpdir();
    root = mkdtempSync(join(parent, 'linux-comparison-'));
    const files = readdirSync(sources).filter((name) => name.endsWith('.c'));
    execFileSync('cc', ['-O1', '-Wall', '-Werror', '-D_GNU_SOURCE', ...files, '-pthread', '-o', join(root, 'fuzzer')], {
      cwd: sources,
    });
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it.for(kinds)(`on %s have the same results as on Linux, in ${sequencesPerKind} sequences`, (kind, { skip }) => {
    skip(kind === 'files' && statfsSync(root).type !== ext4, 'the simulated disk follows ext4');
    for (let first = firstSeed; first < firstSeed + sequencesPerKind; first += sequencesPerProcess) {
      const args = [kind, `${first}`, `${sequencesPerProcess}`];
      const native = splitSequences(runNatively(args));
      const simulated = splitSequences(runSimulated(args, first));
      const differences = simulated.flatMap((actual, index) => {
        let expected = native[index] ?? '';
        for (let run = 0; run < confirmations && expected !== actual; run++)
          expected = runNatively([kind, `${first + index}`, '1']);
        return expected === actual ? [] : [describeDifference(expected, actual)];
      });
      expect(differences.join('\n\n')).toBe('');
      expect(simulated).toHaveLength(sequencesPerProcess);
    }
  });
});
