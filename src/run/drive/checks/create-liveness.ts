/** Decides whether a run has a liveness phase, and plans its first stage. */
import { operationsIn } from 'knossos-ts';
import { seeded } from '../../../core/random.ts';
import { byzantineNodes } from '../../plan/byzantine.ts';
import { progressClaimsOf } from '../../plan/plan.ts';
import type { Ending, LivenessPlan } from '../../plan/script.ts';
import { toMark } from '../event-recorder.ts';
import { judgesLastMajority, pickRequiredFunctions } from '../supervised-liveness.ts';
import { ClaimedLiveness } from './claimed-liveness.ts';
import { GivenLiveness, listGivenClaims } from './given-liveness.ts';
import { type Candidates, pickFaults, pickHealthySet } from './healthy-nodes.ts';
import type { Liveness, LivenessOptions } from './liveness.ts';

/**
 * Returns null if the plan has no liveness phase, or if no claim guarantees progress. `ending` is set if the run follows a
 * script.
 */
export const createLiveness = (options: LivenessOptions, ending: Ending | undefined): Liveness | null =>
  options.test.plan.stallTime === undefined ? createClaimed(options, ending) : createGiven(options, ending);

function createClaimed(options: LivenessOptions, ending: Ending | undefined): Liveness | null {
  if (ending !== undefined) return ending.kind === 'liveness' ? new ClaimedLiveness(options, ending) : null;
  const { test, nodes, mark } = options;
  if (!test.plan.liveness) return null;
  const needs = { claims: progressClaimsOf(test), functions: test.workload.functions(test.plan.workloadOptions) };
  // Clients keep their home node only if they divide evenly among the nodes. Only then can each node be required to serve.
  const plan = planStage(options, needs, test.plan.concurrency % nodes.length === 0);
  if (plan === null) mark(toMark({ kind: 'skipped-liveness', because: 'no-claim' }));
  return plan && new ClaimedLiveness(options, plan);
}

function createGiven(options: LivenessOptions, ending: Ending | undefined): Liveness | null {
  if (options.rulings.on('progress').mode === 'skipped') return null;
  if (ending !== undefined) return ending.kind === 'liveness' ? new GivenLiveness(options, ending) : null;
  const functions = pickRequiredFunctions(options.test, operationsIn(options.events));
  const plan = planStage(options, { claims: listGivenClaims(options), functions }, false);
  return plan && new GivenLiveness(options, { ...plan, groups: true });
}

/** Without `requiresEachNode`, a success on any healthy node is enough. */
function planStage(
  { test, nodes, injector }: LivenessOptions,
  needs: Pick<Candidates, 'claims' | 'functions'>,
  requiresEachNode: boolean,
): LivenessPlan | null {
  const random = seeded(test.plan.seed).fork('liveness');
  const candidates: Candidates = {
    ...needs,
    nodes,
    byzantine: byzantineNodes(test),
    sidelined: judgesLastMajority(test)
      ? (injector.active.findLast(({ variant }) => variant === 'sideline')?.nodes ?? [])
      : undefined,
    kinds: new Set(test.selections.flatMap(({ nemesis }) => nemesis.needs)),
  };
  const healthy = pickHealthySet(candidates, random);
  if (healthy === null) return null;
  return {
    healthy: healthy.nodes,
    required: (requiresEachNode ? healthy.nodes : [null]).flatMap((node) => healthy.required.map((f) => ({ node, f }))),
    faults: pickFaults(candidates, healthy.nodes, random),
  };
}
