// A Vitest reporter that writes "PASSED FAILED" to the file $COUNTS. Skipped tests count as failed, because a suite that
// silently skips would pass without testing anything. The exceptions are skips whose reason matches the pattern
// $MAY_LACK, or names the recorded histories in ../shared/data. At least $MIN_PASSED tests must pass.
import { writeFileSync } from 'node:fs';
import { findSkipReason } from '../scripts/skip-reasons.js';

const { COUNTS, MAY_LACK, MIN_PASSED = '1' } = process.env;
const acceptedReasons = new RegExp(['shared/data', MAY_LACK].filter(Boolean).join('|'));

export default class CountTests {
  /** Vitest prints errors only at its end, so they would be lost if a long run were stopped. */
  onTestCaseResult(test) {
    for (const { message, diff = '' } of test.result().errors ?? [])
      console.log(`${test.fullName}: ${message}\n${diff}`.slice(0, 4000));
  }

  onTestRunEnd(modules, unhandledErrors) {
    let passed = 0;
    const failures = unhandledErrors.map(({ message }) => `unhandled error: ${message}`);
    for (const module of modules) {
      const file = module.relativeModuleId;
      for (const suite of [module, ...module.children.allSuites()])
        for (const { message } of suite.errors()) failures.push(`${file} failed outside its tests: ${message}`);
      for (const test of module.children.allTests()) {
        const { state } = test.result();
        const reason = findSkipReason(test) ?? 'no reason given';
        if (state === 'passed') passed += 1;
        else if (state === 'failed') failures.push(`${file}: ${test.fullName}`);
        else if (!acceptedReasons.test(reason)) failures.push(`${file}: ${state} (${reason}): ${test.fullName}`);
      }
    }
    if (passed < Number(MIN_PASSED)) failures.push(`${passed} tests passed, but at least ${MIN_PASSED} must`);
    for (const failure of failures) console.log(`FAIL  ${failure}`);
    writeFileSync(COUNTS, `${passed} ${failures.length}\n`);
  }
}
