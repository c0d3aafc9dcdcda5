import type { PageWindow } from './dom.ts';

/** Applies `?theme=dark` or `?theme=light`, which overrides the system setting. */
export function applyTheme({ location, document }: PageWindow): void {
  const [, theme] = /[?&]theme=(dark|light)\b/.exec(location.search) ?? [];
  if (theme !== undefined) document.documentElement.setAttribute('data-theme', theme);
}
