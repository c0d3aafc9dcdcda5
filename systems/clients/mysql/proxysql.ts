/**
 * Keeps ProxySQL from resending writes. If it loses its connection to the server, it resends a statement outside a
 * transaction, although the first attempt may have committed. The write would then take effect twice, or report a failure
 * that its own first attempt has caused. See lib/MySQL_Session.cpp and lib/Query_Processor.cpp in ProxySQL's source.
 */
import { optional } from '../optional.ts';
import { isDeclined } from './connection.ts';

export interface ResendGuard {
  /** Runs a write at most once. Behind ProxySQL, the write gets a transaction of its own. */
  readonly once: <T>(write: () => Promise<T>) => Promise<T>;
  /**
   * Adds an SQL comment that disables ProxySQL's retries, if the connection goes through ProxySQL. Use it for a statement
   * that cannot run in a transaction. ProxySQL ignores the comment if mysql-query_digests is off.
   */
  readonly annotate: (statement: string) => Promise<string>;
}

export function createResendGuard(execute: (text: string) => Promise<readonly object[]>): ResendGuard {
  let answer: boolean | undefined;
  async function isProxySql(): Promise<boolean> {
    if (answer !== undefined) return answer;
    // ProxySQL answers this query itself, but only if it has exactly this text.
    const rows = await optional(isDeclined, execute('select @@version_comment limit 1'));
    answer = Object.values(rows?.[0] ?? {}).includes('(ProxySQL)');
    return answer;
  }
  return {
    async once(write) {
      if (!(await isProxySql())) return await write();
      await execute('begin');
      const result = await write().catch(async (error: unknown) => {
        await execute('rollback');
        throw error;
      });
      await execute('commit');
      return result;
    },
    annotate: async (statement) => ((await isProxySql()) ? `/* query_retries=0 */ ${statement}` : statement),
  };
}
