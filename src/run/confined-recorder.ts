/** Records a run inside its confined process, and reports to harness; see `confined-record.ts`. */
import { Interruption } from '../core/errors.ts';
import { inResultsFolder } from '../core/machine-error.ts';
import { listMaskedValues } from '../core/published-secrets.ts';
import { listKnownSecrets } from '../core/secrets.ts';
import { listWaits } from '../core/waits.ts';
import type { Environment } from '../environments/environment.ts';
import { type ConfinedJob, type Instruction, type Report, toFailure } from './confined-messages.ts';
import type { Catalogue } from './plan/catalogue.ts';
import { resolve, resolveToRun } from './plan/expand.ts';
import { type RunPlan, type Test, scriptIn } from './plan/plan.ts';
import { recordHere } from './record-here.ts';
import { openRunFolder } from './results/run-folders.ts';

export interface ConfinedHost {
  /** The messages that follow the job. */
  readonly instructions: AsyncIterable<Instruction>;
  readonly send: (report: Report) => void;
  readonly environment: Environment;
  readonly loadCatalogue: () => Catalogue | Promise<Catalogue>;
}

export async function serveRecord(
  job: ConfinedJob,
  { instructions, send, environment, loadCatalogue }: ConfinedHost,
): Promise<void> {
  const controller = new AbortController();
  const completion = Promise.withResolvers<RunPlan>();
  void (async () => {
    for await (const instruction of instructions)
      if (instruction.kind === 'completed') completion.resolve(instruction.plan);
      else if (instruction.kind === 'abort')
        controller.abort(instruction.reason === null ? undefined : new Interruption(instruction.reason));
  })();
  using _ = setInterval(
    () => send({ kind: 'waits', waits: listWaits().map(({ kind, describe }) => [kind, describe()]) }),
    500,
  );
  // The client may learn a password at any time, and harness must know it before it saves the nodes' files.
  const sendSecrets = (): void => send({ kind: 'secrets', secrets: listKnownSecrets(), masked: listMaskedValues() });
  try {
    const catalogue = await loadCatalogue();
    const toTest = (plan: RunPlan): Test =>
      scriptIn(plan) === undefined
        ? resolveToRun(plan, { ...environment, reason: plan.environmentReason }, catalogue)
        : resolve(plan, catalogue);
    const planned = toTest(job.plan);
    const completed = async (): Promise<Test> => {
      sendSecrets();
      send({ kind: 'started', operations: planned.system.kind === 'store' ? planned.system.operations : [] });
      return toTest(await completion.promise);
    };
    const { test, ...recorded } = await recordHere(
      {
        ...job,
        test: planned,
        completed,
        environment,
        signal: controller.signal,
        onProgress: (progress) => send({ kind: 'progress', progress }),
      },
      true,
      {
        folder: job.folder && openRunFolder(job.folder.path, job.folder.name, inResultsFolder(job.resultsFolder ?? '')),
        log: { write: (text) => send({ kind: 'log', text }), follow: () => {} },
        addVersions: (versions) => send({ kind: 'versions', versions }),
      },
    );
    sendSecrets();
    send({ kind: 'recorded', plan: test.plan, recorded });
  } catch (error) {
    sendSecrets();
    send(toFailure(error));
  }
}
