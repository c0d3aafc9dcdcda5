/** The shell functions with which the script of a bug report runs MySQL or MariaDB: a primary with asynchronous replicas. */
import type { CommandFailure } from '../../../../src/core/command-steps.ts';
import { readScript } from '../../read-script.ts';
import { describeSoftware } from '../../judging-script.ts';

export function defineMysqlShell(failure: CommandFailure<unknown>): string {
  const isMysql = /^(?!.*mariadb).*mysql/is.test(describeSoftware(failure));
  return `# Set SERVER and CLI to use other programs. A single node has no port. Of several, node N listens on PORT + N.
SERVER=\${SERVER:-${isMysql ? 'mysqld' : 'mariadbd'}}
${readScript('mysql.sh')}`;
}
