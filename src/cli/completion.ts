/** Shell completion. Loads the catalogue only if a name has to be completed. */
import { currentFlagName } from '../core/options/aliases.ts';
import { noChoices } from '../frontend/options/flag.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import { findCommand, firstWords, joinKind, listKinds } from './commands.ts';
import { visibleFlags } from './flag-definitions.ts';

/**
 * Returns the completions for the last word of `line`, the command line up to the cursor. Returns none if a file name
 * is expected.
 */
export async function complete(line: string): Promise<readonly string[]> {
  const words = line.trimStart().split(/\s+/).slice(1);
  const word = words.pop() ?? '';
  return (await findCandidates(words, word)).filter((candidate) => candidate.startsWith(word));
}

async function findCandidates(words: readonly string[], word: string): Promise<readonly string[]> {
  const [name, ...rest] = joinKind(
    words.filter((one) => one !== 'help'),
    0,
  );
  if (name === undefined) return word.startsWith('-') ? ['--help', '--version'] : [...firstWords, 'help'];
  const command = findCommand(name)?.[1];
  if (command === undefined) return rest.length === 0 ? listKinds(name) : [];
  const flags = await command.flags(noChoices);
  // Matches the prefix of a word such as --system=raft.
  const assigned = /^--[^=]+=/.exec(word)?.[0] ?? '';
  const previous = assigned === '' ? (words.at(-1) ?? '') : assigned.slice(0, -1);
  const flag = previous.startsWith('--') ? currentFlagName(previous.slice(2)) : '';
  if (flags[flag]?.value !== undefined) {
    const values = (await valueCompleters[flag]?.({ name, words, value: word.slice(assigned.length) })) ?? [];
    return values.map((value) => `${assigned}${value}`);
  }
  if (command.positional !== undefined && !word.startsWith('-')) return name === 'list' ? await loadAllNames() : [];
  return visibleFlags(flags)
    .filter(([spelling, { isRepeatable }]) => isRepeatable === true || !words.includes(spelling))
    .map(([spelling]) => spelling);
}

const catalogue = async (): Promise<Catalogue> => (await import('../catalogue/built-in.ts')).catalogue;

const stores = async (): Promise<readonly string[]> =>
  Object.keys((await import('../../systems/stores/index.ts')).stores);

const loadAllNames = async (): Promise<readonly string[]> => [
  ...Object.values(await catalogue()).flatMap(Object.keys),
  ...(await stores()),
];

interface CompletionContext {
  /** The name of the command. */
  readonly name: string;
  readonly words: readonly string[];
  readonly value: string;
}

/** Completes the values of flags that take names. In `matrix`, several of them take lists. */
const valueCompleters: { readonly [flag: string]: (context: CompletionContext) => Promise<readonly string[]> } = {
  system: async ({ name, value }) => {
    if (name.startsWith('sweep ')) return await stores();
    const names = [...Object.keys((await catalogue()).systems), ...(name !== 'bugs' ? await stores() : [])];
    return name === 'matrix' ? completeList(value, names) : names;
  },
  workload: async ({ name, words, value }) => {
    const isProgram = name === 'maelstrom' || words.includes('--bin');
    const names = Object.keys(
      isProgram ? (await import('../catalogue/built-in.ts')).maelstromWorkloads : (await catalogue()).workloads,
    );
    return name === 'matrix' ? completeList(value, names) : names;
  },
  nemesis: async ({ name, value }) => {
    if (name === 'maelstrom') return ['partition'];
    // In a matrix, a comma starts another cell, as in kill,partition+kill.
    const together = name === 'matrix' ? value.slice(value.lastIndexOf(',') + 1) : value;
    return completeNemeses(value, together, Object.values((await catalogue()).nemeses));
  },
  bug: async ({ name: command, words }) => {
    if (command === 'replay') return ['none'];
    const all = Object.values((await catalogue()).systems);
    if (command === 'matrix') return all.flatMap(({ name, bugs }) => bugs.map((bug) => `${name}:${bug.name}`));
    const chosen = all.filter(({ name }) => words.includes(name) || words.includes(`--system=${name}`));
    return [...new Set((chosen.length === 0 ? all : chosen).flatMap(({ bugs }) => bugs.map(({ name }) => name)))];
  },
  'fault-pattern': async ({ name, value }) => {
    const { patternNames } = await import('../run/schedule/real/pattern.ts');
    if (name === 'explore') return ['timeout='];
    return value.includes(',') ? completeList(value, ['timeout=', 'changes=', 'profile=']) : patternNames;
  },
  claim: async () => {
    const { anyConsistencyModels, jobModels, logModels } = await import('../protocol/guarantees.ts');
    return [...anyConsistencyModels, ...logModels, ...jobModels];
  },
  pull: async () => (await import('../environments/docker/images/pull-policy.ts')).pullPolicies,
  env: async ({ name }) => {
    const { environmentNames } = await import('../core/environment-traits.ts');
    if (name === 'explore' || name === 'bugs' || name.startsWith('sweep ')) return ['sim'];
    if (name === 'maelstrom') return ['local', 'sim'];
    return environmentNames.filter((environment) => name !== 'doctor' || environment !== 'attached');
  },
};

/** Completes the last item of a comma-separated list with the names that are not in it yet. */
function completeList(value: string, names: readonly string[]): readonly string[] {
  const before = value.slice(0, value.lastIndexOf(',') + 1);
  return names.filter((name) => !before.split(',').includes(name)).map((name) => `${before}${name}`);
}

/**
 * Completes a list of nemeses. `together` is the end of `value` that belongs to the current run; in a matrix, that is
 * the part after the last comma. Variants are offered as soon as a single nemesis matches, as in `kill,part`.
 */
function completeNemeses(value: string, together: string, nemeses: readonly Nemesis[]): readonly string[] {
  const words = together.split(/[,+]/);
  const last = words.pop() ?? '';
  const left = nemeses
    .filter(({ name }) => name.startsWith(last.split(':')[0] ?? '') && !words.includes(name))
    .filter(({ name }) => words.length === 0 || name !== 'none');
  const variants = left.flatMap(({ name, variants: all }) => all.map((variant) => `${name}:${variant.name}`));
  const names = [
    ...(words.includes('all') || words.includes('none') ? [] : ['all']),
    ...left.map(({ name }) => name),
    ...(left.length === 1 ? variants.filter((name) => !words.includes(name)) : []),
  ];
  return names.map((name) => `${value.slice(0, value.length - last.length)}${name}`);
}
