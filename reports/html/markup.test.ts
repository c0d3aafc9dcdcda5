import { describe, expect, test } from 'vitest';
import { attacks } from '../testing/hostile.ts';
import { dataElement, escapeText, html, scriptElement, styleElement } from './markup.ts';

describe('html', () => {
  test('escapes interpolated text in elements and in attributes', () => {
    const attack = `<b title="x" id='y'>&\``;
    expect(html`<i title="${attack}">${attack}</i>`.toString()).toBe(
      '<i title="&lt;b title=&quot;x&quot; id=&#39;y&#39;&gt;&amp;&#96;">&lt;b title=&quot;x&quot; id=&#39;y&#39;&gt;&amp;&#96;</i>',
    );
  });

  test('keeps nested markup, joins lists, and omits null and false', () => {
    const items = ['a', '<'].map((item) => html`<b>${item}</b>`);
    expect(html`<i>${items}${null}${false}${0}</i>`.toString()).toBe('<i><b>a</b><b>&lt;</b>0</i>');
  });

  test('truncates long text and notes the omitted length', () => {
    const text = escapeText('<'.repeat(1_000_000));
    expect(text.endsWith('… (998,000 more characters)')).toBe(true);
    expect(text.length).toBeLessThan(10_000);
  });

  test('keeps newlines and tabs, and escapes other invisible characters', () => {
    expect(escapeText('a\n\tb\u2028c\u202ed\u0000')).toBe('a\n\tb\\u2028c\\u202ed\\u0000');
  });
});

test('embedded data cannot close its script element, and round-trips', () => {
  const [, opening, data, closing] =
    /^(<script .*?>)(.*)(<\/script>)$/s.exec(dataElement('data-x', attacks).toString()) ?? [];
  expect([opening, closing]).toEqual(['<script type="application/json" data-x>', '</script>']);
  expect(data).not.toMatch(/[<>&\u2028\u2029]/);
  expect(JSON.parse(data ?? '')).toEqual(attacks);
});

describe('an asset', () => {
  test('is embedded unchanged, so that its hash matches', () => {
    expect(scriptElement('1 < 2 && "a"').toString()).toBe('<script>1 < 2 && "a"</script>');
    expect(styleElement('a > b {}').toString()).toBe('<style>a > b {}</style>');
  });

  test('is rejected if it would close its element', () => {
    expect(() => scriptElement('const a = "</script>"')).toThrow('An embedded asset would close its element early');
  });
});
