import { expect, it } from 'vitest';
import { splitSettings } from './settings.ts';

it('splits settings only at the commas that precede a name', () => {
  expect(splitSettings(['a=1,system.b=x,y', 'c='])).toEqual({ a: '1', 'system.b': 'x,y', c: '' });
});

it.each([
  [['lines'], '--set must be name=value, for example --set keys=10; got "lines".'],
  [['lines=1', 'lines=2'], '--set lines was given twice. Keep one.'],
])('refuses %j', (texts, message) => {
  expect(() => splitSettings(texts)).toThrow(message);
});
