import { type BugTarget, type Entry, formatCommands, findEntry } from '../explore/scoreboard.ts';
import { type Effort, describeProblem, computeScore, scoreTable } from '../explore/track-record.ts';

export interface Board {
  readonly targets: readonly Pick<BugTarget, 'system' | 'bug' | 'repeat'>[];
  readonly entries: readonly Entry[];
  readonly wanted: Pick<Effort, 'campaigns' | 'twinRuns'>;
}

/** Formats the table, followed by any problems and the commands that repeat each false positive. */
export function formatScoreboard({ targets, entries, wanted }: Board): string {
  const standings = targets.map((target) => ({
    contender: target,
    standing: computeScore(findEntry(entries, target)),
  }));
  const problems = standings.flatMap(({ contender: target, standing }) => {
    const problem = describeProblem(standing, wanted);
    return problem === null ? [] : [problem + formatCommands(standing.accused, target.repeat.correct)];
  });
  const verdict = 'Every bug was found in every campaign, with no false positives.';
  const table = scoreTable(standings.map(({ standing }) => standing));
  return ['', ...table, '', problems.length === 0 ? verdict : problems.join('\n')].join('\n');
}

/** Formats the scoreboard as JSON, with a command for every detection and every false positive. */
export function formatScoreboardJson({ targets, entries, wanted }: Board): string {
  const standings = targets.map((target) => {
    const entry = findEntry(entries, target);
    const { repeat } = target;
    const finds = entry.campaigns.flatMap(({ found }) =>
      found === null ? [] : [{ ...found, command: repeat.buggy(found.seed) }],
    );
    const standing = computeScore(entry);
    const accusations = standing.accused.map((seed) => ({ seed, command: repeat.correct(seed) }));
    return { ...standing, finds, accusations, complaint: describeProblem(standing, wanted) };
  });
  const complaints = standings.flatMap(({ complaint }) => complaint ?? []);
  return JSON.stringify({ schema: 2, standings, complaints }, null, 2);
}
