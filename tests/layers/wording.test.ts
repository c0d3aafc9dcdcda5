import { describe, expect, it } from 'vitest';
import { loadSources, openCanaries } from './program.ts';
import { findOwnMatches, listNativeStrings } from './wording.ts';

/** The files that may match harness's own sentences, each with its reason. */
const exceptions: { readonly [path: string]: string } = {
  'src/cli/commands/list-claims.ts': 'recognizes the pages that earlier versions have generated',
  'src/environments/quoted-exit.ts': 'reads the output that a finding quotes',
  'src/environments/simulation/program/program-node.ts':
    'skips a notice of an SDK, whose words harness happens to use too',
  'src/stored/history.ts': 'derives facts from the wording of stored runs',
  'src/stored/names.ts': 'upgrades the commands and the titles of stored runs',
  'src/stored/report-identity.ts': 'reads the repeat commands of stored runs',
  'src/stored/shard.ts': 'derives facts from the wording of stored shards',
};

/** The files that may apply a pattern to a field such as `title`, but may not match a phrase, each with its reason. */
const fieldExceptions: { readonly [path: string]: string } = {
  'src/environments/os/inspect-thread.ts': 'reads the title that Node.js gives a worker',
  'src/environments/supervisor/limitations.ts': 'splits a reason after its first sentence',
  'src/run/explain/incidents/circumstances.ts': 'lowercases the first word of a sentence unless it may be a name',
};

describe("harness's own sentences", () => {
  const program = loadSources();
  const matches = findOwnMatches(program.sources, listNativeStrings());

  it('are matched by no code, so that they can be reworded freely', () => {
    const forbidden = matches.filter(
      ({ path, isOnWording }) => !(path in exceptions || (isOnWording && path in fieldExceptions)),
    );
    expect(forbidden.map(({ path, line, phrase }) => `${path}:${line} matches "${phrase}"`)).toEqual([]);
  });

  it('are still matched by every listed exception', () => {
    expect(
      Object.keys({ ...exceptions, ...fieldExceptions }).filter((path) => !matches.some((one) => one.path === path)),
    ).toEqual([]);
  });
});

describe('the check for own sentences', () => {
  const writer = 'export const text = (n: string) => `${n} lost its unsynced writes. ${n} ok`;';
  const canaries: readonly (readonly [code: string, ...phrases: string[]])[] = [
    ["export const a = (s: string) => s.includes('lost its');", 'lost its'],
    ['export const a = (s: string) => /^\\S+ lost (?:its|the)/.test(s);', ' lost '],
    ["const end = 'unsynced writes.'; export const a = (s: string) => s.endsWith(end);", 'unsynced writes'],
    ['export const a = (n: string) => new RegExp(`${n} lost`);', ' lost'],
    ["export const a = (s: string) => s.includes('in the supervisor');", 'in the supervisor'],
    ["export const a = (s: string) => s.includes('No space left');"],
    ['export const a = (s: string) => /lost its/i.test(s);'],
    ["export const a = (s: string) => s.startsWith('lost');"],
    ["export const a = (run: any) => /\\((\\S+)\\)/.exec(run.findings[0]?.text ?? '');", '/\\((\\S+)\\)/'],
    ["export const a = (title: string, bug: string) => title.replace(` (bug ${bug})`, '');", ' (bug '],
    ["export const a = ({ reason }: any) => reason.replaceAll(/\\d+/g, '#');", '/\\d+/g'],
    ["export const a = ({ headline }: any) => headline.split('\\n')[0].replace(/\\.$/, '');"],
    ["export const a = (name: string) => name.endsWith(' ok');", ' ok'],
    ["export const a = (verdict: any) => verdict.detail.replace(/;.*/, '');", '/;.*/'],
    ['export const a = (reason: string, bug: string) => reason.includes(bug);', '${bug}'],
    ['export const a = (message: string) => /^\\S+ (.*?)[.:]/.exec(message);', '/^\\S+ (.*?)[.:]/'],
    ['export const a = (error: Error) => /ECONN(?:RESET|REFUSED)/.test(error.message);'],
  ];
  using program = openCanaries([writer, ...canaries.map(([code]) => code)].map((text) => ({ path: 'src/x.ts', text })));
  const found = canaries.map((_, index) =>
    findOwnMatches(
      program.sources.filter((__, at) => at === 0 || at === index + 1),
      ['"written in the supervisor"'],
    ),
  );

  it.each(canaries.map(([code, ...phrases], index) => ({ code, phrases, index })))('reads $code', (one) => {
    expect(found[one.index]?.map(({ phrase }) => phrase)).toEqual(one.phrases);
  });
});
