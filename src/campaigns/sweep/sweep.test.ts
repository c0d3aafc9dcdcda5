import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Definitions } from '../../catalogue/configuration.ts';
import { Interruption } from '../../core/errors.ts';
import type { CampaignEvent } from '../events.ts';
import { judgeSweep } from './sweep-verdict.ts';
import { type SweepEvent, sweep } from './sweep.ts';
import { type FakeService, type ServiceOptions, commit, fakeSetup, select } from './testing/fake-service.ts';

type Options = Partial<Parameters<typeof sweep>[0]>;

interface Given extends ServiceOptions {
  readonly onEvent?: (event: SweepEvent | CampaignEvent) => void;
  readonly signal?: AbortSignal;
}

/** Many messages keep the first boot short. */
const messages: NonNullable<ServiceOptions['messages']> = ({ type }) =>
  Array.from({ length: 100 }, () => (type === 'read' ? select : commit));

async function sweepNetwork(
  options: Options,
  { onEvent, signal = new AbortController().signal, ...service }: Given = {},
) {
  const { catalogue, request, store, standIn, observer, notes } = fakeSetup({ messages, ...service });
  const { system, workload, set, nodeCount, seed } = request;
  const own = { kind: 'network', workload, set, nodeCount, seed, store, standIn, timeLimit: 3, hold: 2, ...options };
  const emit = (event: SweepEvent | CampaignEvent): void => {
    observer.emit(event as CampaignEvent);
    onEvent?.(event);
  };
  const definitions = { system, catalogue } as Definitions;
  const result = await sweep(own as Parameters<typeof sweep>[0], definitions, { ...observer, emit }, signal);
  const outcomes = result.results.cases.map(({ effect, siteId, outcome }) => `${effect} ${siteId}: ${outcome}`);
  return { ...result, outcomes, notes, verdict: judgeSweep(result.results) };
}

const firstStage = ['reset commit', 'kill commit', 'hold commit', 'reset select', 'reset all'].map(
  (one) => `${one}: passed`,
);

/** Whether the boot is one with concurrent clients, which lists the messages for stages 2 and 3. */
const listsLaterStages = ({ deployment }: FakeService): boolean => deployment.clients === 2;

describe('the first stage of a network sweep', () => {
  it('passes a correct service', async () => {
    const { outcomes, verdict } = await sweepNetwork({ stages: 1 });
    expect(outcomes).toEqual(firstStage);
    expect(verdict).toMatchInlineSnapshot(`
      {
        "exitCode": 0,
        "headline": "No failure in 5 cases at 3 sites. Stage 1 is complete. Stages 2 and 3 were not run.",
        "kind": "valid",
        "reasons": [],
      }
    `);
  });

  it('is inconclusive if too many of its cases are missed', async () => {
    let boots = 0;
    const { outcomes, verdict } = await sweepNetwork(
      { stages: 1 },
      { onBoot: (service) => ++boots > 1 && (service.mutes = ({ id }) => id === 'commit') },
    );
    expect(outcomes).toEqual(firstStage.map((one) => one.replace('commit: passed', 'commit: missed')));
    expect(verdict).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "The sweep was inconclusive. Stage 1 is complete. Stages 2 and 3 were not run.",
        "kind": "inconclusive",
        "reasons": [
          "Only 40.0% of the cases were conclusive; the minimum is 80.0%.",
          "Site commit: A further boot did not send this message.",
        ],
      }
    `);
  });
});

it('keeps the finished cases of the first stage after Ctrl-C, and does not pass', async () => {
  const interrupt = new AbortController();
  const onFault: Given['onFault'] = (name) => name === 'kill commit' && interrupt.abort();
  const { outcomes, verdict } = await sweepNetwork({ stages: 1 }, { onFault, signal: interrupt.signal });
  expect([outcomes, verdict]).toMatchInlineSnapshot(`
    [
      [
        "reset commit: passed",
        "kill commit: passed",
        "reset select: passed",
      ],
      {
        "exitCode": 2,
        "headline": "The sweep was inconclusive. Stage 1 is incomplete. Stages 2 and 3 were not run.",
        "kind": "inconclusive",
        "reasons": [
          "Only 3 of 5 cases were run.",
        ],
      },
    ]
  `);
});

it('fails with a saved run, and names no site, if only a whole boot of the first stage fails', async () => {
  const store = mkdtempSync(join(tmpdir(), 'sweep-'));
  onTestFinished(() => rmSync(store, { recursive: true, force: true }));
  const onFault: Given['onFault'] = (_, service) => service.hits.length === 5 && service.fail('The pool is exhausted.');
  const { outcomes, verdict, results, saved } = await sweepNetwork({ stages: 1, shrink: false, store }, { onFault });
  expect([outcomes, results.planned, saved.length]).toEqual([[...firstStage, 'none boot: failed'], 6, 1]);
  expect(verdict).toMatchInlineSnapshot(`
    {
      "exitCode": 1,
      "headline": "A boot failed, but its failure was not traced to a site. Stage 1 is complete. Stages 2 and 3 were not run.",
      "kind": "finding",
      "reasons": [
        "a boot with 5 cases failed, and no single case was found to cause that. Shop exited unexpectedly.",
      ],
    }
  `);
});

describe('Ctrl-C between the stages', () => {
  const stages = [
    { stage: 1, planned: 5, status: 'complete' },
    { stage: 2, planned: 0, status: 'incomplete' },
    { stage: 3, planned: 0, status: 'incomplete' },
  ];

  it('keeps the results of stage 1 if the nodes are still starting for stage 2, and the sweep does not pass', async () => {
    const interrupt = new AbortController();
    const onEvent: Given['onEvent'] = ({ type }) => type === 'stage-ended' && interrupt.abort();
    const { outcomes, results, verdict } = await sweepNetwork({}, { onEvent, signal: interrupt.signal });
    expect([outcomes, results.stages]).toEqual([firstStage, stages]);
    expect(verdict).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "The sweep was inconclusive. Stage 1 is complete. Stages 2 and 3 were not run.",
        "kind": "inconclusive",
        "reasons": [
          "The sweep ended before stage 2.",
        ],
      }
    `);
  });

  it('does not count an interrupted run with concurrent clients as a case', async () => {
    const interrupt = new AbortController();
    const onFault: Given['onFault'] = (_, service) => listsLaterStages(service) && interrupt.abort();
    const { outcomes, results } = await sweepNetwork({ stages: 2 }, { onFault, signal: interrupt.signal });
    expect([outcomes, results.stages]).toEqual([
      firstStage,
      stages.with(2, { stage: 3, planned: 0, status: 'skipped' }),
    ]);
  });

  it('prints no partial list of cases', async () => {
    const interrupt = new AbortController();
    const onFault: Given['onFault'] = (_, service) => listsLaterStages(service) && interrupt.abort();
    await expect(sweepNetwork({ list: true }, { onFault, signal: interrupt.signal })).rejects.toThrow(Interruption);
  });
});

it('passes on an error between the stages if there is no finding to report', async () => {
  const onBoot = (service: FakeService): void => {
    if (listsLaterStages(service)) throw new Error('The disk is full.');
  };
  await expect(sweepNetwork({}, { onBoot })).rejects.toThrow('The disk is full.');
});

describe('--skip-site load', () => {
  const listSites = ({ listed = [] }: Awaited<ReturnType<typeof sweepNetwork>>) => [
    ...new Set(listed.map(({ stage, siteId }) => `${stage} ${siteId}`)),
  ];

  it('cannot hide a failed run with concurrent clients, because stages 2 and 3 would then test nothing', async () => {
    const onBoot = (service: FakeService) => listsLaterStages(service) && service.fail('The pool is exhausted.');
    const result = await sweepNetwork({ list: true, skipSite: ['load', 'select'] }, { onBoot });
    expect(listSites(result)).toEqual(['1 commit', '1 all', '2 load']);
    expect(result.notes).toMatchInlineSnapshot(`
      [
        "Listing the messages of concurrent clients, for stages 2 and 3.",
      ]
    `);
  });

  it('only gets a note if that run passes', async () => {
    const result = await sweepNetwork({ list: true, skipSite: ['load', 'select'] });
    expect(listSites(result)).toEqual(['1 commit', '1 all', '2 commit', '2 all', '3 commit']);
    expect(result.notes).toMatchInlineSnapshot(`
      [
        "Listing the messages of concurrent clients, for stages 2 and 3.",
        "No site matches "load" of --skip-site.",
      ]
    `);
  });
});
