/** Tracks whose state machine is running in this thread, so that an endless loop in it is told from work of the harness. */

/** `owner` is a node or a client, or null while the harness itself runs. `count` changes whenever `owner` is set. */
export const currentStep: { owner: string | null; count: number } = { owner: null, count: 0 };

/** Returns the previous owner, which the caller must restore. */
export function setStepOwner(owner: string | null): string | null {
  const previous = currentStep.owner;
  currentStep.owner = owner;
  currentStep.count = (currentStep.count + 1) & 0xfffffff;
  return previous;
}
