/** What `harness serve` adds to the page: the tests that are running. The page script fills it. */
import { type Markup, html } from '../html/markup.ts';

/** The script copies the article for each test. */
export const running: Markup = html`<div data-running>
  <p class="news" role="status">
    <span data-new hidden>There are new results. <a href="">Show them</a></span>
    <span data-gone hidden>harness serve has ended, so this page is no longer renewed.</span>
  </p>
  <section class="running" aria-labelledby="running-title" data-tests hidden>
    <h2 id="running-title">Running now</h2>
    <div data-list></div>
    <article class="card" data-test hidden>
      <div>
        <h3 data-field="title"></h3>
        <p class="sub"><span data-field="about"></span> · <span data-field="status"></span></p>
        <progress max="1" value="0" aria-label="Part of the main phase that is over"></progress>
      </div>
      <dl>
        <div>
          <dt>Operations</dt>
          <dd data-field="operations"></dd>
        </div>
        <div>
          <dt>Rate</dt>
          <dd data-field="rate"></dd>
        </div>
        <div>
          <dt>ok · fail · info</dt>
          <dd data-field="outcomes"></dd>
        </div>
        <div>
          <dt>Active faults</dt>
          <dd data-field="faults"></dd>
        </div>
      </dl>
    </article>
  </section>
</div>`;
