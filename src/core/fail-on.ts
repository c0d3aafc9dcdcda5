/** The kinds of excused events that `--fail-on` turns into failures. src/report/excuses.ts describes them. */
export const failOnChoices = ['crash', 'down', 'status'] as const;

export type FailOn = (typeof failOnChoices)[number];
