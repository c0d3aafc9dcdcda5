import { afterEach, describe, expect, it, vi } from 'vitest';
import { supported, unsupported, unusable } from '../../environments/capabilities.ts';
import type { Capabilities } from '../../environments/capabilities.ts';
import { doctorCommand, formatCapabilities } from './doctor.ts';
import type { Terminal } from '../../frontend/terminal.ts';

describe('the output of harness doctor', () => {
  it('shows the result for each fault, and a fix for unavailable ones', () => {
    const text = formatCapabilities({
      environment: 'docker',
      usable: true,
      summary: 'Docker 27.',
      advice: null,
      facts: ['Images: made from node:26-bookworm-slim.'],
      faults: [supported('partition', 'dropped'), unsupported('packets:delay', 'no netem', 'sudo modprobe sch_netem')],
    });
    expect(text).toMatchInlineSnapshot(`
      "--env docker can be used
        Docker 27.
        Images: made from node:26-bookworm-slim.
        yes  partition       dropped
         no  packets:delay   no netem
                             Fix: sudo modprobe sch_netem"
    `);
  });

  it('shows a fix for an unusable environment', () => {
    expect(formatCapabilities(unusable('docker', 'No engine: there is no socket.', 'Install Docker.')))
      .toMatchInlineSnapshot(`
      "--env docker cannot be used
        No engine: there is no socket.
        Fix: Install Docker."
    `);
  });

  it('wraps long lines and keeps their indentation', () => {
    const lines = formatCapabilities(unusable('local', 'word '.repeat(60).trim(), 'Do.')).split('\n');
    expect(lines.map((line) => line.length <= 110)).toEqual(lines.map(() => true));
    expect(lines.slice(1, -1).join(' ').replaceAll(/\s+/g, ' ').trim()).toBe('word '.repeat(60).trim());
    expect(lines.length).toBe(5);
  });
});

describe('harness doctor', () => {
  afterEach(() => void vi.unstubAllEnvs());

  const runDoctor = async (
    env: string,
  ): Promise<{ readonly code: number; readonly found: readonly Capabilities[] }> => {
    const printed: string[] = [];
    const screen: Terminal = { print: (text) => void printed.push(text), note: () => {}, colour: false };
    const code = await doctorCommand({ env, json: true }, screen);
    return { code, found: JSON.parse(printed.join('')) as Capabilities[] };
  };

  it('exits with 2 and suggests a fix if the requested environment is unusable', async () => {
    vi.stubEnv('DOCKER_HOST', 'unix:///nowhere/docker.sock');
    expect(await runDoctor('docker')).toMatchInlineSnapshot(`
      {
        "code": 2,
        "found": [
          {
            "advice": "Check DOCKER_HOST, or unset it to use the local engine.",
            "environment": "docker",
            "facts": [],
            "faults": [],
            "summary": "No Docker engine: there is no socket at unix:///nowhere/docker.sock.",
            "usable": false,
          },
        ],
      }
    `);
  });

  it('finds that a local process can be paused and killed', async () => {
    const { code, found } = await runDoctor('local');
    expect(code).toBe(0);
    // The faults for stores depend on this process's privileges and on what is installed.
    const always = found[0]?.faults.filter(({ seen }) => !seen.startsWith('only for stores'));
    const possible = always?.filter(({ can: has }) => has).map(({ fault }) => fault);
    expect(possible?.toSorted()).toEqual(['kill', 'membership', 'packets:delay', 'partition', 'pause']);
  });

  it('reports the local environment as unusable if it cannot create a socket', async () => {
    vi.stubEnv('TMPDIR', `/tmp/${'long'.repeat(30)}`);
    expect(await runDoctor('local')).toMatchObject({ code: 2, found: [{ usable: false, faults: [] }] });
  });

  it('reports that the simulation supports every fault but a limit of bandwidth', async () => {
    const { code, found } = await runDoctor('sim');
    const lacking = found[0]?.faults.flatMap(({ fault, can: has }) => (has ? [] : fault));
    expect({ code, lacking }).toEqual({ code: 0, lacking: ['packets:rate'] });
  });

  it('suggests the closest environment name', async () => {
    await expect(runDoctor('dcker')).rejects.toThrow(/docker/);
  });
});
