/** Prints the output of a failed test's last command, because a wrong exit code alone does not say what went wrong. */
import { afterEach } from 'vitest';
import { lastCommand } from './temp-project.ts';

afterEach(({ task }) => {
  if (task.result?.state === 'fail' && lastCommand.text !== '') process.stdout.write(`${lastCommand.text}\n`);
  lastCommand.text = '';
});
