import { expect, it, test } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { splitSettings } from '../../core/options/settings.ts';
import type { Claim } from '../../protocol/claim.ts';
import type { System } from '../../protocol/system.ts';
import { parseSettings, systemOptionSets } from './options.ts';

const parsed = (fallback: number, setting: string) =>
  parseSettings(splitSettings([setting]), [
    { owner: 'workload', definitions: [{ name: 'writes', summary: 'Share of writes.', fallback, range: [0, 1] }] },
  ]).workload;

it('an option accepts a fraction if its default has one', () => {
  expect(parsed(0.5, 'writes=0.2')).toEqual({ writes: 0.2 });
  expect(() => parsed(1, 'writes=0.2')).toThrow('--set writes must be a whole number from 0 to 1; got "0.2".');
});

it('an option for a path rejects the contents of a PEM file without quoting them', () => {
  const definitions = [{ name: 'key', summary: 'A key.', fallback: '', file: true }];
  expect(() => parseSettings({ key: '-----BEGIN PRIVATE KEY-----' }, [{ owner: 'system', definitions }])).toThrow(
    /^--set key must be the path of a file, not its contents\.$/,
  );
});

const claim: Claim = { model: 'linearizable', operations: ['read'], assumes: {}, live: () => [] };

const desk: Pick<System, 'options' | 'combinations' | 'claims'> = {
  options: [
    { name: 'drawers', summary: 'How many.', fallback: 3, range: [1, 9] },
    { name: 'wood', summary: 'Which.', fallback: 'oak', choices: ['ash', 'oak', 'elm'] },
    { name: 'lamp', summary: 'Whether.', fallback: 'on', choices: ['on', 'off'] },
  ],
  combinations: [{ drawers: 1, lamp: 'off' }, { drawers: 9 }],
  claims({ values }, nodes) {
    if (Number(values['drawers']) > nodes.length) throw new UsageError('This many drawers need more nodes.');
    return values['lamp'] === 'off' ? [] : [claim];
  },
};

test('option sets are the defaults, each alternative choice, and the declared combinations', () => {
  const titles = systemOptionSets(desk, nodeNames(9)).map(({ title }) => title);
  expect(titles).toEqual(['defaults', 'wood=ash', 'wood=elm', 'lamp=off', 'drawers=1 lamp=off', 'drawers=9']);
});

test('each option set has the claims that apply to it', () => {
  const claims = systemOptionSets(desk, nodeNames(9)).map((set) => set.claims.length);
  expect(claims).toEqual([1, 1, 1, 0, 0, 1]);
});

test('option sets that need more nodes are omitted, and other errors propagate', () => {
  expect(systemOptionSets(desk, nodeNames(5)).map(({ title }) => title)).not.toContain('drawers=9');
  const broken = { ...desk, claims: () => claimsOf() };
  expect(() => systemOptionSets(broken, nodeNames(5))).toThrow('a bug');
});

function claimsOf(): readonly Claim[] {
  throw new Error('a bug');
}

it.each([
  [{ fallback: 'on', choices: ['on', 'off'] }, false, 'off'],
  [{ fallback: 'off', choices: ['auto', 'on', 'off'] }, 'true', 'on'],
  [{ fallback: 'on', choices: ['on', 'true'] }, 'true', 'true'],
  [{ fallback: false }, 'on', true],
])('the option %j takes %j as %j', (definition, given, value) => {
  const definitions = [{ name: 'repair', summary: '', ...definition }];
  expect(parseSettings({ repair: given }, [{ owner: 'system', definitions }]).system).toEqual({ repair: value });
});
