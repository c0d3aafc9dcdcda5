import type { PageWindow } from './dom.ts';

/** Applies `?theme=dark` or `?theme=light`, which overrides the system setting. */
export function applyTheme({ location, document }: PageWindow): void {
  const [, theme] = /[?&]theme=(dark|light)\b/.exec(location.search) ?? [];
  if (theme !== undefined) document.documentElement.setAttribute('data-theme', theme);
}

export function currentTheme(page: PageWindow): 'light' | 'dark' {
  const chosen = page.document.documentElement.dataset['theme'];
  const isDark = chosen === undefined ? page.matchMedia('(prefers-color-scheme: dark)').matches : chosen === 'dark';
  return isDark ? 'dark' : 'light';
}
