/** The exit codes that a node process uses deliberately. `../exit.ts` interprets all other codes and signals. */
export const exitCodes = {
  /** Standard input was closed, which means that the harness has exited. */
  orphaned: 0,
  /** The node could not start: its configuration is invalid, or its address is in use. */
  cannotStart: 64,
  /** A step of the state machine threw. This is a finding. */
  crashed: 70,
  /** The disk failed, or the log is corrupt. This is not a finding. */
  diskFailed: 71,
} as const;
