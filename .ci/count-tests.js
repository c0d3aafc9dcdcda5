// A Vitest reporter that appends "PASSED FAILED SECONDS FILE" to the file $COUNTS after each test file. Skipped tests
// count as failed, because a suite that silently skips would pass without testing anything. The exceptions are skips
// whose reason matches the pattern $MAY_LACK, or names the recorded histories in ../shared/data. At least $MIN_PASSED
// tests must pass. A file in which every test has passed is also remembered, so that a resumed run can leave it out.
import { appendFileSync } from 'node:fs';
import { findSkipReason } from '../scripts/skip-reasons.js';
import { rememberPass } from './passes.js';

const { COUNTS, MAY_LACK, MIN_PASSED = '1' } = process.env;
const acceptedReasons = new RegExp(['shared/data', MAY_LACK].filter(Boolean).join('|'));

/** Appends a line to $COUNTS, and returns it. */
function record(name, passed, failures, milliseconds = 0) {
  for (const failure of failures) console.log(`FAIL  ${name}: ${failure}`);
  const counts = `${passed} ${failures.length} ${Math.round(milliseconds / 1000)} ${name}\n`;
  appendFileSync(COUNTS, counts);
  return counts;
}

export default class CountTests {
  #passed = 0;
  #vitest;

  onInit(vitest) {
    this.#vitest = vitest;
  }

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
    const tests = [...module.children.allTests()];
    for (const test of tests) {
      const { state } = test.result();
      const reason = findSkipReason(test) ?? 'no reason given';
      if (state === 'passed') passed += 1;
      else if (state === 'failed') failures.push(test.fullName);
      else if (!acceptedReasons.test(reason)) failures.push(`${state} (${reason}): ${test.fullName}`);
    }
    const { collectDuration, duration } = module.diagnostic();
    const counts = record(module.relativeModuleId, passed, failures, collectDuration + duration);
    this.#passed += passed;
    // An unhandled error fails the run without failing a test, so a resumed run must meet it again.
    const hasErrors = failures.length > 0 || this.#vitest.state.getUnhandledErrors().length > 0;
    if (!hasErrors && passed === tests.length) rememberPass(module.relativeModuleId, counts);
  }

  onTestRunEnd() {
    if (this.#passed < Number(MIN_PASSED))
      record('vitest', 0, [`${this.#passed} tests passed, but at least ${MIN_PASSED} must`]);
  }
}
