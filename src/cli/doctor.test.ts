import { afterEach, describe, expect, it, vi } from 'vitest';
import { supported, unsupported, unusable } from '../environments/capabilities.ts';
import type { Capabilities } from '../environments/capabilities.ts';
import { doctorCommand, fitnessText } from './doctor.ts';
import type { Terminal } from './terminal.ts';

describe('what the doctor says', () => {
  it('names what was seen of each fault, and what to do about those that cannot be had', () => {
    const text = fitnessText({
      environment: 'docker',
      usable: true,
      summary: 'Docker 27.',
      advice: null,
      facts: ['Images: made from node:22-bookworm-slim.'],
      faults: [supported('partition', 'dropped'), unsupported('packets:delay', 'no netem', 'sudo modprobe sch_netem')],
    });
    expect(text).toMatchInlineSnapshot(`
      "--env docker can be used
        Docker 27.
        Images: made from node:22-bookworm-slim.
        yes  partition       dropped
         no  packets:delay   no netem
                             Fix: sudo modprobe sch_netem"
    `);
  });

  it('says what to do about an environment that cannot be used', () => {
    expect(fitnessText(unusable('docker', 'No engine: there is no socket.', 'Install Docker.'))).toMatchInlineSnapshot(`
      "--env docker cannot be used
        No engine: there is no socket.
        Fix: Install Docker."
    `);
  });

  it('breaks long lines where they begin again under their first word', () => {
    const lines = fitnessText(unusable('local', 'word '.repeat(60).trim(), 'Do.')).split('\n');
    expect(lines.map((line) => line.length <= 110)).toEqual(lines.map(() => true));
    expect(lines.slice(1, -1).join(' ').replaceAll(/\s+/g, ' ').trim()).toBe('word '.repeat(60).trim());
    expect(lines.length).toBe(5);
  });
});

describe('harness doctor', () => {
  afterEach(() => void vi.unstubAllEnvs());

  const asked = async (env: string): Promise<{ readonly code: number; readonly found: readonly Capabilities[] }> => {
    const printed: string[] = [];
    const screen: Terminal = { print: (text) => void printed.push(text), note: () => {}, colour: false };
    const code = await doctorCommand({ env, json: true }, screen);
    return { code, found: JSON.parse(printed.join('')) as Capabilities[] };
  };

  it('ends with 2 where the environment that was asked about cannot be used, and says what to do', async () => {
    vi.stubEnv('DOCKER_HOST', 'unix:///nowhere/docker.sock');
    expect(await asked('docker')).toMatchInlineSnapshot(`
      {
        "code": 2,
        "found": [
          {
            "advice": "Check DOCKER_HOST, or unset it to use the engine of this machine.",
            "environment": "docker",
            "facts": [],
            "faults": [],
            "summary": "No engine: there is no socket at unix:///nowhere/docker.sock.",
            "usable": false,
          },
        ],
      }
    `);
  });

  it('tries a process of this machine, and finds that it can be paused and killed', async () => {
    const { code, found } = await asked('local');
    expect(code).toBe(0);
    // What stores get depends on the rights of this process, and on what is installed.
    const always = found[0]?.faults.filter(({ seen }) => !seen.startsWith('only for stores'));
    const possible = always?.filter(({ can: has }) => has).map(({ fault }) => fault);
    expect(possible?.toSorted()).toEqual(['kill', 'membership', 'partition', 'pause']);
  });

  it('finds that local processes cannot be had where a socket cannot be made', async () => {
    vi.stubEnv('TMPDIR', `/tmp/${'long'.repeat(30)}`);
    expect(await asked('local')).toMatchObject({ code: 2, found: [{ usable: false, faults: [] }] });
  });

  it('finds every fault in the simulation', async () => {
    const { code, found } = await asked('sim');
    expect({ code, can: found[0]?.faults.every(({ can: has }) => has) }).toEqual({ code: 0, can: true });
  });

  it('guesses which environment was meant', async () => {
    await expect(asked('dcker')).rejects.toThrow(/docker/);
  });
});
