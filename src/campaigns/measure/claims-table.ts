/** The table of what each system claims under each option set. */
import { nodeNames } from '../../core/ids.ts';
import { inMilliseconds } from '../../core/time.ts';
import { type Measurement, conditions } from './measure.ts';
import { markdownTable } from './markdown-table.ts';

type Claimed = Pick<Measurement, 'system' | 'set'>;
type Claim = Claimed['set']['claims'][number];

/** Returns the lines of a Markdown table. A test compares them with the committed page. */
export const claimsTable = (all: readonly Claimed[]): readonly string[] =>
  markdownTable([
    ['system', 'options', 'claims', 'assumes', `healthy nodes needed (of ${conditions.nodeCount})`],
    ...all.map(({ system, set: { title, nodeCount, claims: complete } }) => {
      const claims = complete.map(withoutDerived);
      return [
        system,
        `\`${title}\``,
        claims.length === 0
          ? 'nothing'
          : formatEach(claims, ({ model, operations }) => `${model} (${operations.join(', ')})`),
        formatEach(claims, formatAssumptions),
        formatEach(claims, (claim) => formatMinNodes(claim, nodeCount)),
      ];
    }),
  ]);

const withoutDerived = (claim: Claim): Claim => ({
  ...claim,
  operations: claim.operations.filter((f) => claim.derived?.includes(f) !== true),
});

const formatEach = (claims: readonly Claim[], text: (claim: Claim) => string): string =>
  claims.length === 0 ? '-' : claims.map(text).join('; ');

export function formatAssumptions({
  assumes: { maxDrift, maxClockError, maxDown, neverDown = [], noCrash, noPowerLoss, noFaults, noFalseSuspicion },
}: Claim): string {
  const parts = [
    ...(maxDrift === undefined ? [] : [`clocks drift by at most ${Number((maxDrift * 100).toPrecision(3))}%`]),
    ...(maxClockError === undefined ? [] : [`clocks are off by at most ${inMilliseconds(maxClockError)} ms`]),
    ...(neverDown.length === 0
      ? []
      : [`${neverDown.toSorted().join(' ')} ${neverDown.length === 1 ? 'stays' : 'stay'} up`]),
    ...(maxDown === undefined ? [] : [`at most ${maxDown} nodes are down or cut off`]),
    ...(noCrash === true ? ['no node crashes'] : []),
    ...(noPowerLoss === true ? ['no node loses power and no sync fails'] : []),
    ...(noFaults === true ? ['there are no faults'] : []),
    ...(noFalseSuspicion === true ? ['no running node is presumed dead'] : []),
  ];
  return parts.length === 0 ? 'nothing' : parts.join(', ');
}

/** Returns the minimum number of healthy nodes that each operation type needs, such as `read 3, write 5`. */
export function formatMinNodes(claim: Claim, nodeCount: number = conditions.nodeCount): string {
  const nodes = nodeNames(nodeCount);
  const order = [...new Set([...(claim.assumes.neverDown ?? []), ...nodes])];
  const total = nodeCount === conditions.nodeCount ? '' : ` of ${nodeCount}`;
  const fewest = claim.operations.map((f) => {
    const count = nodes.findIndex((_, index) => claim.live(order.slice(0, index + 1), nodes).includes(f)) + 1;
    return { f, count: count === 0 ? 'never' : `${count}${total}` };
  });
  const [first] = fewest;
  if (first !== undefined && fewest.every(({ count }) => count === first.count)) return first.count;
  return fewest.map(({ f, count }) => `${f} ${count}`).join(', ');
}
