/**
 * Alternative names that users may type for a flag, a system or a nemesis, such as `2pc` or `crash`, because other tools
 * and textbooks use them. Help, completion and printed commands use only harness's own names.
 */

/** Maps each alias to the name that it stands for. */
type Aliases = ReadonlyMap<string, string>;

const systemAliases: Aliases = new Map([['2pc', 'two-phase-commit']]);
const nemesisAliases: Aliases = new Map(Object.entries({ crash: 'kill', skew: 'clock', 'clock-skew': 'clock' }));

/** Translates Jepsen's flag `test-count` to `seeds`. Flag names are given without the leading dashes. */
export const currentFlagName = (flag: string): string => (flag === 'test-count' ? 'seeds' : flag);

/** Resolves the name before any colon. A key of `defined` is no alias, because a configuration may use any name. */
const resolveName = (known: Aliases, text: string, defined: object): string =>
  text.replace(/^[^:]+/, (name) => (Object.hasOwn(defined, name) ? name : (known.get(name) ?? name)));

/** Resolves the alias in `2pc` or `2pc:BUG`, unless one of `systems` has that name. */
export const currentSystemName = (text: string, systems: object = {}): string =>
  resolveName(systemAliases, text, systems);

/** Resolves the alias in `crash` or `crash:primary`, unless one of `nemeses` has that name. */
export const currentNemesisName = (text: string, nemeses: object = {}): string =>
  resolveName(nemesisAliases, text, nemeses);
