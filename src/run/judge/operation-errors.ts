/**
 * Counts the errors of failed and indeterminate operations. Errors that differ only in a node's name or address are
 * merged.
 */
import type { HistoryEvent } from 'knossos-ts';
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

/** Matches IPv4 addresses, IPv6 addresses, and host names with a port. */
const addresses = [
  /\b\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?\b/g,
  /\[[\da-f:]+\](?::\d+)?|(?<![\w:])[\da-f:]*::[\da-f:]+/gi,
  /\b(?:localhost|[\w-]+(?:\.[\w-]+)+):\d{2,5}\b/g,
];

/** Returns a function that replaces node names, addresses and ports with placeholders. */
function createNormalizer(nodes: readonly string[]): (text: string) => string {
  const names = nodes.map((node) => node.replaceAll(/[^\w-]/g, String.raw`\$&`)).join('|');
  const node = new RegExp(String.raw`(?<![\w-])(?:${names})(:\d+)?(?![\w-])`, 'g');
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
