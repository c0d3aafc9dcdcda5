import { describe, expect, it } from 'vitest';
import { loadSources, openCanaries } from './program.ts';
import { findImpurities, isPure, pureLayers } from './purity.ts';

describe('the pure layers', () => {
  const program = loadSources();

  it('use no clock, randomness, timers or host APIs', () => {
    expect(findImpurities(program)).toEqual([]);
  });

  it('each contain at least one checked file', () => {
    const pure = program.sources.map(({ path }) => path).filter(isPure);
    expect(pureLayers.filter((layer) => !pure.some((path) => path.startsWith(layer)))).toEqual([]);
  });
});

/** One line of code, and the names that must be reported in it. */
const canaries: readonly (readonly [code: string, ...names: string[]])[] = [
  ['export const a = Date.now();', 'Date'],
  ['export const a = (d: Date) => d;', 'Date'],
  ['const D = Date; export const a = new D();', 'Date'],
  ['export const a = Math.random();', 'Math'],
  ["export const a = Math['random']();", 'Math'],
  ['export const { random } = Math;', 'Math'],
  ['const m = Math; export const a = m.random();', 'Math'],
  ['export const a = setTimeout(() => {}, 1);', 'setTimeout'],
  ['export const a = setInterval(() => {}, 1);', 'setInterval'],
  ['export const a = setImmediate(() => {});', 'setImmediate'],
  ['export const a = () => queueMicrotask(() => {});', 'queueMicrotask'],
  ['export const a = process.hrtime();', 'process', 'hrtime'],
  ['export const a = performance.now();', 'performance', 'now'],
  ['export const a = crypto.randomUUID();', 'crypto', 'randomUUID'],
  ["export const a = fetch('http://localhost');", 'fetch'],
  ["export const a = new Function('return 1');", 'Function'],
  ["export const a = eval('1');", 'eval'],
  ['export const a = globalThis.Date;', 'globalThis', 'Date'],
  ["export const a = globalThis['Date'];", 'globalThis'],
  ["export const a = Buffer.from('');", 'Buffer', 'from'],
  ['export const a = console.log;', 'console', 'log'],
  ['export const a = structuredClone(1);', 'structuredClone'],
  ["export const a = require('node:fs');", 'require'],
  ['export const a = __dirname;', '__dirname'],
  ['Error.captureStackTrace({});', 'captureStackTrace'],
  ['export const a = new WeakRef({});', 'WeakRef'],
  ["export const a = 'a'.localeCompare('b');", 'localeCompare'],

  ['export const a = (process: number, performance: string) => [process, performance];'],
  ['export const a = { process: 1, Date: 2 };'],
  ['export const a = Math.max(1, 2);'],
  ['// Date.now()\nexport const a = "Math.random()";'],
  ['export const a = new Map([[1, JSON.stringify({})]]).size;'],
];

describe('the purity check', () => {
  const path = 'systems/x.ts';
  using program = openCanaries(canaries.map(([text]) => ({ path, text })));
  const { checker } = program;
  const reported = program.sources.map((source) => findImpurities({ sources: [source], checker }));

  it.each(canaries.map(([code, ...names], index) => ({ code, names, found: reported[index] })))(
    'reports $names in $code',
    ({ names, found }) => {
      expect(found).toEqual(names.map((name) => `${path}:1 ${name}`));
    },
  );

  it('covers production code in every pure layer, and nothing else', () => {
    const text = 'export const a = Date.now();';
    const paths = [
      ...pureLayers.map((layer) => `${layer}x.ts`),
      'systems/x.test.ts',
      'src/core/testing/x.ts',
      'src/cli/x.ts',
    ];
    using files = openCanaries(paths.map((file) => ({ path: file, text })));
    expect(findImpurities(files)).toEqual(pureLayers.map((layer) => `${layer}x.ts:1 Date`));
  });
});
