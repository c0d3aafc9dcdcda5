/**
 * Tracks which state machine is running in this thread, to distinguish its endless loops from the harness's own work.
 */

/** `owner` is a node or a client, or null while the harness itself runs. `count` changes whenever `owner` is set. */
export const currentStep: { owner: string | null; count: number } = { owner: null, count: 0 };

/** Returns the previous owner, which the caller must restore. */
export function setStepOwner(owner: string | null): string | null {
  const previous = currentStep.owner;
  currentStep.owner = owner;
  currentStep.count = (currentStep.count + 1) & 0xfffffff;
  return previous;
}
