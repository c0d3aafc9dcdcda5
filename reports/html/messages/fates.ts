/**
 * The label and the arrowhead for each fate of a message, such as delivered or lost. The diagram and its legend share
 * them.
 */
import type { MessageFate } from '../../../src/report/message-trace.ts';

const head = 'M0 0l-7 3v-6z';

/** `tip` is an SVG path for an arrow that points right and ends at the origin. */
export const fates: { readonly [fate in MessageFate]: { readonly name: string; readonly tip: string } } = {
  delivered: { name: 'delivered', tip: head },
  late: { name: 'late', tip: head },
  stalled: { name: 'held up by a partition', tip: 'M0-5v10M-9-4l5 4l-5 4' },
  duplicate: { name: 'duplicate', tip: `${head}m-7 0l-7 3v-6z` },
  cut: { name: 'cut by a partition', tip: 'M0-5v10M-3.5-5v10' },
  lost: { name: 'lost', tip: 'M-4-4l8 8m0-8l-8 8' },
  down: { name: 'recipient down', tip: 'M0 0a4 4 0 0 0-8 0a4 4 0 0 0 8 0m-1.2-2.8l-5.6 5.6' },
  pending: { name: 'still in flight', tip: 'M-5-4l5 4l-5 4' },
};
