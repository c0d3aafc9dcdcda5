/**
 * `harness matrix`: runs every combination of systems, option sets, workloads and nemeses, and prints one table at the
 * end.
 */
import { UsageError } from '../core/errors.ts';
import { pullPolicyOf } from '../environments/docker/images/pull-policy.ts';
import { readRecords } from '../harness/results/records.ts';
import { expand } from '../harness/plan/expand.ts';
import { shardName } from '../harness/plan/shard.ts';
import { buildCells } from '../matrix/cells.ts';
import { Progress } from '../matrix/progress.ts';
import { type MatrixRecord, requireSameCells, findInterrupted } from '../matrix/resume.ts';
import { catalogue as own } from './catalogue.ts';
import { type Configured, configured, isFile } from './configuration.ts';
import { chooseEnvironment } from './environments.ts';
import { type Texts, countOf, defaultStore, textOf } from './flags.ts';
import { limitsFrom, requestFrom } from './request.ts';
import { parseAxes, defaultsToFlags } from './matrix-flags.ts';
import { cellTitle, ownCells, resumeCommand, runMatrix } from './matrix-run.ts';
import { commandRows } from './row-reporters.ts';
import { selectWorkFlags, maxSeeds, parseShardFlag } from './work-flags.ts';
import { type Terminal, interruptible } from './terminal.ts';
import { checkDefaults, refuseNodesOf } from './test.ts';
import { requireFolder } from './writable.ts';

export async function matrixCommand(given: Texts, terminal: Terminal): Promise<number> {
  const { earlier, flags, catalogue, reports, source } = await loadSettings(withPluralAxes(given));
  const store = textOf(flags, 'store') ?? defaultStore;
  requireFolder(store, '--store');
  const shard = parseShardFlag(flags);
  const { system: _system, ...shared } = requestFrom({ ...flags, system: '', bug: undefined }, []);
  const pull = pullPolicyOf(textOf(flags, 'pull'));
  const choice = await chooseEnvironment(textOf(flags, 'env'), limitsFrom(flags), shared.cluster);
  const seeds = countOf(flags, 'seeds', choice.name === 'sim' ? 20 : 1, undefined, maxSeeds);
  const jobs = flags['jobs'] === undefined ? null : countOf(flags, 'jobs', 1);
  const cells = buildCells({
    axes: parseAxes(flags, catalogue),
    shared: { ...shared, source },
    catalogue,
    expand: (request) => {
      refuseNodesOf(catalogue.systems[request.system], choice.name);
      return expand(request, choice, catalogue);
    },
  });
  const titles = cells.map(cellTitle);
  if (earlier !== null) requireSameCells(earlier, titles);
  const asked = selectWorkFlags({ ...flags, env: choice.name, seed: String(shared.seed) });
  const whyLeft = () => ({ sentence: 'The matrix was interrupted.', repeat: resumeCommand(store) });
  const progress = new Progress({ asked, cells: titles, own: ownCells(cells, shard), shard, whyLeft }, earlier);
  const rows = commandRows('matrix', flags, terminal);
  const json = flags['json'] === true;
  const command = { catalogue, reports, store, json, terminal };
  terminal.note(`Environment: ${choice.name}, because ${choice.reason}. Seed: ${shared.seed}.`);
  return await interruptible(
    terminal.note,
    (signal) => runMatrix({ cells, titles, progress, rows, seeds, jobs, choice, pull, command, signal }),
    'Interrupted: stopping the current cell.',
  );
}

/** Moves the lists to plural keys, as the record stores them. The singular keys hold the defaults of `harness test`. */
const withPluralAxes = ({ system, workload, nemesis, ...others }: Texts): Texts => ({
  ...others,
  systems: textOf({ system }, 'system'),
  workloads: workload,
  nemeses: nemesis,
});

interface MatrixSettings extends Configured {
  /** The matrix to resume, or null. */
  readonly earlier: MatrixRecord | null;
}

/** Loads the configuration. With `--resume`, it also restores the flags of the interrupted matrix. */
async function loadSettings(given: Texts): Promise<MatrixSettings> {
  const start = await withMatrixDefaults(given);
  if (given['resume'] !== true) return { ...start, earlier: null };
  const store = textOf(start.flags, 'store') ?? defaultStore;
  const earlier = findInterrupted(readRecords(store), selectWorkFlags(given), store);
  const { shard } = earlier;
  const before = { ...earlier.matrix.asked, shard: shard && shardName(shard) };
  if (given['shard'] !== undefined && given['shard'] !== before.shard)
    throw new UsageError(
      `The interrupted matrix ran ${before.shard === undefined ? 'all shards' : `shard ${before.shard}`}. Remove --shard.`,
    );
  return { ...(await withMatrixDefaults({ ...given, ...before, store })), earlier };
}

async function withMatrixDefaults(given: Texts): Promise<Configured> {
  const systems = textOf(given, 'systems');
  // `--system` may name a file that defines a store, as in `harness test`.
  const named = systems !== undefined && isFile(systems) ? { ...given, system: systems, systems: undefined } : given;
  const parts = await configured(named, own);
  checkDefaults(parts.source?.defaults ?? []);
  const typed = Object.fromEntries(Object.entries(named).filter(([, value]) => value !== undefined));
  // The default number of seeds of `harness test` does not apply to a matrix.
  const { system, seeds: _seeds, ...shared } = parts.flags;
  return { ...parts, flags: { ...shared, ...defaultsToFlags(parts.matrix), ...typed, system } };
}
