/** Upgrades a script file of format 2, whose recipe named its failure by a text such as `linearizable` or `exit 2 panic`. */
import { type Fields, isFields } from './format.ts';

/** The findings that the text named by another word than their kind. */
const renamed: { readonly [word: string]: string } = { stall: 'liveness', unavailability: 'availability' };

/** The kinds of finding in format 2. Any other text is the name of a claim. */
const findings =
  /^(stall|unavailability|divergence|unsettled|crash|exit|assertion|protocol|storm|runaway|client|no-restart|unreadable|status|down|clock-delay)(?: (.+))?$/s;

export function upgradeRecipe(file: Fields): Fields {
  const { script } = file;
  if (!isFields(script) || !isFields(script['recipe'])) return file;
  const { failure: text } = script['recipe'];
  if (typeof text !== 'string') return file;
  const [, word, error] = findings.exec(text) ?? [];
  const failure =
    word === undefined
      ? { kind: 'violation', claim: text }
      : { kind: 'finding', finding: renamed[word] ?? word, ...(error !== undefined && { error }) };
  return { ...file, script: { ...script, recipe: { ...script['recipe'], failure } } };
}
