/**
 * Selects the number of random cases per test: `few` in `.ci/run`, which sets SAMPLES=few, `more` in
 * `npm run test:slow`, and `many` in the nightly `npm run test:random`. All three commands run the `*.random.test.ts`
 * files. Extended tests choose their samples in the same way. Set KNOSSOS_RUNS=1000000 to override the number
 * for a long fuzz run.
 */
const given = process.env['KNOSSOS_RUNS'];
const wanted = process.env['SAMPLES'];

/** Whether the sample is large enough that rare cases can be expected to occur. */
export const isLargeSample: boolean = given !== undefined || wanted === 'many';

export const sampleSize = (few: number, more: number, many: number): number =>
  Number(given ?? (wanted === 'many' ? many : wanted === 'more' ? more : few));
