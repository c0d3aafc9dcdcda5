/**
 * Consistency models for transactions (Papadimitriou, "The Serializability of Concurrent Database Updates", JACM 26(4),
 * 1979; Herlihy & Wing 1990 for the strict variant; Daudjee & Salem 2004 for sessions). For single operations on single
 * keys, strict serializability is linearizability.
 */
export type TransactionModel =
  /**
   * Some serial order explains all transactions and respects real time: a transaction that returned before another was
   * invoked comes first.
   */
  | 'strict-serializable'
  /** Some serial order explains all transactions and respects the order of each process. */
  | 'session-serializable'
  /** Some serial order explains all transactions. */
  | 'serializable';

/** All models, strongest first. Each model implies all later models in the list. */
export const transactionModels: readonly TransactionModel[] = [
  'strict-serializable',
  'session-serializable',
  'serializable',
];
