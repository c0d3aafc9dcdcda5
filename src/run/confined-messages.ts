/** The messages between harness (`confined-record.ts`) and the process of a confined run (`confined-recorder.ts`). */
import {
  BlockedError,
  HarnessError,
  InterruptedStart,
  Interruption,
  StartupError,
  UnsupportedError,
  UsageError,
  messageOf,
} from '../core/errors.ts';
import { MachineError } from '../core/machine-error.ts';
import type { MaskedValue } from '../core/published-secrets.ts';
import type { Wait, WaitStatus } from '../core/waits.ts';
import type { RunReport } from '../report/run-report.ts';
import type { Progress } from './drive/progress.ts';
import type { RunPlan } from './plan/plan.ts';
import type { RecordSettings, Recorded } from './record-here.ts';
import type { RunFolder } from './results/run-folders.ts';

export interface ConfinedJob extends Pick<RecordSettings, 'resultsFolder' | 'logFolder' | 'omitsClockFaults'> {
  readonly plan: RunPlan;
  readonly folder: Pick<RunFolder, 'path' | 'name'> | null;
}

/** A message to the confined process. The job comes first. */
export type Instruction =
  | { readonly kind: 'job'; readonly job: ConfinedJob }
  | { readonly kind: 'completed'; readonly plan: RunPlan }
  | { readonly kind: 'abort'; readonly reason: string | null };

/** The error classes that are preserved between the processes. A subclass must come before its parent. */
const errorClasses = [
  BlockedError,
  UnsupportedError,
  StartupError,
  UsageError,
  MachineError,
  InterruptedStart,
  Interruption,
  HarnessError,
];

export type Report =
  | { readonly kind: 'log'; readonly text: string }
  | { readonly kind: 'versions'; readonly versions: Partial<RunReport['versions']> }
  /** The nodes are up. `operations` are the functions that the client turned out to have. */
  | { readonly kind: 'started'; readonly operations: readonly string[] }
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'waits'; readonly waits: readonly (readonly [Wait['kind'], WaitStatus | string | null])[] }
  | { readonly kind: 'secrets'; readonly secrets: readonly string[]; readonly masked: readonly MaskedValue[] }
  | { readonly kind: 'recorded'; readonly plan: RunPlan; readonly recorded: Omit<Recorded, 'test'> }
  | {
      readonly kind: 'failed';
      readonly errorClass: number;
      readonly message: string;
      readonly stack: string | undefined;
    };

export const toFailure = (error: unknown): Report => ({
  kind: 'failed',
  errorClass: errorClasses.findIndex((one) => error instanceof one),
  message: messageOf(error),
  stack: error instanceof Error ? error.stack : undefined,
});

/** Recreates the error of `toFailure`. If `signal` is aborted, an error of an unlisted class becomes its reason. */
export function toError(
  { errorClass, message, stack }: Report & { readonly kind: 'failed' },
  signal: AbortSignal,
): unknown {
  const known = errorClasses[errorClass];
  if (known === undefined && signal.aborted) return signal.reason;
  return Object.assign(new (known ?? HarnessError)(message), { stack });
}
