/** The running tests on the page of `harness serve`. */
const css = String.raw;

export const runningStyle: string = css`
  .notice span {
    display: block;
    margin-top: 24px;
  }
  .running {
    margin-top: 44px;
  }
  .running article {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: 12px 32px;
    align-items: center;
    margin-top: 12px;
    padding: 14px 18px;
  }
  .running progress {
    width: 100%;
    height: 5px;
    margin-top: 8px;
    accent-color: var(--focus);
  }
  .running dl {
    display: grid;
    grid-template-columns: 1fr 1fr 1.6fr 3fr;
    gap: 8px 20px;
  }
  .running dt {
    font-size: 12px;
    color: var(--ink-3);
  }
  .running dd {
    font-weight: 500;
  }

  @media screen and (max-width: 720px) {
    .running article {
      grid-template-columns: minmax(0, 1fr);
    }
    .running dl {
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    }
  }
`;
