// Reads vitest's JSON report and exit status, and writes "PASSED FAILED" to a file. Skipped tests count as failed,
// because a suite that silently skips would pass without testing anything. Tests that need ../shared/data may be
// skipped if that folder is missing.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';

const [report, counts, exitStatus] = process.argv.slice(2);
const { testResults } = JSON.parse(readFileSync(report, 'utf8'));
const dataIsMissing = !existsSync('../shared/data');
const maySkip = (file) => dataIsMissing && readFileSync(file, 'utf8').includes('shared/data');

let passed = 0;
const failures = [];
for (const { name, status, message, assertionResults } of testResults) {
  const file = relative(process.cwd(), name);
  if (status === 'failed' && assertionResults.every((test) => test.status !== 'failed'))
    failures.push(`${file} did not run: ${message}`);
  for (const test of assertionResults) {
    if (test.status === 'passed') passed += 1;
    else if (test.status === 'failed') failures.push(`${file}: ${test.fullName}`);
    else if (!maySkip(name)) failures.push(`${file}: skipped: ${test.fullName}`);
  }
}
if (passed === 0) failures.push('no test passed: the suite did not run');
// An unhandled rejection belongs to no test, and is missing from the report.
if (failures.length === 0 && exitStatus !== '0')
  failures.push(`vitest exited with ${exitStatus}, although no test failed`);
for (const failure of failures) console.log(`FAIL  ${failure}`);
writeFileSync(counts, `${passed} ${failures.length}\n`);
