/** Guesses which command is to blame when a node answers the request for its data with an error. */
import type { Operation } from 'knossos-ts';

const listWords = (text: string): readonly string[] => text.toLowerCase().match(/\w{2,}/g) ?? [];

/**
 * Returns the command that has the most words in common with the error, and the last one if several do. A word counts
 * for less if many commands have it, so the name of a table outweighs `SELECT`.
 */
export function findLikelyCommand(commands: readonly Operation[], error: string): Operation | undefined {
  const wanted = new Set(listWords(error));
  const shared = commands.map(
    ({ input }) => new Set(listWords(JSON.stringify(input)).filter((word) => wanted.has(word))),
  );
  const counts = new Map([...wanted].map((word) => [word, shared.filter((words) => words.has(word)).length]));
  const scores = shared.map((words) => [...words].reduce((sum, word) => sum + 1 / counts.get(word)!, 0));
  return commands[scores.lastIndexOf(scores.reduce((best, score) => Math.max(best, score), 0))];
}
