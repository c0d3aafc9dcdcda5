/** How fault bursts and quorum churn adapt to the kind of system, and to real nodes. */
const protocol = {
  /** The fault-free period after the last burst, in multiples of the pace. It gives operations a chance to succeed. */
  quietPaces: 4,
  /** Whether roles are polled. Bursts then wait for triggers, and churn rarely observes a candidate. */
  pollsRoles: false,
  /** Whether churn has so few transitions that all might pass before the system has started or recovered. */
  hasShortChurn: false,
  /** Whether churn may kill or pause a node that is already killed or paused. Real nodes cannot confirm that. */
  stopsNodesTwice: true,
  /** Whether quorum churn counts a compare-and-set that found another value as a sign that the cluster makes progress. */
  countsRefusals: false,
  /** The fields of `ShortFaultContext` that depend on the kind. */
  context: { isStore: false },
};

export type ShortFaultStyle = Readonly<typeof protocol>;

export const shortFaultStyles: Record<'protocol' | 'program' | 'store', ShortFaultStyle> = {
  protocol,
  program: { ...protocol, countsRefusals: true },
  // A store needs a shorter quiet period, because its scheduler already waits for a success after each burst.
  store: { ...protocol, quietPaces: 1, pollsRoles: true, hasShortChurn: true, context: { isStore: true } },
};

/** The fields that override a style on processes and containers. See real/short-wave.ts. */
export const onRealNodes = { pollsRoles: true, hasShortChurn: false, stopsNodesTwice: false } as const;
