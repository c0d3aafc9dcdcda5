/** How the story of a run depends on the kind of system. */
import type { ByKind } from '../../../protocol/system-capabilities.ts';
import type { System } from '../../../protocol/system.ts';
import { componentPrefix } from './line-prose.ts';
import { limitQuotations, scoreServerLine } from './server-lines.ts';
import { type StoryEvent, lineScores } from './story-event.ts';

const protocol = {
  /** Whether log lines are searched for clues and rephrased. A server's lines are too varied, so they are quoted. */
  parsesLogs: true,
  quotesLogsOfPass: true,
  maxLinesPerStep: 2,
  /** Returns the part of a log line's score that depends on its form. */
  scoreLine: (text: string, line: { readonly isRelated: boolean; readonly isRestart: boolean }): number =>
    (line.isRestart ? lineScores.restart : 0) -
    (!line.isRelated && componentPrefix.test(text) ? lineScores.otherKey : 0),
  limitSteps: (events: readonly StoryEvent[]): readonly StoryEvent[] => events,
  /** Whether roles are polled, so that only the time of the report is known, not that of the change. */
  pollsRoles: false,
  /** Whether messages are TCP segments. Threads hide which input caused a segment, so only its data tells its purpose. */
  hasSegments: false,
  /** What a disk with each problem was set to do. */
  diskProblems: { torn: 'tear the next write', 'sync-error': 'fail the next write' },
};

export type StoryStyle = Readonly<typeof protocol>;

const styles: ByKind<StoryStyle> = {
  protocol,
  program: { ...protocol, quotesLogsOfPass: false },
  service: {
    parsesLogs: false,
    quotesLogsOfPass: false,
    maxLinesPerStep: 1,
    scoreLine: scoreServerLine,
    limitSteps: limitQuotations,
    pollsRoles: true,
    hasSegments: true,
    diskProblems: { torn: 'lose power during the next write', 'sync-error': 'fail the next sync' },
  },
};

export const styleOf = ({ kind }: Pick<System, 'kind'>): StoryStyle => styles[kind];
