/** The registry of systems. Its keys are the values of `--system`. To add a system, add its folder and list it here. */
import { withObjects } from '../src/protocol/objects.ts';
import { craq } from './craq/system.ts';
import { quorum } from './quorum/system.ts';
import { raft } from './raft/system.ts';
import { twoPhaseCommit } from './two-phase-commit/system.ts';

export const systems: {
  readonly craq: typeof craq;
  readonly quorum: typeof quorum;
  readonly raft: typeof raft;
  readonly 'two-phase-commit': typeof twoPhaseCommit;
} = {
  craq: withObjects(craq),
  quorum,
  raft: withObjects(raft),
  'two-phase-commit': withObjects(twoPhaseCommit),
};
