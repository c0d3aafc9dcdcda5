/** Checks the layout of the pages that report.slow.test.ts omits. */
import { afterAll, beforeAll, describe } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { whyNoBrowser } from './chromium.ts';
import { allPages, sampledPages, testLayout } from './layout-checks.ts';
import { Pages } from './pages.ts';

describe('the page of a run, opened from disk', needs(whyNoBrowser), () => {
  let pages: Pages;
  beforeAll(async () => {
    pages = await Pages.open(allPages);
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  const names = Object.keys(allPages).filter((name) => !sampledPages.includes(name));
  testLayout(names, (name, query) => pages.visit(name, query));
});
