/**
 * Records a run in a confined process, which has the store's client and starts its nodes. That process loads the user's
 * definition again, and calls `recordHere`. Everything else stays in harness's own process: the plan, the verdict and
 * the reports.
 */
import { addAbortListener } from 'node:events';
import { mkdirSync } from 'node:fs';
import { HarnessError, Interruption } from '../core/errors.ts';
import { addMaskedValues } from '../core/published-secrets.ts';
import { addSecrets } from '../core/secrets.ts';
import { type Wait, waitingFor } from '../core/waits.ts';
import type { ConfinedProcesses } from '../environments/environment.ts';
import { type Instruction, type Report, toError } from './confined-messages.ts';
import type { RecordFiles, RecordSettings, Recorded } from './record-here.ts';

export async function recordConfined(
  processes: ConfinedProcesses,
  settings: RecordSettings,
  files: RecordFiles | undefined,
): Promise<Recorded> {
  const { resultsFolder, logFolder, omitsClockFaults, signal } = settings;
  let { test } = settings;
  const { system } = test;
  const folder = files?.folder ? { path: files.folder.path, name: files.folder.name } : null;
  const folders = [folder?.path ?? logFolder ?? []].flat();
  for (const path of folders) mkdirSync(path, { recursive: true });
  await using child = await processes.start({
    folders,
    clientMayReach: system.kind === 'store' ? (system.clientMayReach ?? []) : [],
  });
  const send = (instruction: Instruction): void => child.send(instruction);
  send({
    kind: 'job',
    job: { plan: test.plan, folder, resultsFolder, logFolder, ...(omitsClockFaults && { omitsClockFaults }) },
  });
  const abort = (): void =>
    send({ kind: 'abort', reason: signal.reason instanceof Interruption ? signal.reason.message : null });
  using _ = addAbortListener(signal, abort);
  using waits = new MirroredWaits();
  for await (const report of child.messages as AsyncIterable<Report>) {
    if (report.kind === 'log') files?.log.write(report.text);
    else if (report.kind === 'versions') files?.addVersions(report.versions);
    else if (report.kind === 'waits') waits.update(report.waits);
    else if (report.kind === 'secrets') {
      addSecrets(report.secrets);
      addMaskedValues(report.masked);
    } else if (report.kind === 'progress') {
      files?.log.follow(report.progress);
      settings.onProgress?.(report.progress);
    } else if (report.kind === 'started') {
      if (system.kind === 'store') system.setOperations?.(report.operations);
      test = (await settings.completed?.()) ?? test;
      send({ kind: 'completed', plan: test.plan });
    } else if (report.kind === 'recorded') return { ...report.recorded, test: { ...test, plan: report.plan } };
    else throw toError(report, signal);
  }
  throw new HarnessError(
    `The process of the store's client ended with ${await child.ended} before the run did. Check whether your definition calls process.exit.`,
  );
}

/** Shows the waits of the confined process as waits of this one. */
class MirroredWaits implements Disposable {
  #latest: (Report & { kind: 'waits' })['waits'] = [];
  readonly #registered: { readonly kind: Wait['kind']; readonly wait: Disposable }[] = [];

  /** A wait that keeps its position and its kind stays registered, so that its duration is known. */
  update(waits: (Report & { kind: 'waits' })['waits']): void {
    this.#latest = waits;
    const changed = this.#registered.findIndex(
      ({ kind }, index) => index >= waits.length || waits[index]?.[0] !== kind,
    );
    if (changed >= 0) for (const { wait } of this.#registered.splice(changed)) wait[Symbol.dispose]();
    for (const [index, [kind]] of waits.entries())
      this.#registered[index] ??= { kind, wait: waitingFor(() => this.#latest[index]?.[1] ?? null, kind) };
  }

  [Symbol.dispose](): void {
    this.update([]);
  }
}
