/**
 * Disks that fail on writes. Most disk bugs in otherwise careful stores are in the handling of such errors (Rebello et
 * al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
 */
import {
  type CallProblem,
  blockBytes,
  callEffects,
  describeCallProblem,
  isCrashEffect,
} from '../src/core/observed/disk-calls.ts';
import { milliseconds } from '../src/core/time.ts';
import { largestConnectedGroup } from '../src/nemesis/bounds.ts';
import { choose, describeNodes, primary, untouchedBy, type TargetName } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

type DiskFault = Extract<PlannedFault['fault'], { kind: 'disk' }>['trouble'];

/**
 * Returns the nodes that are likely to write soon. A node that is cut off, down or paused, or that stores none of the
 * keys in use, may not write for a long time, and the fault would have no effect on it.
 */
function likelyWriters(view: NemesisView): NemesisView['nodes'] {
  const group = largestConnectedGroup(
    view.active.map(({ fault }) => fault),
    view.nodes,
  );
  if (2 * group.length <= view.nodes.length) return [];
  const { inspections, unresponsive = [] } = view;
  return untouchedBy(['kill', 'pause', 'disk'], view).filter(
    (node) => group.includes(node) && !unresponsive.includes(node) && inspections.get(node)?.idleDisk !== true,
  );
}

/**
 * Returns only the leader if it is among `nodes` and is a fixed leader, which is recognized by having no term.
 * Otherwise returns all of `nodes`. A fixed leader is never replaced, so once a disk fault has crashed it, the other
 * nodes would get no writes and their faults no effect.
 */
function soleIfFixedLeader(nodes: NemesisView['nodes'], view: NemesisView): NemesisView['nodes'] {
  const leader = primary(view);
  return leader !== null && nodes.includes(leader) && view.inspections.get(leader)?.term === undefined
    ? [leader]
    : nodes;
}

const sizes: readonly TargetName[] = ['one', 'one', 'minority', 'primary'];

function plan(view: NemesisView, trouble: DiskFault, candidates: NemesisView['nodes']): PlannedFault | null {
  const available = candidates.filter((node) => view.inspections.get(node)?.diskless !== true);
  const chosen = choose(view.random.pick(sizes), view, available) ?? choose('one', view, available);
  const nodes = chosen && trouble.type !== 'slow' ? soleIfFixedLeader(chosen, view) : chosen;
  return nodes && { fault: { kind: 'disk', nodes, trouble }, targets: describeNodes(nodes, view), nodes };
}

const torn: NemesisVariant = {
  name: 'torn',
  needs: 'disk:torn',
  summary: 'Kills nodes in the middle of a write, leaving a torn last record.',
  minimumNodes: 1,
  favoured: true,
  plan: (view) => plan(view, { type: 'torn' }, likelyWriters(view)),
};

const syncError: NemesisVariant = {
  name: 'sync-error',
  needs: 'disk:sync-error',
  summary: 'Fails the next sync. If the node crashes as a result, it restarts later.',
  minimumNodes: 1,
  plan: (view) => plan(view, { type: 'sync-error' }, likelyWriters(view)),
};

const full: NemesisVariant = {
  name: 'full',
  needs: 'disk:full',
  summary: 'Fills the disk so that writes fail. Most nodes crash, and crash again when restarted.',
  minimumNodes: 1,
  plan: (view) => plan(view, { type: 'full' }, likelyWriters(view)),
};

const nearlyFull: NemesisVariant = {
  name: 'nearly-full',
  needs: 'disk:nearly-full',
  summary:
    'Leaves up to 64 KiB of free space, so that large writes fail or are cut while small ones succeed. Used only if selected by name.',
  minimumNodes: 1,
  byNameOnly: true,
  plan(view) {
    const bytes = blockBytes * view.random.pick([0, 1, 2, 4, 16]);
    const planned = plan(view, { type: 'nearly-full', bytes }, likelyWriters(view));
    return planned && { ...planned, targets: `${planned.targets}: ${bytes} bytes left` };
  },
};

const call: NemesisVariant = {
  name: 'call',
  needs: 'disk:call',
  summary: 'Fails or shortens one disk call, or crashes the node right after it. Used only if selected by name.',
  minimumNodes: 1,
  favoured: true,
  byNameOnly: true,
  plan(view) {
    const { random } = view;
    const effect = random.pick(callEffects);
    const persists = !isCrashEffect(effect) && random.chance(0.3);
    const trouble: CallProblem = {
      type: 'call',
      occurrence: 1 + random.below(6),
      effect,
      ...(persists && { persists }),
    };
    const planned = plan(view, trouble, likelyWriters(view));
    return planned && { ...planned, targets: `${planned.targets}: ${describeCallProblem(trouble)}` };
  },
};

const slow: NemesisVariant = {
  name: 'slow',
  needs: 'disk:slow',
  summary: 'Every sync takes 20 to 500 ms.',
  minimumNodes: 1,
  plan(view) {
    const sync = milliseconds(view.random.pick([20, 100, 500]));
    const planned = plan(view, { type: 'slow', sync }, untouchedBy(['kill', 'pause', 'disk'], view));
    return planned && { ...planned, targets: `${planned.targets}: ${sync / 1e6} ms per sync` };
  },
};

const corrupt: NemesisVariant = {
  name: 'corrupt',
  kind: 'corrupt',
  summary:
    "Flips a bit or truncates a file in the data of a minority of a store's nodes. Used only if selected by name.",
  minimumNodes: 3,
  byNameOnly: true,
  plan(view) {
    const { random, unresponsive = [] } = view;
    const available = untouchedBy(['kill', 'pause', 'disk'], view).filter((node) => !unresponsive.includes(node));
    const nodes = choose('one', view, available);
    const corruption = { damage: random.pick(['flip', 'truncate'] as const), draw: random.below(2 ** 32) };
    return nodes && { fault: { kind: 'corrupt', nodes, ...corruption }, targets: describeNodes(nodes, view), nodes };
  },
};

export const disk: Nemesis = {
  name: 'disk',
  summary: 'Tears writes, fails syncs or single calls, fills disks or slows them down.',
  needs: ['disk'],
  variants: [torn, syncError, full, slow, corrupt, call, nearlyFull],
};
