/** Collects what a store's maintainers need to know about one case of a sweep. `reports/bug-report/` renders it. */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { type HistoryEvent, type Operation, pairOperations } from 'knossos-ts';
import { type CallProblem, identifySite } from '../../core/observed/disk-calls.ts';
import type { NodeId } from '../../core/ids.ts';
import { isLifecycleLine, teardownText } from '../../core/logs/log-lines.ts';
import { findCrash } from '../../environments/crash-excerpt.ts';
import { imageFolder } from '../../environments/simulation/server/container/store-images.ts';
import { describeServer } from '../../protocol/server-addresses.ts';
import { hasRelativePath, scriptName } from '../../environments/simulation/server/server-command.ts';
import { launchNode, membersOf } from '../../protocol/store-accessors.ts';
import type {
  CaseFacts,
  DiskBugFacts,
  NetworkBugFacts,
  NodeStart,
  TimedCall,
  Trigger,
} from '../../report/bug-facts.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { listDefiningFiles } from '../../run/setup/describe-setup.ts';
import { learnSecrets } from '../../run/setup/learn-secrets.ts';
import { type Test, survivalOf, systemOptionsOf } from '../../run/plan/plan.ts';
import { marksOf } from '../../run/history/marks.ts';
import { createLogReader } from '../../run/history/node-logs.ts';

const maxCrashLines = 16;

/**
 * Collects the facts for the bug report of a run with a disk fault. `all` holds the disk calls of every node. Returns
 * null if the fault never took effect.
 */
export async function collectDiskFacts(
  test: Test,
  run: FinishedRun,
  problem: CallProblem,
  all: readonly TimedCall[],
): Promise<DiskBugFacts | null> {
  const { report } = run;
  const affected = all.filter(({ injected }) => injected !== undefined);
  const crashed = report.faults.flatMap(({ effects = [] }) => effects).filter(({ kind }) => kind === 'crashed');
  const ended = [...(report.refusedToStart ?? []), ...crashed.map(({ node }) => node)];
  const hit = affected.find(({ node }) => ended.includes(node)) ?? affected[0];
  if (hit === undefined) return null;
  const calls = all.filter(({ node }) => node === hit.node);
  const facts = await collectCaseFacts(test, run, hit);
  return { ...facts, problem, hit, calls, trigger: findTrigger(hit, calls, facts.operations, run) };
}

/**
 * Collects the facts for the bug report of a run in which a fault hit a message, or a client's call was sent again.
 * Returns null if neither happened.
 */
export async function collectNetworkFacts(test: Test, run: FinishedRun): Promise<NetworkBugFacts | null> {
  const { requestTrace: request, faults } = run.report;
  if (request?.[0] === undefined) return null;
  const effects = faults.flatMap((fault) => fault.effects ?? []);
  const fault = request.findLast((step) => step.kind === 'message' && step.effect !== undefined);
  const repeat = request.find((step) => step.kind === 'repeat' && step.isKey === true);
  // The report quotes the log of the service that sent the request, because that service has to handle the fault.
  const caller = fault?.kind === 'message' ? (fault.sites[0]?.reply === undefined ? fault.from : fault.to) : undefined;
  const nodes = [
    effects.find(({ kind }) => kind === 'crashed')?.node,
    caller,
    effects.at(-1)?.node,
    repeat?.kind === 'repeat' ? repeat.node : undefined,
  ];
  const node = nodes.find((one) => test.plan.nodes.includes(one as NodeId)) ?? '';
  const facts = await collectCaseFacts(test, run, { node, at: (fault ?? request[0]).at });
  return { ...facts, request };
}

async function collectCaseFacts(
  test: Test,
  { report, history, folder }: FinishedRun,
  hit: CaseFacts['hit'],
): Promise<CaseFacts> {
  learnSecrets(test);
  const operations = pairOperations(history).map((one) => ({ ...one, ...findError(history, one) }));
  const logs: string[][] = [[]];
  const logged = report.refusedToStart?.[0] ?? hit.node;
  await createLogReader(
    folder?.path ?? null,
    [logged],
    report.startedAt,
  )((line) => {
    // Skip the lines from before the fault. Allow 1,000 ns of slack, because log times are rounded to microseconds.
    if (line.at < hit.at - 1000 || line.text === teardownText) return;
    if (line.role?.role === 'down') logs.push([]);
    else if (!isLifecycleLine(line.text)) logs.at(-1)?.push(line.text);
  });
  const shell = realpathSync('/bin/sh');
  const { binaries = [] } = report.versions;
  const programs = [
    ...(test.system.kind === 'program' ? [test.system.command.path] : []),
    ...binaries.map(({ path }) => path),
  ];
  const scripts = programs.filter((path) => scriptName.test(path)).map((path) => basename(path));
  return {
    report,
    isProgram: test.system.kind === 'program',
    isPrepared: test.plan.prepared === true,
    claims: report.models.filter(({ claimed }) => claimed).map(({ model }) => model),
    survivesPowerLoss: survivalOf(test) === 'power',
    hit,
    starts: test.plan.nodes.map((node) => describeStart(test, node)),
    binaries: binaries.filter(({ path }) => path !== shell && !scriptName.test(path) && !/\.ya?ml$/.test(path)),
    operations,
    logs: logs.map((lines) => ({ lines, ending: findCrash(lines.join('\n'), maxCrashLines).lines })),
    definingFiles: [...new Set([...listDefiningFiles(test), ...scripts])],
  };
}

function findError(history: readonly HistoryEvent[], { id, process, type }: Operation): { error?: string } {
  const error = type === 'ok' ? undefined : history.find((one) => one.index > id && one.process === process)?.error;
  return error === undefined ? {} : { error: error.text };
}

function findTrigger(
  hit: TimedCall,
  calls: readonly TimedCall[],
  operations: readonly Operation[],
  { report: { faults }, history }: Pick<FinishedRun, 'report' | 'history'>,
): Trigger {
  const restart = marksOf(history).findLast(
    ({ at, mark }) => at <= hit.at && mark.mark === 'end' && mark.kind === 'kill',
  );
  const startedAt = restart?.at ?? 0;
  const since = operations.filter(({ invokedAt }) => invokedAt >= startedAt && invokedAt <= hit.at);
  const served = since.find(({ type, completedAt }) => type === 'ok' && completedAt <= hit.at);
  const isAtSite = ({ site }: TimedCall): boolean => identifySite(site) === identifySite(hit.site);
  if (served === undefined && (restart !== undefined || since.length === 0)) return { kind: 'start', at: startedAt };
  // The bug report names what triggered the failing disk call. Assume the latest admin function, such as a compaction:
  // its work may continue after it returns. But assume a client operation if the node already made the same disk call
  // while it served clients, before any admin function ran.
  const admin = faults.filter(({ kind, begunAt }) => kind === 'admin' && begunAt >= startedAt && begunAt <= hit.at);
  const first = admin[0];
  const last = admin.at(-1);
  const isRoutine = calls.some(
    (one) => one.at > (served?.invokedAt ?? 0) && one.at < (first?.begunAt ?? 0) && isAtSite(one),
  );
  if (last !== undefined && !isRoutine) return { kind: 'admin', name: last.variant, at: last.begunAt };
  return { kind: 'client', at: since.findLast(({ completedAt }) => completedAt >= hit.at)?.invokedAt ?? hit.at };
}

/** Builds the node's command again, with a folder and loopback addresses that work on any machine. */
function describeStart({ system, plan }: Test, node: NodeId): NodeStart {
  const folder = `/tmp/data/${node}`;
  const options = systemOptionsOf(plan);
  const { nodes } = plan;
  if (system.kind === 'program')
    return {
      node,
      folder,
      command: [system.command.path, ...system.command.args, ...(system.optionArgs?.(options) ?? [])],
    };
  if (system.kind !== 'store') return { node, folder, command: [] };
  const service = membersOf(system).find((one) => one.node === node)?.service;
  if (service !== undefined) return { node, folder: '', command: [], service };
  const addressOf = (one: NodeId): string => `127.0.0.${nodes.indexOf(one) + 1}`;
  const clientOf = (one: NodeId): string => describeServer(system, one, addressOf(one)).client;
  const peerOf = (one: NodeId): string => describeServer(system, one, addressOf(one)).peer;
  const context = { self: node, nodes, joins: false, options, life: 1, addressOf, clientOf, peerOf };
  const { files = {}, ...launch } = launchNode(system, { ...context, directory: folder });
  const fileNames = Object.keys(files);
  if ((launch.image ?? launch.build) === undefined)
    return { ...launch, node, folder, fileNames, isRelative: hasRelativePath(launch) };
  const { files: _, ...inImage } = launchNode(system, { ...context, directory: imageFolder });
  return { ...inImage, node, folder: '', fileNames, image: launch.image ?? launch.build ?? '' };
}
