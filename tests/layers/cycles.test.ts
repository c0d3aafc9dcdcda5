import { expect, it } from 'vitest';
import { findCycles } from './cycles.ts';
import { isTest, loadSources } from './program.ts';
import { type Reference, findReferences } from './references.ts';
import { resolveTarget } from './rules.ts';

const references = loadSources()
  .sources.filter(({ path }) => /^(?:src|reports|knossos-ts\/src)\//.test(path) && !isTest(path))
  .flatMap(findReferences);

it('no sibling folders import each other, at any depth', () => {
  expect(findCycles(references)).toEqual([]);
});

it('the campaigns do not import each other', () => {
  const campaignOf = (path: string) => /^src\/campaigns\/(test|explore|sweep|matrix|replay)\//.exec(path)?.[1];
  const crossing = references.filter(({ from, specifier }) => {
    const own = campaignOf(from);
    const other = campaignOf(resolveTarget(from, specifier ?? ''));
    return own !== undefined && other !== undefined && own !== other;
  });
  expect(crossing).toEqual([]);
});

it('only the trial calls the engine', () => {
  const callers = references.filter(({ from, specifier }) =>
    ['src/run/run.ts', 'src/run/record.ts'].includes(resolveTarget(from, specifier ?? '')),
  );
  expect(callers.map(({ from }) => from).toSorted()).toEqual(['src/campaigns/trial.ts', 'src/run/run.ts']);
});

const typeImport = (from: string, specifier: string): Reference => ({ from, specifier, kind: 'type', line: 1 });

it('finds a cycle of type imports that passes through nested folders and a loose file', () => {
  const chain = [typeImport('src/x/a/deep/1.ts', '../../b/2.ts'), typeImport('src/x/b/3.ts', '../loose.ts')];
  expect(findCycles(chain)).toEqual([]);
  expect(findCycles([...chain, typeImport('src/x/loose.ts', './a/4.ts')])).toEqual([
    [
      'src/x/a/deep/1.ts:1 imports src/x/b/2.ts',
      'src/x/b/3.ts:1 imports src/x/loose.ts',
      'src/x/loose.ts:1 imports src/x/a/4.ts',
    ],
  ]);
});
