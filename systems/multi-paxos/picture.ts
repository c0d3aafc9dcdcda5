/** The report's picture of the nodes' slots. */
import type { Picture } from '../../src/core/pictures/picture.ts';
import type { StateView } from '../../src/protocol/state-view.ts';
import { type LogState, drawLogs, labelCommand, lastIndexes } from '../shared/log-picture.ts';
import type { Value } from './messages.ts';
import type { PaxosNode } from './node.ts';

/** A slot shows the applied value if there is one, and otherwise the accepted value. */
export function captureLog({ role, storage: { accepted, snapshot, promised }, applied, log }: PaxosNode): LogState {
  let last = applied;
  for (const slot of accepted.keys()) last = Math.max(last, slot);
  const entries = lastIndexes(snapshot.slot, last).flatMap((index) => {
    const proposal = accepted.get(index);
    const value = index <= applied ? log[index - snapshot.slot - 1] : proposal?.value;
    if (value === undefined) return [];
    return {
      index,
      term: proposal !== undefined && proposal.value?.id === value?.id ? proposal.ballot : null,
      label: labelValue(value),
    };
  });
  return {
    role: role.kind,
    term: role.kind === 'follower' ? promised : role.ballot,
    committed: applied,
    last,
    entries,
  };
}

function labelValue(value: Value): string {
  if (value === null) return 'no-op';
  return value.command.kind === 'read' ? 'read' : labelCommand(value.command);
}

export const drawState = (view: StateView<LogState>): Picture =>
  drawLogs(view, { index: 'slot', term: 'ballot', committed: 'chosen' });
