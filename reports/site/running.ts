/** The section of running tests that `harness serve` adds to the page. */
import { type Markup, html } from '../html/markup.ts';

/** The page script copies the `article` template for each running test. */
export const running: Markup = html`<div data-running>
  <p class="notice" role="status">
    <span data-new hidden>New results are available. <a href="">Reload</a></span>
    <span data-disconnected hidden>harness serve has stopped, so this page no longer updates.</span>
  </p>
  <section class="running" aria-labelledby="running-title" data-tests hidden>
    <h2 id="running-title">Running now</h2>
    <div data-list></div>
    <article class="card" data-test hidden>
      <div>
        <h3 data-field="title"></h3>
        <p class="sub"><span data-field="about"></span> · <span data-field="status"></span></p>
        <progress max="1" value="0" aria-label="Progress of the main phase"></progress>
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
