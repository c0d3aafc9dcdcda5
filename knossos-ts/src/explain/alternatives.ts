/** Explains why no other order of the operations is legal. */
import type { Operation } from '../history/operation.ts';
import type { Words } from '../data-types/data-type.ts';
import type { Counterexample } from '../verdict.ts';
import type { LegalOrder, Orders } from './orders.ts';
import { capital, namesAmong } from './phrases.ts';
import { duration, listed } from './words.ts';

type Alternative = Counterexample['alternatives'][number];

const most = { keptOut: 6, deadEnds: 4 };

/**
 * `known`: the operations as they were known when the impossible one returned. `operations`: the same as recorded.
 */
export function alternativesOf(
  orders: Orders,
  known: readonly Operation[],
  operations: readonly Operation[],
  words?: Words,
): Alternative[] {
  const { refused } = orders.longest;
  const name = namesAmong(known, words);
  // Orders that would have allowed the impossible operation come first.
  const keptOut = orders.keptOut.toSorted(
    (one, other) => Number(other.early === refused) - Number(one.early === refused),
  );
  return [
    ...keptOut.slice(0, most.keptOut).map(({ early, late }) => ({
      title: `${capital(name(early))} before ${name(late)}`,
      why: `${capital(name(late, true))} finished${ahead(late, early)} before ${name(early, true)} started.`,
    })),
    ...orders.deadEnds.slice(0, most.deadEnds).map((end) => deadEnd(end, name)),
    ...known
      .filter(({ type }) => type === 'info')
      .map((operation) => {
        const isOpen = operations.some(({ id, type }) => id === operation.id && type === 'ok');
        const doubt = isOpen
          ? `${capital(name(operation, true))} was still in progress`
          : `The outcome of ${name(operation, true)} is unknown`;
        return {
          title: `${capital(name(operation))} taking effect later, or never`,
          why: `${doubt}. No order is legal, wherever it is placed and even if it is omitted.`,
        };
      }),
  ];
}

const ahead = (late: Operation, early: Operation): string => {
  const length = early.invokedAt - late.completedAt;
  return length >= 1_000 ? ` ${duration(length)}` : '';
};

function deadEnd({ operations, refused, why }: LegalOrder, name: ReturnType<typeof namesAmong>): Alternative {
  const title =
    operations.length === 0 ? `${capital(name(refused))} first` : `First ${listed(operations.map((one) => name(one)))}`;
  return { title, why: `Then ${name(refused, true)} is impossible: ${why}.` };
}
