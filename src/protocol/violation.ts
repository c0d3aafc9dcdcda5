/** What a system is told about a violation, so that it can name a cause that is known. */
export interface Violation {
  /** The consistency model or isolation level that was violated. */
  readonly model: string;
  /** The functions of the operations that show it, as histories name them: `read`, `cas`, `txn`. */
  readonly functions: readonly string[];
  /** The nemeses whose faults were active or had just ended: `partition`, `power`. */
  readonly faults: readonly string[];
  /** Whether another node had become the leader meanwhile. */
  readonly failover: boolean;
}
