import { expect, test } from 'vitest';
import { plotted, read, write } from '../../plots/testing/plotted.ts';
import { applyQuery, formatQuery } from './view-address.ts';
import { ViewState } from './view-state.ts';

function restored(query: string): ViewState {
  const state = new ViewState(plotted([read(0, 1, 2), { ...write(3, 3, 4), key: 'a&b' }]), 10);
  applyQuery(query, state);
  return state;
}

test('the range and every filter survive the URL, and so do other parameters', () => {
  const query = '?theme=dark&from=2.5&to=3.25&process=3&key=%22a%26b%22&f=write&outcome=ok&search=e+1';
  const state = restored(query);
  expect([state.range, [...state.matching]]).toEqual([{ from: 2.5, to: 3.25 }, [1]]);
  expect(formatQuery('?theme=dark', state)).toBe(query);
});

test.each(['?from=3&to=1', '?from=x&to=Infinity', '?from=-5&to=99', '?process=7&key=z&f=cas&outcome=toString'])(
  '%s shows everything',
  (query) => {
    expect(formatQuery(query, restored(query))).toBe('');
  },
);
