import { expect, it } from 'vitest';
import { parseRequest } from './request.ts';

const known = ['models', 'models:unique', 'sets'];
const parse = (...args: string[]) => parseRequest(args, known, 7);

it('runs every engine a million times by default, and honors the flags', () => {
  expect(parse()).toEqual({ names: known, count: 1_000_000, first: 7 });
  expect(parse('--engine', 'models', '--count', '20', '--seed', '0')).toEqual({
    names: ['models', 'models:unique'],
    count: 20,
    first: 0,
  });
});

it('prints the usage for --help', () => {
  expect(parse('--help')).toEqual({
    text: expect.stringMatching(/^npm run fuzz -- [^]*Engines: models, models:unique, sets$/) as string,
    exitCode: 0,
  });
});

it.each([
  [['--cuont', '3'], /^Unknown option '--cuont'/],
  [['--engine', 'x'], /^Unknown engine "x"\. Known: models, models:unique, sets\.$/],
  [['--count', 'many'], /^--count must be a positive integer; got "many"\.$/],
  [['--count', '0'], /^--count must be/],
  [['--seed', '1e3'], /^--seed must be a non-negative integer; got "1e3"\.$/],
])('rejects %j', (words, text) => {
  expect(parse(...words)).toEqual({ text: expect.stringMatching(text) as string, exitCode: 254 });
});
