/**
 * Text that the console, the HTML report and the bug report share for a failed race test. Such a test runs commands on
 * concurrent sessions, and compares the result with those of running the same commands serially.
 */
import type { RaceEvidence, RaceStep } from '../src/core/command-evidence.ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import { clip } from './wording.ts';

/** The console lists at most `orders` serial orders of the commands, and truncates each value to `value` characters. */
const brief = { orders: 6, value: 80 };

export const formatOrder = (order: readonly string[]): string => (order.length === 0 ? 'no command' : order.join(', '));

export const describeStart = ({ isScheduled }: RaceEvidence): string =>
  isScheduled
    ? 'Each step is sent when the one above it has been answered, or is waiting for a lock.'
    : 'The sessions start at once, each on a connection of its own.';

export const describeRate = ({ hits, runs, fault }: RaceEvidence): string =>
  fault === undefined
    ? `The failure showed in ${formatCount(hits)} of ${pluralize(runs, 'run')}.`
    : `This result came from repeating the race during the fault “${fault}”. The failure showed during ${formatCount(hits)} of ${pluralize(runs, 'fault')}.`;

export const formatStep = ({ label, text, reply }: RaceStep): string =>
  `${label}: ${text}${reply === '' ? '' : ` → ${reply}`}`;

export function formatRaceLines({ setup, steps, data, orders }: RaceEvidence): readonly string[] {
  const unlisted = orders.length - brief.orders;
  return [
    ...setup.map((text) => `setup: ${text}`),
    ...steps.map(formatStep),
    ...(orders.length === 0 ? data.map((text) => `data: ${text}`) : []),
    ...orders
      .slice(0, brief.orders)
      .map(
        ({ order, subject, serial, race }) =>
          `In the order ${formatOrder(order)}, ${subject} is ${clip(serial, brief.value)}, but in the race it was ${clip(race, brief.value)}.`,
      ),
    ...(unlisted > 0 ? [`The report has ${pluralize(unlisted, 'more order')}.`] : []),
  ];
}
