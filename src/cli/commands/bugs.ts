/**
 * `harness bugs`: checks that every campaign finds its planted bug, and that the control runs have no false positives.
 */
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { stores } from '../../../systems/stores/index.ts';
import { simulated } from '../../campaigns/environments.ts';
import { programName } from '../../campaigns/installation.ts';
import {
  type FoundScoreboard,
  type ScoreboardSettings,
  resume,
  readScoreboard,
  writeScoreboard,
} from '../../campaigns/measure/scoreboard-file.ts';
import {
  type Entry,
  type BugTarget,
  findEntry,
  runScoreboard,
  seedsPerCampaign,
  formatCommands,
} from '../../campaigns/measure/scoreboard.ts';
import {
  type Score,
  type Effort,
  recordPage,
  recordSection,
  scoreboardExitCode,
  isRepresentative,
  defaultEffort,
  shortCode,
  computeScore,
  describeProblem,
  scoreTable,
} from '../../campaigns/measure/track-record.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { SeedPool } from '../../campaigns/seeds/seed-pool.ts';
import { requireFile, requireFolder } from '../../campaigns/writable.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { simulationOnly } from '../../frontend/options/shared-flags.ts';
import { asSeconds } from '../../frontend/options/values.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { readCount, readNumber, readString } from '../flag-values.ts';
import { hashBuiltCode } from '../../campaigns/code-hash.ts';
import { type PlantedBugRequest, type BugFilter, createTarget, plantedBugs } from './planted-bugs.ts';
import { currentSystemName } from '../../core/options/aliases.ts';

/**
 * The path of the project's track record. The page is updated only if it already exists and the scoreboard ran with at
 * least the default effort.
 */
const trackRecordPath = 'systems/track-record.md';

function parseFilter(flags: FlagValues): BugFilter {
  // Only built-in systems have planted bugs, so the configuration is not loaded.
  const system = readString(flags, 'system');
  if (system !== undefined && Object.hasOwn(stores, system))
    throw new UsageError(
      `${system} is a store, which has no planted bugs. Search for real ones with: ${programName()} explore --system ${system}`,
    );
  return {
    system: system && currentSystemName(system),
    bug: readString(flags, 'bug'),
    nemesis: readString(flags, 'nemesis'),
  };
}

export async function bugsCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  simulationOnly.read(flags['env'] ?? 'sim', 'env');
  const wanted = parseFilter(flags);
  const planted = plantedBugs(wanted);
  const campaigns = readCount(flags, 'campaigns', defaultEffort.campaigns);
  const effort = {
    campaignSeconds: readCount(flags, 'campaign-seconds', defaultEffort.campaignSeconds, asSeconds),
    twinRuns: readCount(flags, 'control-runs', defaultEffort.twinRuns),
  };
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const output = readString(flags, 'output');
  requireFolder(store, '--store');
  if (output !== undefined) requireFile(output, '--output');
  const path = join(store, 'bugs', 'scoreboard.json');
  const code = hashBuiltCode();
  const fresh = flags['fresh'] === true;
  const { settings, entries, note } = resume(loadScoreboard(path, code, fresh), {
    code,
    seed: parseSeed(flags, campaigns),
    newSeed: () => randomInt(2 ** 32),
    ...effort,
    nemesis: wanted.nemesis ?? null,
    fresh,
    targets: planted,
    path,
  });
  if (note !== null) terminal.note(note);
  const { seed, campaignSeconds, twinRuns } = settings;
  terminal.note(
    `${pluralize(planted.length, 'planted bug')}, ${pluralize(campaigns, 'campaign')} each, first seed ${seed}, code ${shortCode(code)}.`,
  );
  const reason = 'planted bugs are searched for in simulation';
  await using pool = new SeedPool(reason, availableParallelism());
  const chosen = simulated();
  const targets = planted.map((one) => createTarget(one, chosen, pool));
  const save = (now: readonly Entry[]): void => {
    try {
      writeScoreboard(path, { schema: 2, settings, entries: now });
    } catch (error) {
      // Only warn, because a full disk must not abort hours of work. The table is still printed at the end.
      const { message } = machineError(error, inResultsFolder(store)) ?? { message: messageOf(error) };
      terminal.note(`The scoreboard could not be saved: ${message}`);
    }
  };
  const all = await interruptible(terminal, (signal) =>
    runScoreboard({
      targets,
      campaigns,
      seed,
      campaignSeconds,
      twinRuns,
      entries,
      save,
      note: terminal.note,
      clock: () => performance.now() / 1000,
      after: (seconds) => AbortSignal.timeout(seconds * 1000),
      signal,
    }),
  );
  const board = { targets, entries: all, wanted: { campaigns, twinRuns } };
  terminal.print(flags['json'] === true ? formatScoreboardJson(board) : formatScoreboard(board));
  publish({ planted, wanted, campaigns, entries: all, settings, output }, terminal);
  return scoreboardExitCode(
    planted.map((one) => computeScore(findEntry(all, one))),
    board.wanted,
  );
}

/**
 * Reads the stored scoreboard. With `fresh`, an unreadable scoreboard is ignored, because it would be replaced anyway.
 */
function loadScoreboard(path: string, code: string, fresh: boolean): FoundScoreboard {
  try {
    return readScoreboard(path, code);
  } catch (error) {
    if (fresh && error instanceof UsageError) return { kind: 'none' };
    throw error;
  }
}

/** Reads `--seed`. Throws a UsageError unless the seeds of all campaigns are safe integers. */
function parseSeed(flags: FlagValues, campaigns: number): number | undefined {
  const seed = readNumber(flags, 'seed');
  const max = Number.MAX_SAFE_INTEGER - campaigns * seedsPerCampaign;
  if (seed === undefined || (Number.isInteger(seed) && seed >= 0 && seed <= max)) return seed;
  throw new UsageError(`--seed must be a whole number from 0 to ${max}; got ${readString(flags, 'seed')}.`);
}

interface Publication {
  readonly planted: readonly PlantedBugRequest[];
  readonly wanted: BugFilter;
  readonly campaigns: number;
  readonly entries: readonly Entry[];
  readonly settings: ScoreboardSettings;
  readonly output: string | undefined;
}

/**
 * Writes the results to `--output`. Without that flag, updates the track record of each system whose bugs were all
 * measured.
 */
function publish({ planted, wanted, campaigns, entries, settings, output }: Publication, { note }: Terminal): void {
  const machine = `Node ${process.versions.node}, ${availableParallelism()} processors`;
  const systems = [...new Set(plantedBugs().map(({ system }) => system))];
  const known = (bugs: readonly PlantedBugRequest[]) =>
    bugs
      .map((bug) => findEntry(entries, bug))
      .flatMap((entry) => (entry.campaigns.length === 0 ? [] : [computeScore(entry)]));
  const section = (system: string, scores: readonly Score[], command: string) =>
    recordSection(system, scores, { ...settings, command, machine });
  const requested = systems.filter((name) => planted.some(({ system }) => system === name));
  if (output !== undefined) {
    const command = reproduceCommand(wanted, campaigns, settings);
    const sections = requested.map((name) =>
      section(name, known(planted.filter(({ system }) => system === name)), command),
    );
    writeAtomically(output, recordPage('', sections, systems));
    return note(`Wrote ${output}`);
  }
  if (!existsSync(trackRecordPath)) return;
  const complete = requested.flatMap((system) => {
    const every = plantedBugs({ system });
    const scores = known(every);
    if (!isRepresentative(scores, every.length, settings)) return [];
    const minCampaigns = Math.min(...scores.map((score) => score.campaigns));
    return [section(system, scores, reproduceCommand({ system }, minCampaigns, settings))];
  });
  const rest = requested.filter((name) => complete.every(({ system }) => system !== name));
  if (complete.length > 0) {
    writeAtomically(trackRecordPath, recordPage(readFileSync(trackRecordPath, 'utf8'), complete, systems));
    note(`Wrote ${trackRecordPath}, ${complete.map(({ system }) => system).join(', ')}`);
  }
  const { campaigns: minCampaigns, twinRuns, campaignSeconds } = defaultEffort;
  if (rest.length > 0)
    note(
      `${trackRecordPath} was not updated for ${rest.join(', ')}. An update needs all bugs of the system, ${minCampaigns} campaigns of ` +
        `${campaignSeconds} s each, and ${twinRuns} control runs per bug. Use --output FILE to write these results.`,
    );
}

/** Returns the command that reproduces the table with the same seeds. */
function reproduceCommand({ system, bug }: BugFilter, campaigns: number, settings: ScoreboardSettings): string {
  const { seed, campaignSeconds, twinRuns, nemesis } = settings;
  const filters = [
    ...(system === undefined ? [] : ['--system', system]),
    ...(bug === undefined ? [] : ['--bug', bug]),
    ...(nemesis === null ? [] : ['--nemesis', nemesis]),
  ];
  const numbers = `--seed ${seed} --campaigns ${campaigns} --campaign-seconds ${campaignSeconds} --control-runs ${twinRuns}`;
  return [programName(), 'bugs', ...filters, numbers, '--fresh'].join(' ');
}

interface Board {
  readonly targets: readonly Pick<BugTarget, 'system' | 'bug' | 'repeat'>[];
  readonly entries: readonly Entry[];
  readonly wanted: Pick<Effort, 'campaigns' | 'twinRuns'>;
}

/** Formats the table, followed by any problems and the commands that repeat each false positive. */
function formatScoreboard({ targets, entries, wanted }: Board): string {
  const problems = targets.flatMap((target) => {
    const score = computeScore(findEntry(entries, target));
    const problem = describeProblem(score, wanted);
    return problem === null ? [] : [problem + formatCommands(score.accused, target.repeat.correct)];
  });
  const verdict = 'Every bug was found in every campaign, with no false positives.';
  const table = scoreTable(targets.map((target) => computeScore(findEntry(entries, target))));
  return ['', ...table, '', problems.length === 0 ? verdict : problems.join('\n')].join('\n');
}

/** Formats the scoreboard as JSON, with a command for every detection and every false positive. */
function formatScoreboardJson({ targets, entries, wanted }: Board): string {
  const standings = targets.map((target) => {
    const entry = findEntry(entries, target);
    const { repeat } = target;
    const finds = entry.campaigns.flatMap(({ found }) =>
      found === null ? [] : [{ ...found, command: repeat.buggy(found.seed) }],
    );
    const score = computeScore(entry);
    const accusations = score.accused.map((seed) => ({ seed, command: repeat.correct(seed) }));
    return { ...score, finds, accusations, complaint: describeProblem(score, wanted) };
  });
  const complaints = standings.flatMap(({ complaint }) => complaint ?? []);
  return JSON.stringify({ schema: 2, standings, complaints }, null, 2);
}
