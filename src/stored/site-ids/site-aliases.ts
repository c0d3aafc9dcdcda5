/**
 * Matches the fault targets (sites) in a script of format 1, whose ids may come from any earlier release. The upgrade
 * tags each such site with `"format": 1`. The tag is part of the fault, so it survives when the script is shrunk and
 * saved.
 */
import type { SiteAliases } from '../../core/observed/site-aliases.ts';
import type { Fault } from '../../environments/faults.ts';
import { extensionFile, hashFrames, parseFrames } from '../../environments/simulation/disk/call-stack.ts';
import type { Sessions } from '../../environments/simulation/server/protocols/protocol.ts';
import { isFields } from '../format.ts';
import { FormerIds } from './former-ids.ts';

/** Adds `format: 1` to every site inside a value. Sites with `unread` are skipped, because they are not matched by id. */
function mark(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(mark);
  if (!isFields(value)) return value;
  const { type, site } = value;
  if ((type === 'message' || type === 'call') && isFields(site))
    return site['unread'] === undefined ? { ...value, site: { ...site, format: 1 } } : value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, mark(field)]));
}

/** Upgrades the field `script` of a file of format 1. Anything that is not a script is returned as it is. */
export function markSites(script: unknown): unknown {
  if (!isFields(script) || !Array.isArray(script['actions'])) return script;
  const actions = script['actions'].map((action: unknown) =>
    isFields(action) && action['type'] === 'inject' ? mark(action) : action,
  );
  return { ...script, actions };
}

const hasMarkedSites = (faults: readonly Fault[]): boolean =>
  faults.some((fault) => {
    const problem = fault.kind === 'packets' ? fault.weather : fault.kind === 'disk' ? fault.trouble : {};
    return 'site' in problem && isFields(problem.site) && problem.site['format'] === 1;
  });

/** Returns the aliases for one run that injects these faults, or undefined if no fault has a site of format 1. */
export function siteAliasesFor(faults: readonly Fault[]): SiteAliases | undefined {
  if (!hasMarkedSites(faults)) return undefined;
  const sessions: Sessions = new Map();
  return {
    followConnection(caller, server) {
      const former = new FormerIds(caller, server, sessions);
      return {
        arrived: () => former.arrived(),
        read(side, bytes: Buffer, sites) {
          const ids = former.read(side, bytes, sites.length);
          for (const [index, site] of sites.entries()) Object.defineProperty(site, 'aliases', { value: ids[index] });
        },
      };
    },
    // Earlier releases cut a stack off at the first frame of a native Python extension.
    hashStack(text) {
      const frames = parseFrames(text);
      const end = frames.findIndex(({ file }) => extensionFile.test(file));
      return end < 0 ? undefined : hashFrames(frames.slice(0, end));
    },
  };
}
