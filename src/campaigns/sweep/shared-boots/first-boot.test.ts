import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../core/errors.ts';
import { seconds } from '../../../core/time.ts';
import { type FakeService, type ServiceOptions, commit, fakeSetup } from '../testing/fake-service.ts';
import { hasListedSites, runFirstBoot } from './first-boot.ts';

/** Many messages keep the listing short. */
const messages = () => Array.from({ length: 100 }, () => commit);

async function list(service: ServiceOptions = {}, hold?: number, signal = new AbortController().signal) {
  const setup = fakeSetup({ messages, ...service });
  const first = await runFirstBoot(setup, { hold }, signal);
  const boots = setup.boots.map(({ deployment, hits }) =>
    [deployment.prepared ? 'prepared' : 'empty', ...hits].join(', '),
  );
  return { first, boots, notes: setup.notes, hasListed: hasListedSites(first) };
}

const failsIfPrepared = (service: FakeService): void => {
  if (service.deployment.prepared) service.fail('The table is missing.');
};

describe('the first boot', () => {
  it('starts from prepared folders and resets all connections, and later boots do the same number of cycles', async () => {
    const { first, ...rest } = await list();
    expect(rest).toEqual({ boots: ['prepared, reset all'], notes: [], hasListed: true });
    expect([first.base.prepared, first.plan]).toEqual([true, { idle: seconds(31), hold: seconds(35), cycles: 4 }]);
  });

  it('is repeated from empty folders if it does not pass', async () => {
    const { first, notes, ...rest } = await list({ onBoot: failsIfPrepared });
    expect([rest, first.base.prepared]).toEqual([
      { boots: ['prepared, reset all', 'empty, reset all'], hasListed: true },
      undefined,
    ]);
    expect(notes).toMatchInlineSnapshot(`
      [
        "Each boot starts from empty data folders, because a run from prepared ones did not pass.",
      ]
    `);
  });

  it('starts from empty folders without a note if the project cannot be prepared', async () => {
    const onBoot = ({ deployment }: FakeService): void => {
      if (deployment.prepared) throw new UsageError('A volume is shared.');
    };
    expect(await list({ onBoot })).toMatchObject({ boots: ['empty, reset all'], notes: [], hasListed: true });
  });

  it('passes on any other error', async () => {
    const onBoot = ({ deployment }: FakeService): void => {
      if (deployment.prepared) throw new Error('The disk is full.');
    };
    await expect(list({ onBoot })).rejects.toThrow('The disk is full.');
  });

  it('is finally repeated without the reset', async () => {
    const { boots, notes, hasListed } = await list({ onFault: (_, service) => service.fail('The pool is closed.') });
    expect([boots, hasListed]).toEqual([['prepared, reset all', 'empty, reset all', 'empty'], true]);
    expect(notes).toMatchInlineSnapshot(`
      [
        "The messages of reconnecting are not swept, because a run with a reset of all connections did not pass.",
      ]
    `);
  });

  it('has not listed the sites if one function has never succeeded', async () => {
    const { boots, notes, hasListed } = await list({
      onBoot: (service) => (service.refuses = ({ type }) => type === 'write'),
    });
    expect([boots.length, notes, hasListed]).toEqual([3, [], false]);
  });

  it('has listed the sites although some calls have failed', async () => {
    let calls = 0;
    const { boots, hasListed } = await list({ onBoot: (service) => (service.refuses = () => ++calls === 1) });
    expect([boots.length, hasListed]).toEqual([1, true]);
  });

  it.each([
    ['first', true, ['prepared, reset all']],
    ['second', undefined, ['prepared, reset all', 'empty, reset all']],
  ])('is not repeated after Ctrl-C in the %s attempt, and gets no note', async (_, prepared, boots) => {
    const interrupt = new AbortController();
    const onFault = (_name: string, { deployment }: FakeService) =>
      deployment.prepared === prepared && interrupt.abort();
    const result = await list({ onBoot: failsIfPrepared, onFault }, undefined, interrupt.signal);
    expect(result).toMatchObject({ boots, notes: [] });
  });
});

describe('the request of the later boots', () => {
  it('uses one key, has timeouts that outlast the hold, and idles for the time limit', async () => {
    const { first } = await list({ request: { timeLimit: 7 } }, 20);
    expect(first.base).toMatchInlineSnapshot(`
      {
        "attemptTimeout": 30,
        "concurrency": "4n",
        "nodeCount": 1,
        "operationTimeout": 30,
        "prepared": true,
        "rate": 10,
        "seed": 1,
        "set": {
          "cas": 0,
          "workload.keys": 1,
          "workload.operations-per-key": 1000,
        },
        "system": "shop",
        "timeLimit": 7,
        "workload": "register",
      }
    `);
    expect(first.plan).toMatchObject({ idle: seconds(7), hold: seconds(20) });
  });

  it.each([
    [1, '4n'],
    [3, '2n'],
    [5, '2n'],
  ])(
    'has four clients, and two per node, whatever the user has asked for: %d nodes get %s',
    async (nodeCount, wanted) => {
      const { first } = await list({ request: { nodeCount, concurrency: '1n', timeLimit: 1 } });
      expect(first.base.concurrency).toBe(wanted);
    },
  );

  it('uses two keys for transactions', async () => {
    const setup = fakeSetup({ messages });
    const register = setup.catalogue.workloads['register'] as (typeof setup.catalogue.workloads)[string];
    const decides = register.decides.map((one) => ({ ...one, dataModel: 'rw-register' }));
    const catalogue = { ...setup.catalogue, workloads: { register: { ...register, decides } } };
    const first = await runFirstBoot({ ...setup, catalogue }, {}, new AbortController().signal);
    expect(first.base.set).toMatchObject({ 'workload.keys': 2 });
  });
});
