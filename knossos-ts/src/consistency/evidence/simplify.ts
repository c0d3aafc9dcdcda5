/**
 * Removes the detours from a proof. A checker may derive an order that it knows already, and the derived edge then has
 * that same order among its premises: the proof would cite a step as its own reason.
 */
import type { Edge } from './edges.ts';

/** Returns an equivalent cycle in which no derived edge orders two operations that an earlier edge has ordered. */
export function simplifyCycle(cycle: readonly Edge[]): Edge[] {
  /** The first edge that was found between each two operations. */
  const known = new Map<string, Edge>();
  const simplified = new Map<Edge, readonly Edge[]>();

  const simplifyPath = (path: readonly Edge[]): Edge[] => joinEdges(path.flatMap(simplifyEdge));

  function simplifyEdge(edge: Edge): readonly Edge[] {
    const path = simplified.get(edge) ?? replace(edge);
    simplified.set(edge, path);
    return path;
  }

  function replace(edge: Edge): readonly Edge[] {
    const because = simplifyPath(edge.because);
    const start = because.findIndex(({ from }) => from === edge.from);
    const end = because.findLastIndex(({ to }) => to === edge.to);
    if (start >= 0 && end >= start) return because.slice(start, end + 1);
    const pair = `${edge.from} ${edge.to}`;
    const earlier = known.get(pair);
    if (earlier !== undefined && (because.length > 0 || earlier.rule === edge.rule)) return [earlier];
    const kept = { ...edge, because };
    if (earlier === undefined) known.set(pair, kept);
    return [kept];
  }

  return simplifyPath(cycle);
}

/** Replaces two consecutive edges by a simpler path between the same operations, wherever there is one. */
function joinEdges(path: readonly Edge[]): Edge[] {
  const joined: Edge[] = [];
  const add = (edge: Edge): void => {
    const last = joined.at(-1);
    const simpler = last && findShortcut(last, edge);
    if (simpler === undefined) return void joined.push(edge);
    joined.pop();
    simpler.forEach(add);
  };
  path.forEach(add);
  return joined;
}

function findShortcut(first: Edge, second: Edge): readonly Edge[] | undefined {
  if (first.rule === 'session' && second.rule === 'session') return [{ ...first, to: second.to }];
  // The premise of one edge may already span both, as when a path runs through a read only to reach the next write.
  return [first.because, second.because].find(
    (premise) => premise[0]?.from === first.from && premise.at(-1)?.to === second.to,
  );
}
