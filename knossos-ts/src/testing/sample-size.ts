/**
 * The number of random cases per test: few in `npm test`, more in `npm run test:slow`, and many in the nightly `npm run
 * test:random`. All three run the `*.random.test.ts` files. KNOSSOS_RUNS=1000000 turns them into a long fuzz run.
 */
const given = process.env['KNOSSOS_RUNS'];
const wanted = process.env['SAMPLES'];

/** Whether the sample is large enough to expect rare cases in it. */
export const isLargeSample: boolean = given !== undefined || wanted === 'many';

export const sampleSize = (few: number, more: number, many: number): number =>
  Number(given ?? (wanted === 'many' ? many : wanted === 'more' ? more : few));
