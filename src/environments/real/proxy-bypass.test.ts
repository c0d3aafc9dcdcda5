import { expect, it } from 'vitest';
import { bypassProxy } from './proxy-bypass.ts';

const proxy = { https_proxy: 'http://proxy:3128' };

it('changes nothing without a proxy, or if all hosts already bypass it', () => {
  for (const given of [{}, { ...proxy, no_proxy: '*', NO_PROXY: '*' }]) {
    const variables = { ...given };
    bypassProxy(['10.0.0.1'], variables);
    expect(variables).toEqual(given);
  }
});

it("keeps the user's exceptions in both spellings, and keeps a host until its last cluster is closed", () => {
  const variables = { ...proxy, NO_PROXY: 'intranet' };
  const having = (list: string) => ({ ...proxy, no_proxy: list, NO_PROXY: list });
  const first = bypassProxy(['127.0.0.1', '127.0.0.1'], variables);
  const second = bypassProxy(['127.0.0.1', '10.0.0.1'], variables);
  first();
  expect(variables).toEqual(having('intranet,127.0.0.1,10.0.0.1'));
  second();
  expect(variables).toEqual(having('intranet'));
});
