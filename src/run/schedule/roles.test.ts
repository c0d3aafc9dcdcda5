import { expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { noLimits } from '../../nemesis/bounds.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { parseSelection, readSelection, withRoles } from './selection.ts';
import { chooseByRole } from '../../nemesis/targets.ts';
import { makeView } from '../../nemesis/testing/view.ts';

const blot: Nemesis = {
  name: 'blot',
  summary: '',
  needs: ['kill'],
  variants: [{ name: 'one', summary: '', minimumNodes: 1, plan: () => null }],
  ofRole: (role) => ({ name: role, summary: `The ${role}.`, minimumNodes: 1, plan: () => null }),
};

const { ofRole: _aimless, ...dry } = { ...blot, name: 'dry' };

const namesIn = (text: string, roles?: readonly string[]): readonly string[] =>
  readSelection(text.split(','), withRoles({ blot, dry }, roles), 5).flatMap(({ variants }) =>
    variants.map(({ name }) => name),
  );

test('a nemesis that can target roles has a variant for each role that the system names', () => {
  expect(namesIn('blot', ['scribe', 'reader'])).toEqual(['one', 'scribe', 'reader']);
  expect(namesIn('blot:reader', ['scribe', 'reader'])).toEqual(['reader']);
  expect(namesIn('blot')).toEqual(['one']);
  expect(namesIn('dry', ['scribe'])).toEqual(['one']);
  expect(() => namesIn('blot:scribe')).toThrow('Unknown variant of blot "scribe"');
  expect(() => namesIn('blot:scrib', ['scribe'])).toThrow('Did you mean scribe? Known: one, scribe.');
});

test('`all` includes the role variants', () => {
  const context = {
    nodeCount: 3,
    environment: { name: 'sim', faults: new Set(['kill'] as const) },
    system: { name: 'ledger', hasMembership: false },
    assumes: noLimits,
  };
  const [selection] = parseSelection(['all'], withRoles({ blot }, ['scribe']), context);

  expect(selection?.variants.map(({ name }) => name)).toEqual(['one', 'scribe']);
});

test('a role belongs to the node that reports it in the highest known term', () => {
  const inspections = {
    n1: { role: 'scribe', term: 1 },
    n2: { role: 'reader', term: 2 },
    n3: { role: 'scribe', term: 2 },
    n4: { role: 'scribe', term: 2 },
  };
  const chosen = new Set(
    Array.from({ length: 40 }, (_, seed) => {
      const view = makeView(5, { seed, inspections });
      return chooseByRole('scribe', view, view.nodes)?.join(' ');
    }),
  );
  const view = makeView(5, { inspections });

  expect(chosen).toEqual(new Set(['n3', 'n4']));
  expect(chooseByRole('reader', view, view.nodes)).toEqual(['n2']);
  expect(chooseByRole('scribe', view, ['n1', 'n2', 'n4'] as NodeId[])).toEqual(['n4']);
  // If no such node is available, there is no fallback to another target.
  expect(chooseByRole('scribe', view, ['n1'] as NodeId[])).toBeNull();
  expect(chooseByRole('binder', view, view.nodes)).toBeNull();
});
