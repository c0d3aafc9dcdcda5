/**
 * Counts the errors of failed and indeterminate operations. Errors that differ only in a node's name or address are
 * merged.
 */
import type { HistoryEvent, Operation } from 'knossos-ts';
import { withPeriod } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import type { Advice, CommonError } from '../../report/reasons.ts';
import type { OperationErrorReport } from '../../report/run-report.ts';

const maxErrors = 10;

/** Returns the most frequent errors, in descending order of frequency. */
export function operationErrors(
  events: readonly HistoryEvent[],
  nodes: readonly string[],
): readonly OperationErrorReport[] {
  const groups = new Map<string, { type: 'fail' | 'info'; text: string; count: number }>();
  const normalize = createNormalizer(nodes);
  for (const { process, type, error } of events) {
    if (process === 'nemesis' || (type !== 'fail' && type !== 'info')) continue;
    const text = error?.text ?? 'no reason given';
    const pattern = normalize(text);
    const known = groups.get(`${type} ${pattern}`);
    if (known === undefined) groups.set(`${type} ${pattern}`, { type, text, count: 1 });
    else {
      known.count++;
      // If the texts differ, show the version with placeholders. A specific address would suggest that only one node
      // failed.
      if (known.text !== text) known.text = pattern;
    }
  }
  return [...groups.values()].toSorted((one, other) => other.count - one.count).slice(0, maxErrors);
}

/** This leaves room for the advice that harness adds to some errors, such as a rejected login. */
const maxErrorLength = 600;

/** Returns null if none of the calls has a recorded error. */
export function findCommonError(calls: readonly Operation[], events: readonly HistoryEvent[]): CommonError | null {
  const normalize = createNormalizer([...new Set(calls.flatMap(({ node }) => node ?? []))]);
  const errors = calls.flatMap(({ returned, node }) => {
    const text = events[returned]?.error?.text.split('\n', 1)[0]?.slice(0, maxErrorLength);
    return text === undefined ? [] : { text, node };
  });
  const groups = [...groupBy(errors, ({ text }) => normalize(text))];
  const [pattern, all] = groups.toSorted(([, one], [, other]) => other.length - one.length)[0] ?? [];
  if (pattern === undefined || all === undefined) return null;
  const [first = pattern, ...others] = new Set(all.map(({ text }) => text));
  const contacted = new Set(all.flatMap(({ node }) => node ?? []));
  return { text: others.length === 0 ? first : pattern, count: all.length, nodes: [...contacted].toSorted() };
}

/** Quotes the most frequent error of the calls, for the end of a reason. */
export function quoteCommonError(calls: readonly Operation[], events: readonly HistoryEvent[]): readonly Advice[] {
  const error = findCommonError(calls, events);
  if (error === null) return [];
  const where = error.nodes.length === 0 ? '' : `, on ${error.nodes.join(', ')}`;
  return [{ text: `Most frequent error${where}: ${withPeriod(error.text)}` }];
}

/** Matches IPv4 addresses, IPv6 addresses, and host names with a port. */
const addresses = [
  /\b\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?\b/g,
  /\[[\da-f:]+\](?::\d+)?|(?<![\w:])[\da-f:]*::[\da-f:]+/gi,
  /\b(?:localhost|[\w-]+(?:\.[\w-]+)+):\d{2,5}\b/g,
];

/** Returns a function that replaces node names, addresses and ports with placeholders. */
function createNormalizer(nodes: readonly string[]): (text: string) => string {
  const names = nodes.map((node) => node.replaceAll(/[^\w-]/g, String.raw`\$&`)).join('|');
  const node = new RegExp(String.raw`(?<![\w-])(?:${names || '(?!)'})(:\d+)?(?![\w-])`, 'g');
  const known = new Map<string, string>();
  return (text) => {
    let pattern = known.get(text);
    if (pattern === undefined) {
      pattern = addresses
        .reduce((left, address) => left.replaceAll(address, '<address>'), text)
        .replaceAll(/\bport \d+/g, 'port <port>')
        .replaceAll(node, (_, port?: string) => (port === undefined ? '<node>' : '<address>'));
      known.set(text, pattern);
    }
    return pattern;
  };
}
