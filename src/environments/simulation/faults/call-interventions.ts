/** Decides which disk calls of one node a fault affects, and describes what it did to them. */
import { formatCount } from '../../../core/format.ts';
import {
  type CallProblem,
  type DiskCall,
  blockBytes,
  canAffect,
  firstCut,
  identifySite,
  isAtSite,
  isCrashEffect,
  nameCall,
  nameFunctions,
} from '../../../core/observed/disk-calls.ts';
import type { CallWatcher, Intervention } from '../disk/call-watch.ts';

/** Called once, with evidence such as ``n2's write to `1.cpd` failed with ENOSPC, in `makeupDiff` ``. */
type OnFired = (evidence: string) => void;

const noSpace: Intervention = { kind: 'fail', error: 'ENOSPC' };

function describe(node: string, { site, path, target, start, end }: DiskCall, intervention: Intervention): string {
  const call = `${node}'s ${nameCall(site, path, target)}`;
  if (intervention.kind === 'halt') return `right after ${call}${nameFunctions(site)}`;
  if (intervention.kind === 'hang') return `during a hang of ${call}${nameFunctions(site)}`;
  const outcome =
    intervention.kind === 'fail'
      ? `failed with ${intervention.error}`
      : `was cut to ${formatCount(intervention.length)} of ${formatCount(end - start)} bytes`;
  return `${call} ${outcome}${nameFunctions(site)}`;
}

/**
 * Returns a watcher that injects a fault at one disk call. For a crash, the evidence says when it happens.
 *
 * A fault without a `site` waits until the node has reached `occurrence` distinct call sites. The node may never reach
 * that many, so the wait also ends when `isOverdue` returns true. The fault then hits the next eligible call.
 */
export function interveneAtCall(
  node: string,
  { site, occurrence, changesNames, effect, persists, failsRetry }: CallProblem,
  isOverdue: () => boolean,
  onFired: OnFired,
): CallWatcher {
  const seen = new Set<string | number>();
  let hit: DiskCall | null = null;
  const error: Intervention = effect === 'eio' ? { kind: 'fail', error: 'EIO' } : noSpace;
  return (call) => {
    if (hit !== null) {
      const isRetry = call.start === firstCut(hit) && call.end === hit.end;
      const lasts = persists === true || (failsRetry === true && isRetry);
      return lasts && call.path === hit.path && canAffect(effect === 'eio' ? effect : 'enospc', call) ? error : null;
    }
    if (!canAffect(effect, call) || (site !== undefined && !isAtSite(call.site, site))) return null;
    if (changesNames === true && call.site.call !== 'rename' && call.site.call !== 'remove') return null;
    seen.add(site === undefined ? identifySite(call.site) : seen.size);
    if (seen.size < occurrence && !(site === undefined && isOverdue())) return null;
    hit = call;
    if (effect === 'power-hung') {
      onFired(describe(node, call, { kind: 'hang' }));
      return { kind: 'hang' };
    }
    if (isCrashEffect(effect)) {
      const halt: Intervention = { kind: 'halt', onHalt: () => onFired(describe(node, call, halt)) };
      return halt;
    }
    const intervention: Intervention =
      effect === 'short' ? { kind: 'shorten', length: firstCut(call) - call.start } : error;
    onFired(describe(node, call, intervention));
    return intervention;
  };
}

const countBlocks = (bytes: number): number => Math.ceil(bytes / blockBytes);

/** Returns the watcher for a disk with `bytes` of free space. Removing and truncating files frees space again. */
export function limitSpace(node: string, bytes: number, onFired: OnFired): CallWatcher {
  let free = Math.floor(bytes / blockBytes);
  let hasFired = false;
  return (call) => {
    const { site, size, start, end } = call;
    if (site.call === 'remove' || site.call === 'rename' || site.call === 'truncate')
      free += Math.max(0, countBlocks(size) - countBlocks(end));
    if (site.call !== 'write' && site.call !== 'allocate') return null;
    // A write beyond the end of the file leaves a hole, which takes no space.
    const firstNew = Math.max(countBlocks(size), Math.floor(start / blockBytes));
    const needed = Math.max(0, countBlocks(end) - firstNew);
    const length = (firstNew + free) * blockBytes - start;
    const fits = needed <= free;
    free = Math.max(0, free - needed);
    if (fits) return null;
    const intervention: Intervention = site.call === 'write' && length > 0 ? { kind: 'shorten', length } : noSpace;
    if (!hasFired) onFired(describe(node, call, intervention));
    hasFired = true;
    return intervention;
  };
}
