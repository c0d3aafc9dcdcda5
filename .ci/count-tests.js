// A Vitest reporter that appends "PASSED FAILED SECONDS FILE" to the file $COUNTS after each test file. Skipped tests
// count as failed, because a suite that silently skips would pass without testing anything. The exceptions are skips
// whose reason matches the pattern $MAY_LACK, or names the recorded histories in ../shared/data. At least $MIN_PASSED
// tests must pass.
import { appendFileSync } from 'node:fs';
import { findSkipReason } from '../scripts/skip-reasons.js';

const { COUNTS, MAY_LACK, MIN_PASSED = '1' } = process.env;
const acceptedReasons = new RegExp(['shared/data', MAY_LACK].filter(Boolean).join('|'));

function record(name, passed, failures, milliseconds = 0) {
  for (const failure of failures) console.log(`FAIL  ${name}: ${failure}`);
  appendFileSync(COUNTS, `${passed} ${failures.length} ${Math.round(milliseconds / 1000)} ${name}\n`);
}

export default class CountTests {
  #passed = 0;

  /** Vitest prints errors only at its end, so they would be lost if a long run were stopped. */
  onTestCaseResult(test) {
    for (const { message, diff = '' } of test.result().errors ?? [])
      console.log(`${test.fullName}: ${message}\n${diff}`.slice(0, 4000));
  }

  onTestModuleEnd(module) {
    let passed = 0;
    const failures = [module, ...module.children.allSuites()].flatMap((suite) =>
      suite.errors().map(({ message }) => message),
    );
    for (const test of module.children.allTests()) {
      const { state } = test.result();
      const reason = findSkipReason(test) ?? 'no reason given';
      if (state === 'passed') passed += 1;
      else if (state === 'failed') failures.push(test.fullName);
      else if (!acceptedReasons.test(reason)) failures.push(`${state} (${reason}): ${test.fullName}`);
    }
    const { collectDuration, duration } = module.diagnostic();
    record(module.relativeModuleId, passed, failures, collectDuration + duration);
    this.#passed += passed;
  }

  onTestRunEnd() {
    if (this.#passed < Number(MIN_PASSED))
      record('vitest', 0, [`${this.#passed} tests passed, but at least ${MIN_PASSED} must`]);
  }
}
