import { describe, expect, it } from 'vitest';
import { needs } from '../testing/needs.ts';
import { supervisedEnvironment } from './supervised-environment.ts';
import { whyNoSupervisor } from './testing/facilities.ts';
import { describeNetwork } from './testing/network-suite.ts';
import { describeServers } from './testing/server-suite.ts';
import { describeProcesses, describeTime, useSupervisor } from './testing/supervisor-suite.ts';

describe('the supervisor', needs(whyNoSupervisor), () => {
  const runner = useSupervisor([]);
  describeTime(runner);
  describeProcesses(runner);
  describeServers(runner);
  describeNetwork(runner);
});

describe('the environment of a supervised program', () => {
  const launch = { path: '/node', args: [], directory: '/' };

  it('keeps only the variables that locate a runtime', () => {
    const own = { PWD: '/a', SHLVL: '2', LANG: 'de_DE', GEM_PATH: '/gems', PATH: '/bin:.' };
    expect(supervisedEnvironment(launch, own).slice(0, -1)).toEqual([
      'GEM_PATH=/gems',
      'LANG=C.UTF-8',
      `PATH=${'/bin:/nonexistent'.padEnd(2048, '/')}`,
      'PYTHONDONTWRITEBYTECODE=1',
      'PYTHONFAULTHANDLER=1',
      'TZ=UTC',
    ]);
  });

  it('has the same size for every user', () => {
    const [one, other] = ['/root', '/home/zoë'].map((HOME) => supervisedEnvironment(launch, { HOME }).join(''));
    expect(Buffer.byteLength(one ?? '')).toBe(Buffer.byteLength(other ?? ''));
  });
});
