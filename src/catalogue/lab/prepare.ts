/** Handles `--lab`: selects the part of the solution to test, and builds it. */
import { UsageError } from '../../core/errors.ts';
import { namesNemesis } from '../../core/options/nemesis-list.ts';
import { unknownName } from '../../core/suggest.ts';
import { labName } from '../../protocol/maelstrom/lab-system.ts';
import type { Source } from '../../run/plan/plan.ts';
import type { LoadOptions } from '../selection.ts';
import { buildSolution } from './build.ts';
import { type Solution, readSolution } from './solution.ts';
import { currentNemesisName } from '../../core/options/aliases.ts';

export interface PreparedLab {
  readonly source: Source;
  readonly workload: string;
  /** Sentences that say which parts are tested. */
  readonly notes: readonly string[];
}

export async function prepareLab(given: LoadOptions): Promise<PreparedLab> {
  const name: string | undefined = given.lab;
  if (name !== labName && name !== '6.824')
    throw new UsageError(`Unknown course "${name}". Write --lab ${labName} path/to/src.`);
  const { system, config, bug, compose, bin, binArg } = given;
  const others = Object.entries({ system, config, bug, compose, bin, 'bin-arg': binArg });
  const [conflict] = others.find(([, value]) => value !== undefined) ?? [];
  if (conflict !== undefined) throw new UsageError(`--lab selects the program to test. Remove --${conflict}.`);
  const solution = readSolution(given.solution ?? '.');
  const { service } = solution.layout;
  const workload = given.workload ?? 'raft';
  if (!['raft', 'kvraft', service].includes(workload))
    throw unknownName('workload of --lab', workload, ['raft', 'kvraft']);
  const isService = workload !== 'raft';
  const nemeses = given.nemesis?.map((one) => currentNemesisName(one));
  requireWritten(solution, isService, namesNemesis(nemeses, { name: 'kill' }));
  return {
    source: { flag: 'lab', path: solution.folder, executable: await buildSolution(solution, isService), defaults: [] },
    workload: isService ? service : workload,
    notes: describeParts(solution, isService),
  };
}

function requireWritten(solution: Solution, isService: boolean, hasKills: boolean): void {
  if (!solution.hasStart)
    throw new UsageError("Raft's Start does not use its command yet. harness needs log replication to test anything.");
  if (isService && !solution.hasService)
    throw new UsageError(
      `The clerk or the server in ${solution.layout.service} is not written yet. To test Raft alone, use --workload raft.`,
    );
  if (!solution.hasPersistence && hasKills)
    throw new UsageError('Raft does not save and restore its state yet, so it cannot survive the nemesis kill.');
}

function describeParts(solution: Solution, isService: boolean): readonly string[] {
  const { layout, hasService, hasPersistence, hasRaftSnapshots, hasServiceSnapshots } = solution;
  const hasSnapshots = isService ? hasServiceSnapshots : hasRaftSnapshots;
  const other = hasService ? ' To test the key-value service, add --workload kvraft.' : '';
  return [
    isService ? `Built ${layout.service} with its clerk, on ${layout.raft}.` : `Built ${layout.raft} alone.${other}`,
    ...(hasPersistence ? [] : ['Raft does not save and restore its state yet, so no node is killed.']),
    ...(hasSnapshots
      ? []
      : [`Found no ${isService ? 'code for snapshots' : 'Raft.Snapshot with a body'}, so no snapshots are taken.`]),
  ];
}
