/**
 * Asks for information that a client can do without, because a compatible store or a restricted account may lack it.
 */

/**
 * Returns a function that tries the `questions` in order and returns the first answer. The function returns null if the
 * server declines them all. `isDeclined` recognizes the error for an unsupported or forbidden question. A declined
 * question is never asked again.
 *
 * Any other error is thrown. If it were ignored, a replica that is too busy to report its role could be taken for a
 * primary.
 */
export function firstAnswer<T>(
  isDeclined: (error: unknown) => boolean,
  ...questions: readonly (() => Promise<T>)[]
): () => Promise<T | null> {
  const remaining = new Set(questions);
  return async () => {
    for (const question of remaining)
      try {
        return await question();
      } catch (error) {
        if (!isDeclined(error)) throw error;
        remaining.delete(question);
      }
    return null;
  };
}

/** Returns the answer, or null if the server declines the question. */
export const optional = <T>(isDeclined: (error: unknown) => boolean, question: Promise<T>): Promise<T | null> =>
  firstAnswer(isDeclined, () => question)();
