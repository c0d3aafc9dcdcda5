/** The report's picture of the nodes' logs. */
import type { Picture } from '../../src/core/pictures/picture.ts';
import type { StateView } from '../../src/protocol/state-view.ts';
import { type LogState, drawLogs, labelCommand, lastIndexes } from '../shared/log-picture.ts';
import type { RaftNode } from './node.ts';

export function captureLog({ role, term, commitIndex, log }: RaftNode): LogState {
  const entries = lastIndexes(log.base, log.lastIndex).map((index) => {
    const { command, term: own } = log.at(index);
    const isOfClient = command.kind === 'operation' || command.kind === 'open-session';
    return {
      index,
      term: own,
      label: isOfClient ? labelCommand(command) : command.kind === 'members' ? 'config' : command.kind,
    };
  });
  return { role: role.kind, term, committed: commitIndex, last: log.lastIndex, entries };
}

export const drawState = (view: StateView<LogState>): Picture =>
  drawLogs(view, { index: 'index', term: 'term', committed: 'committed' });
