/**
 * A correct replica of Practical Byzantine Fault Tolerance (Castro & Liskov 1999). This file dispatches its inputs to the
 * parts of the protocol: requests.ts, ordering.ts, checkpoints.ts, view-change.ts and retransmission.ts.
 *
 * A batch costs O(n²) messages. Any message may come from a Byzantine replica, so invalid ones are dropped and no
 * assertion depends on them. Messages are assumed to have the fields of their type.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, Input, Machine, NodeContext } from '../../src/protocol/protocol.ts';
import { onCheckpoint, onFetch, onStable, onState } from './checkpoints.ts';
import type { PbftMessage, PbftRecord, PbftTypes } from './messages.ts';
import { execute, onCommitted, onPrePrepare, onVotes, propose, rescan } from './ordering.ts';
import { Replica } from './replica.ts';
import { onForward, onRequest } from './requests.ts';
import { onStatus, onStatusTimer, sendStatus } from './retransmission.ts';
import { announceViewChange, onNewView, onViewChange, startViewChange, updateViewTimer } from './view-change.ts';

export class CorrectNode implements Machine<PbftTypes> {
  readonly #replica: Replica;
  #statusRound = 0;

  constructor(context: NodeContext, records: Iterable<PbftRecord>, effects: Effects<PbftTypes>) {
    const replica = new Replica(context, records, effects);
    this.#replica = replica;
    if (!replica.isActive) announceViewChange(replica);
    finishStep(replica);
    if (context.life > 1) for (const peer of replica.peers) sendStatus(replica, peer);
    effects.setTimer('status', replica.settings.statusInterval);
  }

  step(_now: Now, input: Input<PbftTypes>, effects: Effects<PbftTypes>): void {
    const replica = this.#replica;
    replica.effects = effects;
    if (input.kind === 'message') onMessage(replica, input.from, input.message);
    else if (input.kind === 'request') onRequest(replica, input.id, input.body);
    else if (input.kind === 'timer') this.#onTimer(input.timer);
    finishStep(replica);
  }

  inspect(): Inspection {
    const { isActive, isPrimary, log, executed, lowWatermark, counters } = this.#replica;
    const role = isPrimary ? 'primary' : isActive ? 'backup' : 'changing-view';
    return {
      role,
      term: log.view,
      leads: isPrimary,
      active: isActive,
      executed,
      stable: lowWatermark,
      counters: { ...counters },
    };
  }

  peek(key: string): Json {
    return this.#replica.service.peek(key);
  }

  #onTimer(timer: PbftTypes['timer']): void {
    const replica = this.#replica;
    if (timer === 'view')
      return startViewChange(
        replica,
        replica.log.view + 1,
        replica.isActive ? 'a request timed out' : 'the view change timed out',
      );
    onStatusTimer(replica, this.#statusRound++);
    replica.effects.setTimer('status', replica.settings.statusInterval);
  }
}

function onMessage(replica: Replica, from: NodeId, message: PbftMessage): void {
  switch (message.type) {
    case 'forward':
      return onForward(replica, from, message.requests);
    case 'pre-prepare':
      return onPrePrepare(replica, from, message);
    case 'prepare':
    case 'commit':
      return onVotes(replica, from, message.type, message.votes);
    case 'committed':
      return onCommitted(replica, from, message.certificates);
    case 'checkpoint':
      return onCheckpoint(replica, from, message);
    case 'stable':
      return onStable(replica, from, message.checkpoint);
    case 'fetch':
      return onFetch(replica, from, message);
    case 'state':
      // After a completed transfer, send a status to request the batches after the checkpoint.
      if (onState(replica, from, message)) sendStatus(replica, from);
      return;
    case 'view-change':
      return onViewChange(replica, from, message);
    case 'new-view':
      return onNewView(replica, from, message);
    case 'status':
      return onStatus(replica, from, message);
  }
}

/** Does any work that this step's input has made possible. */
function finishStep(replica: Replica): void {
  // The loop repeats only if execution has made a later checkpoint stable.
  do {
    if (replica.mustRescan) rescan(replica);
    execute(replica);
  } while (replica.mustRescan);
  propose(replica);
  const { prepare, commit } = replica.unsentVotes;
  if (prepare.length > 0) replica.broadcast({ type: 'prepare', votes: prepare.splice(0) });
  if (commit.length > 0) replica.broadcast({ type: 'commit', votes: commit.splice(0) });
  updateViewTimer(replica);
}
