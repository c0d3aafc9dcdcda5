/** Failures that nodes and clients show by themselves: crashes, unexpected exits, missing progress. */
import type { FindingReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../results/marks.ts';
import type { Sighting } from './sighting.ts';

/** The story of a crash begins at least this long before it, in nanoseconds. */
const leadTime = 1e9;

/** Nodes that fail at the same place within this time fail together, in nanoseconds. */
const sameMoment = 1e9;

/** One sighting for nodes that failed together in the same way. */
export function findingSightings(
  findings: readonly FindingReport[],
  marks: readonly MarkEvent[],
  all: readonly string[],
): readonly Sighting[] {
  const groups: [FindingReport, ...FindingReport[]][] = [];
  for (const finding of findings.toSorted((one, other) => one.at - other.at)) {
    const group = groups.find(([first]) => nameOf(first) === nameOf(finding) && finding.at - first.at < sameMoment);
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  return groups.map((group): Sighting => {
    const [first] = group;
    const { kind, at, text } = first;
    const isProgress = kind === 'liveness';
    const failed = [...new Set(group.flatMap(({ node }) => (node === '' ? [] : [node])))];
    const nodes = isProgress ? accusedIn(text, all) : failed;
    const from = isProgress ? phaseBefore(marks, at) : Math.max(0, at - leadTime);
    return {
      sentence: isProgress ? firstLine(text) : sentenceOf(first),
      models: [],
      promised: true,
      window: { from, to: at },
      keys: [],
      nodes,
      evidence: isProgress ? { kind: 'progress', text } : { kind: 'crash', text, line: placeOf(text) },
      at,
    };
  });
}

/** The nodes that a complaint about missing progress names, without those that it only calls healthy. */
function accusedIn(text: string, all: readonly string[]): readonly string[] {
  const words = new Set(
    firstLine(text)
      .replace(/^With only .*? healthy/, '')
      .split(/[^\w.:-]+|[.,:]+(?=\s|$)/),
  );
  return all.filter((node) => words.has(node));
}

const nameOf = ({ kind, text }: FindingReport): string => `${kind} ${placeOf(text) ?? firstLine(text)}`;

const verbs: { readonly [kind: string]: string } = { crash: 'crashed', exit: 'exited', client: 'The client failed' };

function sentenceOf({ kind, node, text }: FindingReport): string {
  if (node !== '' && text.startsWith(`${node} `)) return firstLine(text);
  const verb = verbs[kind] ?? 'failed';
  return `${node === '' ? verb : `${node} ${verb}`}: ${firstLine(text)}`;
}

const firstLine = (text: string): string => text.split('\n', 1)[0] ?? '';

/** The first position in a source file: `systems/raft/node.ts:120:7`. */
const placeOf = (text: string): string | null => /[\w./-]+\.[cm]?[jt]s:\d+(?::\d+)?/.exec(text)?.[0] ?? null;

/** When the phase began in which there was no progress. */
const phaseBefore = (marks: readonly MarkEvent[], time: number): number =>
  marks.findLast(({ at, mark }) => mark.mark === 'phase' && at < time)?.at ?? 0;
