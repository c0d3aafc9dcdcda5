/**
 * Runs the system once to list its disk calls or messages (the baseline), and plans the sweep's stages from that list.
 */
import type { FinishedRun } from '../../run/finish.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { survivalOf } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import type { DiskSweepOptions, NetworkSweepOptions, SweepOptions } from '../options.ts';
import type { Setup } from '../run-test.ts';
import { runBaseline } from '../cases/baseline.ts';
import { listCases } from '../cases/list-cases.ts';
import { concurrentCalls } from './network/message-target.ts';
import { planMessageCases, runNetworkBaseline } from './network/separate-cases.ts';
import { planBootCases } from './network/boot-cases.ts';
import { type FirstBoot, hasListedSites, runFirstBoot } from './shared-boots/first-boot.ts';
import {
  type PlannedCase,
  type StagePlan,
  checkDiskCases,
  findUnknownSite,
  planStages,
  unknownSite,
} from './stages.ts';

export interface FirstRun {
  readonly run: FinishedRun;
  /** The request that repeats the run. */
  readonly request: PlanRequest;
  readonly hasPassed: boolean;
  /** Null in a disk sweep. */
  readonly boot: FirstBoot | null;
  /** May be called only if the run has passed. */
  readonly planStages: () => Promise<ReturnType<typeof planStages>>;
  /**
   * Plans stages 2 and 3 of a network sweep, if the options ask for them. They need another run to list the messages of
   * concurrent clients. That run is costly for a slow application, so it starts only when stage 1 has ended.
   */
  readonly planLaterStages?: () => Promise<readonly StagePlan[]>;
}

export const runFirst = (setup: Setup, options: SweepOptions, signal: AbortSignal): Promise<FirstRun> =>
  options.kind === 'network' ? listMessages(setup, options, signal) : listDiskCalls(setup, options, signal);

async function listDiskCalls(setup: Setup, options: DiskSweepOptions, signal: AbortSignal): Promise<FirstRun> {
  const whole = await runBaseline(setup, signal);
  const { run, request } = whole;
  const plan = async (): ReturnType<FirstRun['planStages']> => {
    const cases = await listCases(setup, whole, options, signal);
    checkDiskCases(cases, options);
    return planStages(cases, options);
  };
  return { run, request, hasPassed: run.report.outcome.exitCode === 0, boot: null, planStages: plan };
}

async function listMessages(setup: Setup, options: NetworkSweepOptions, signal: AbortSignal): Promise<FirstRun> {
  const boot = await runFirstBoot(setup, options, signal);
  const hasLaterStages = options.stages !== 1;
  // Checks that `--site` and `--skip-site` match something. This must wait until all stages have been planned, because
  // some messages occur only with concurrent clients.
  const checkSites = (cases: readonly PlannedCase[]): void => {
    const [selected, skipped] = [options.site, options.skipSite].map((texts) => findUnknownSite(cases, texts));
    const advice = hasLaterStages ? '' : ' If only concurrent clients cause that message, remove --stages 1.';
    if (selected !== undefined) throw unknownSite(selected, advice);
    if (skipped !== undefined) note(setup.observer, `No site matches "${skipped}" of --skip-site.`);
  };
  const planFirstStage = async (): ReturnType<FirstRun['planStages']> => {
    const cases = planBootCases(boot);
    if (survivalOf(boot.test) === 'nothing')
      note(setup.observer, 'No node is killed, because the data need not survive that.');
    if (!hasLaterStages) checkSites(cases);
    return planStages(cases, options);
  };
  const planLaterStages = async (): Promise<readonly StagePlan[]> => {
    note(setup.observer, 'Listing the messages of concurrent clients, for stages 2 and 3.');
    const cases = planMessageCases(setup, await runNetworkBaseline(setup, options, signal));
    if (cases[0]?.siteId !== concurrentCalls.id) checkSites([...planBootCases(boot), ...cases]);
    return planStages(cases, options).plans;
  };
  const { run, request } = boot;
  const later = hasLaterStages && { planLaterStages };
  return { run, request, hasPassed: hasListedSites(boot), boot, planStages: planFirstStage, ...later };
}
