/**
 * Finds import cycles between siblings: the folders and files that lie directly in one folder. A file counts as a sibling
 * too, so that two folders cannot reach each other through it.
 */
import { isTest } from './program.ts';
import type { Reference } from './references.ts';
import { resolveTarget } from './rules.ts';

/** Maps each sibling to the siblings that it imports, with one import as an example. */
type Graph = Map<string, Map<string, string>>;

function buildGraph(references: readonly Reference[]): Graph {
  const graph: Graph = new Map();
  for (const { from, line, kind, specifier } of references) {
    // A URL names a separate program or a data file, and a re-export only lists a public API. Neither uses its target.
    if (isTest(from) || kind === 'url' || kind === 're-export' || specifier?.startsWith('.') !== true) continue;
    const target = resolveTarget(from, specifier);
    const own = from.split('/');
    const other = target.split('/');
    const depth = own.findIndex((name, index) => name !== other[index]);
    // rules.ts orders the top-level folders. The plugins lie between two layers of `src`.
    if (depth < 1) continue;
    const importer = own.slice(0, depth + 1).join('/');
    const imported = other.slice(0, depth + 1).join('/');
    graph.set(importer, (graph.get(importer) ?? new Map()).set(imported, `${from}:${line} imports ${target}`));
  }
  return graph;
}

/** Returns the imports that form each cycle. */
export function findCycles(references: readonly Reference[]): readonly (readonly string[])[] {
  const graph = buildGraph(references);
  const visited = new Set<string>();
  const visit = (
    sibling: string,
    path: readonly string[],
    imports: readonly string[],
  ): readonly (readonly string[])[] => {
    if (path.includes(sibling)) return [imports.slice(path.indexOf(sibling))];
    if (visited.has(sibling)) return [];
    visited.add(sibling);
    return [...(graph.get(sibling) ?? [])].flatMap(([next, example]) =>
      visit(next, [...path, sibling], [...imports, example]),
    );
  };
  return [...graph.keys()].flatMap((sibling) => visit(sibling, [], []));
}
