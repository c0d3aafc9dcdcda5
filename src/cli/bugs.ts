/** `harness bugs`: checks that every campaign finds its planted bug, and that no correct twin is accused. */
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { UsageError, messageOf } from '../core/errors.ts';
import { inStore, machineError } from '../core/machine-error.ts';
import { recordPage, recordSection } from '../explore/record-page.ts';
import { resume } from '../explore/resume.ts';
import { type Entry, entryOf, runScoreboard, seedsApart } from '../explore/scoreboard.ts';
import {
  type FoundScoreboard,
  type ScoreboardSettings,
  readScoreboard,
  writeScoreboard,
} from '../explore/scoreboard-file.ts';
import {
  type Standing,
  exitCodeOf,
  isRepresentative,
  ordinaryStrength,
  shortCode,
  standingOf,
} from '../explore/track-record.ts';
import { writeWhole } from '../harness/results/whole-file.ts';
import { scoreboardJson, scoreboardText } from './bugs-text.ts';
import { builtCode } from './code-hash.ts';
import { simulated } from './environments.ts';
import { type Texts, countOf, defaultStore, numberOf, secondsOf, textOf } from './flags.ts';
import { refuseOwnStore } from './own-store.ts';
import { type Planted, type Wanted, contenderOf, plantedBugs } from './planted.ts';
import { programName } from './program.ts';
import { SeedPool } from './seed-pool.ts';
import { SeedWorker } from './seed-worker.ts';
import { type Terminal, interruptible } from './terminal.ts';
import { requireFile, requireFolder } from './writable.ts';

/** The track record of the project. Updated only if it exists, and only by a scoreboard of at least ordinary strength. */
const page = join('docs', 'track-record.md');

export async function bugsCommand(flags: Texts, terminal: Terminal): Promise<number> {
  await refuseOwnStore(flags);
  const wanted: Wanted = {
    system: textOf(flags, 'system'),
    bug: textOf(flags, 'bug'),
    nemesis: textOf(flags, 'nemesis'),
  };
  const planted = plantedBugs(wanted);
  const campaigns = countOf(flags, 'campaigns', ordinaryStrength.campaigns);
  const strength = {
    campaignSeconds: countOf(flags, 'campaign-seconds', ordinaryStrength.campaignSeconds, secondsOf),
    twinRuns: countOf(flags, 'control-runs', ordinaryStrength.twinRuns),
  };
  const [store, output] = [textOf(flags, 'store') ?? defaultStore, textOf(flags, 'output')];
  requireFolder(store, '--store');
  if (output !== undefined) requireFile(output, '--output');
  const path = join(store, 'bugs', 'scoreboard.json');
  const code = builtCode();
  const fresh = flags['fresh'] === true;
  const { settings, entries, note } = resume(boardAt(path, code, fresh), {
    code,
    seed: seedOf(flags, campaigns),
    newSeed: () => randomInt(2 ** 32),
    ...strength,
    nemesis: wanted.nemesis ?? null,
    fresh,
    contenders: planted,
    path,
  });
  if (note !== null) terminal.note(note);
  const { seed, campaignSeconds, twinRuns } = settings;
  terminal.note(
    `${planted.length} planted bugs, ${campaigns} campaigns each, first seed ${seed}, code ${shortCode(code)}.`,
  );
  const reason = 'planted bugs are searched for in simulation';
  await using ordinary = new SeedPool(reason, availableParallelism());
  await using blind = new SeedPool(reason, availableParallelism(), () => new SeedWorker({ reason, assertions: false }));
  const chosen = simulated();
  const contenders = planted.map((one) => contenderOf(one, chosen, { ordinary, blind }));
  const save = (now: readonly Entry[]): void => {
    try {
      writeScoreboard(path, { schema: 2, settings, entries: now });
    } catch (error) {
      // Hours of work must not be lost because the disk is full. The table is still printed at the end.
      const { message } = machineError(error, inStore(store)) ?? { message: messageOf(error) };
      terminal.note(`The scoreboard could not be saved: ${message}`);
    }
  };
  const all = await interruptible(terminal.note, (signal) =>
    runScoreboard({
      contenders,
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
  const board = { contenders, entries: all, wanted: { campaigns, twinRuns } };
  terminal.print(flags['json'] === true ? scoreboardJson(board) : scoreboardText(board));
  publish({ planted, wanted, campaigns, entries: all, settings, output }, terminal);
  return exitCodeOf(
    planted.map((one) => standingOf(entryOf(all, one))),
    board.wanted,
  );
}

/** With `fresh`, a scoreboard that cannot be read is ignored: it would be replaced anyway. */
function boardAt(path: string, code: string, fresh: boolean): FoundScoreboard {
  try {
    return readScoreboard(path, code);
  } catch (error) {
    if (fresh && error instanceof UsageError) return { kind: 'none' };
    throw error;
  }
}

/** The seeds of all campaigns must be exact numbers. Throws a UsageError. */
function seedOf(flags: Texts, campaigns: number): number | undefined {
  const seed = numberOf(flags, 'seed');
  const most = Number.MAX_SAFE_INTEGER - campaigns * seedsApart;
  if (seed === undefined || (Number.isInteger(seed) && seed >= 0 && seed <= most)) return seed;
  throw new UsageError(`--seed must be a whole number from 0 to ${most}; got ${textOf(flags, 'seed')}.`);
}

interface Publication {
  readonly planted: readonly Planted[];
  readonly wanted: Wanted;
  readonly campaigns: number;
  readonly entries: readonly Entry[];
  readonly settings: ScoreboardSettings;
  readonly output: string | undefined;
}

/** Writes what was asked for to --output; else updates the systems on the project's page that were tried completely. */
function publish({ planted, wanted, campaigns, entries, settings, output }: Publication, { note }: Terminal): void {
  const machine = `Node ${process.versions.node}, ${availableParallelism()} processors`;
  const systems = [...new Set(plantedBugs().map(({ system }) => system))];
  const known = (bugs: readonly Planted[]) =>
    bugs
      .map((bug) => entryOf(entries, bug))
      .flatMap((entry) => (entry.campaigns.length === 0 ? [] : [standingOf(entry)]));
  const sectionOf = (system: string, standings: readonly Standing[], command: string) =>
    recordSection(system, standings, { ...settings, command, machine });
  const requested = systems.filter((name) => planted.some(({ system }) => system === name));
  if (output !== undefined) {
    const command = commandOf(wanted, campaigns, settings);
    const sections = requested.map((name) =>
      sectionOf(name, known(planted.filter(({ system }) => system === name)), command),
    );
    writeWhole(output, recordPage('', sections, systems));
    return note(`Wrote ${output}`);
  }
  if (!existsSync(page)) return;
  const complete = requested.flatMap((system) => {
    const every = plantedBugs({ system });
    const standings = known(every);
    if (!isRepresentative(standings, every.length, settings)) return [];
    const least = Math.min(...standings.map((standing) => standing.campaigns));
    return [sectionOf(system, standings, commandOf({ system }, least, settings))];
  });
  const rest = requested.filter((name) => complete.every(({ system }) => system !== name));
  if (complete.length > 0) {
    writeWhole(page, recordPage(readFileSync(page, 'utf8'), complete, systems));
    note(`Wrote ${page}, ${complete.map(({ system }) => system).join(', ')}`);
  }
  const { campaigns: least, twinRuns, campaignSeconds } = ordinaryStrength;
  if (rest.length > 0)
    note(
      `${page} was not updated for ${rest.join(', ')}: that takes all bugs of the system, ${least} campaigns of ` +
        `${campaignSeconds} s each, and ${twinRuns} runs of each twin. Use --output FILE to write these results.`,
    );
}

/** The command that makes the same table, with the same seeds. */
function commandOf({ system, bug }: Wanted, campaigns: number, settings: ScoreboardSettings): string {
  const { seed, campaignSeconds, twinRuns, nemesis } = settings;
  const words = [
    ...(system === undefined ? [] : ['--system', system]),
    ...(bug === undefined ? [] : ['--bug', bug]),
    ...(nemesis === null ? [] : ['--nemesis', nemesis]),
  ];
  const numbers = `--seed ${seed} --campaigns ${campaigns} --campaign-seconds ${campaignSeconds} --control-runs ${twinRuns}`;
  return [programName(), 'bugs', ...words, numbers, '--fresh'].join(' ');
}
