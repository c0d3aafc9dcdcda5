/**
 * The HTML skeleton shared by all pages. A page is one self-contained file. Its Content Security Policy allows only the
 * embedded script and stylesheet, identified by hash, and forbids external requests. Even a value that markup.ts failed
 * to escape could therefore neither run nor send data anywhere.
 */
import { createHash } from 'node:crypto';
import { capitalize } from '../../src/core/format.ts';
import { type Content, type Markup, html, scriptElement, styleElement } from './markup.ts';
import { linkInResults } from './results-link.ts';

export interface PageContent {
  readonly title: string;
  /** The CSS class of the body element. */
  readonly bodyClass: string;
  readonly stylesheet: string;
  readonly script: string;
  /** Whether the script may send requests to the server that served the page. */
  readonly isServed?: boolean;
  /** The text of the skip link for keyboard users. */
  readonly skipLink: string;
  /**
   * The run's path in the results folder, if the page belongs to a run. The logo then links to the index of all runs.
   */
  readonly runName?: string;
  /** The breadcrumb next to the logo. */
  readonly breadcrumb: string;
  /** The main content. Each `<section>` in it that has an id gets a navigation link. */
  readonly main: Markup;
  readonly footer: Content;
}

export function renderDocument(page: PageContent): string {
  const requests = page.isServed === true ? "connect-src 'self'; " : '';
  const document = html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta
          http-equiv="Content-Security-Policy"
          content="default-src 'none'; ${requests}style-src ${hash(page.stylesheet)}; script-src ${hash(page.script)}; img-src data:; base-uri 'none'; form-action 'none'"
        />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="referrer" content="no-referrer" />
        <title>${page.title} · harness</title>
        <link rel="icon" href="data:," />
        ${styleElement(page.stylesheet)}
      </head>
      <body class="${page.bodyClass}">
        <a class="sr" href="#main">${page.skipLink}</a>
        <header class="top">
          <div class="wrap">
            ${brand(page)}
            <span class="crumb">${page.breadcrumb}</span>
            <nav aria-label="Sections">${sectionLinks(page.main)}</nav>
          </div>
        </header>
        <main id="main" class="wrap">${page.main}</main>
        <footer class="wrap">${page.footer}</footer>
        <div id="tooltip" role="tooltip" hidden></div>
        ${scriptElement(page.script)}
      </body>
    </html> `;
  return document.toString();
}

/**
 * Links to the sections in page order. A link is named by the section's `data-nav` attribute, or else by its id. Text
 * from a run cannot add a link, because its `<` is escaped.
 */
const sectionLinks = (main: Markup): readonly Markup[] =>
  [...main.toString().matchAll(/<section\s[^>]*>/g)].flatMap(([tag]) => {
    const id = /\sid="([\w-]+)"/.exec(tag)?.[1];
    if (id === undefined) return [];
    const title = /\sdata-nav="([\w -]+)"/.exec(tag)?.[1] ?? capitalize(id.replaceAll('-', ' '));
    return html`<a href="#${id}">${title}</a>`;
  });

const brand = ({ runName }: PageContent): Markup =>
  runName === undefined
    ? html`<span class="brand">${logo}harness</span>`
    : html`<a class="brand" title="All runs" ${linkInResults(runName, 'index.html')}
        >${logo}<span>harness</span><span class="back">‹ All runs</span></a
      >`;

const hash = (asset: string): string => `'sha256-${createHash('sha256').update(asset).digest('base64')}'`;

const logo = html`<svg viewBox="0 0 18 18" aria-hidden="true">
  <path d="M3 2.5v13M15 2.5v13M3 9h4.2M10.8 9H15" />
  <circle cx="9" cy="9" r="1.9" />
</svg>`;
