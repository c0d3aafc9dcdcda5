/** The text parts of an incident: ordering constraints and the counterexample. */
const css = String.raw;

export const incidentsStyle: string = css`
  [data-incident] {
    position: relative;
    overflow: clip;
  }
  [data-incident] figure {
    padding-bottom: 6px;
  }
  .key-choice {
    display: block;
    padding: 6px 28px;
    border-bottom: 1px solid var(--hair);
  }
  article > .sentence,
  .fold > :is(.context, .facts, .files) {
    margin: 0;
    padding: 4px 28px 16px;
  }
  .fold > article {
    margin: 0 12px 12px;
    padding-top: 12px;
    border: 1px solid var(--line);
    border-radius: 8px;
  }
  .sentence {
    font-size: 16px;
    line-height: 1.5;
    max-width: 76ch;
    text-wrap: pretty;
  }
  summary {
    cursor: pointer;
    border-radius: 7px;
  }

  .reasons,
  .transactions,
  .failure {
    padding: 0 28px 16px;
    font-size: 13px;
  }
  .successors {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 40px;
    padding: 16px 28px;
    font-size: 13px;
  }
  .successors svg {
    flex: 0 1 400px;
    min-width: 0;
    overflow: visible;
  }
  .successors > div {
    flex: 1 1 240px;
  }
  .successors p {
    color: var(--ink-2);
  }
  .successors ul {
    margin: 12px 0 0;
    padding: 0;
    columns: 220px;
    list-style: none;
  }
  .reasons li {
    margin-left: 16px;
    list-style: disc;
    padding: 2px 0;
    max-width: 100ch;
    border-radius: 4px;
  }
  .proof-steps {
    padding: 0 28px 16px;
    font-size: 13px;
    overflow-wrap: anywhere;
  }
  .proof-steps ol {
    margin: 6px 0;
    padding-left: 26px;
  }
  .proof-steps li {
    list-style: decimal;
    padding: 2px 0;
  }
  .proof-steps li::marker,
  .proof-steps .conclusion {
    font-weight: 700;
  }
  .proof-steps .in-cycle::marker {
    color: var(--bad);
  }
  .dependency {
    padding: 1px 5px;
    border-radius: 4px;
    background: var(--sunk);
    font: 600 12px var(--mono);
    white-space: nowrap;
  }
  .dependencies {
    padding: 0 28px 16px;
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .proof-steps li.highlighted,
  .reasons li.highlighted,
  .transactions li.highlighted {
    background: var(--sunk);
  }
  .transactions li {
    padding: 6px 0;
    border-top: 1px solid var(--hair);
  }
  .transactions b {
    color: var(--c);
  }
  .transactions b.offending {
    color: var(--bad);
  }
  .transactions small {
    display: block;
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .failure pre {
    margin-top: 6px;
    padding: 10px 12px;
    border-radius: 7px;
    background: var(--sunk);
    font-size: 12px;
    white-space: pre-wrap;
  }

  .token {
    font: 500 0.9em/1 var(--mono);
    letter-spacing: 0;
    padding: 0.12em 0.42em;
    border-radius: 5px;
    cursor: help;
    color: var(--c);
    background: color-mix(in srgb, var(--c) 9%, transparent);
  }
  .token.impossible {
    --c: var(--bad);
    box-shadow: inset 0 0 0 1px var(--c);
  }
  .token.highlighted {
    box-shadow: inset 0 0 0 1.5px var(--c);
  }
  .counterexample {
    border-top: 1px solid var(--hair);
  }
  .counterexample > .sentence {
    padding: 16px 28px;
  }

  .columns {
    border-top: 1px solid var(--hair);
    display: grid;
    grid-template-columns: minmax(0, 1.12fr) minmax(0, 1fr);
  }
  .columns > div {
    padding: 20px 28px 24px;
  }
  .columns > div + div {
    border-left: 1px solid var(--hair);
  }
  .order {
    display: flex;
    gap: 6px;
    margin-top: 16px;
    flex-wrap: wrap;
  }
  .order li {
    flex: 0 1 128px;
    min-width: 84px;
    border: 1px solid var(--line);
    border-top: 3px solid var(--line);
    border-radius: 8px;
    padding: 8px 9px 7px;
    font-size: 12px;
    color: var(--ink-3);
  }
  .order li.done {
    color: var(--ink-2);
    border-top-color: var(--c);
  }
  .order .what {
    font: 500 12px/1.5 var(--mono);
    display: block;
  }
  .order li.done .what {
    color: var(--ink);
  }
  .order .state {
    display: block;
    margin-top: 5px;
    padding-top: 5px;
    border-top: 1px dashed var(--line);
    font-size: 11.5px;
  }
  .order li.now {
    box-shadow: 0 0 0 2px color-mix(in srgb, var(--focus) 40%, transparent);
  }
  .order li.rejected.done {
    border-color: var(--bad);
    background: var(--bad-soft);
    color: var(--bad);
  }
  .order li.rejected.done .what {
    color: var(--bad);
  }
  .order li.rejected.done .state {
    border-color: var(--bad-line);
  }
  .step-controls {
    display: flex;
    gap: 8px;
    margin-top: 14px;
    flex-wrap: wrap;
  }
  .description {
    display: block;
    margin-top: 12px;
    font-size: 12.5px;
    color: var(--ink-2);
    min-height: 1.5em;
  }
  .alternatives {
    margin-top: 12px;
    border: 1px solid var(--line);
    border-radius: 9px;
  }
  .alternatives li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 10px;
    padding: 9px 12px;
    font-size: 13px;
  }
  .alternatives li + li {
    border-top: 1px solid var(--hair);
  }
  .alternatives b {
    font-weight: 500;
    display: block;
  }
  .alternatives .mark {
    margin-top: 2px;
  }
  .why {
    color: var(--ink-2);
    display: block;
    font-size: 12.5px;
  }
  .why .meter .part {
    fill: var(--ink-3);
  }

  .outcome-found .order li.rejected.done {
    background: none;
  }

  @media screen and (max-width: 1000px) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
    .columns > div + div {
      border-left: 0;
      border-top: 1px solid var(--hair);
    }
  }
  @media screen and (max-width: 720px) {
    .key-choice,
    .reasons,
    .dependencies,
    .transactions,
    .failure,
    .counterexample > .sentence,
    article > .sentence,
    .fold > :is(.context, .facts, .files) {
      padding-left: 16px;
      padding-right: 16px;
    }
    .columns > div {
      padding: 16px;
    }
    .order li {
      flex: 1 1 46%;
    }
  }
`;
