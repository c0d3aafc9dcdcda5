/** A Vitest reporter that prints why tests were skipped. The default reporter only counts them. */

/**
 * Returns the reason that the test gave to `needs` or `skip`.
 * @param {import('vitest/node').TestCase} test
 * @returns {string | undefined}
 */
export function findSkipReason(test) {
  const result = test.result();
  return result.state === 'skipped' ? (result.note ?? test.meta().skipReason) : undefined;
}

export default class SkipReasons {
  /** @param {readonly import('vitest/node').TestModule[]} modules */
  onTestRunEnd(modules) {
    const reasons = modules.flatMap(({ children }) =>
      [...children.allTests()].flatMap((test) => findSkipReason(test) ?? []),
    );
    for (const reason of new Set(reasons)) {
      const count = reasons.filter((other) => other === reason).length;
      console.log(`Skipped ${count} ${count === 1 ? 'test' : 'tests'}: ${reason}`);
    }
  }
}
