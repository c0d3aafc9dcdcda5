/** Writes a shell script that repeats a failure with only etcd and curl. */
import type { CommandFailure } from '../../../../src/core/command-steps.ts';
import { readScript } from '../../read-script.ts';
import { type ActiveStep, writeJudgingScript } from '../../judging-script.ts';
import { pastKeys } from './dump.ts';
import { type EtcdCommand, encodeBody } from './requests.ts';

function formatCommand({ type, body }: EtcdCommand, node: string): string {
  const encoded = encodeBody(body, {
    bytes: (bytes) => bytes.toString('base64'),
    revision: (offset) => `'$(revision ${node} ${offset})'`,
  });
  // Write single quotes and non-ASCII or control characters as JSON escapes. User and role names may contain them.
  const json = JSON.stringify(encoded).replaceAll(/'\$\(revision \w+ -?\d+\)'|[^ -&(-~]/g, (text) =>
    text.length > 1 ? text : `\\u${text.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `post ${node} ${type} '${json}'`;
}

function formatStep(step: ActiveStep<EtcdCommand>): readonly string[] | undefined {
  if (step.type === 'command') return [formatCommand(step.command, step.node ?? 'n1')];
  const { variant, nodes } = step;
  if (variant === 'defragment') return nodes.map((node) => `post ${node} maintenance/defragment '{}'`);
  const compaction: EtcdCommand = { type: 'kv/compaction', body: { revision: '<revision+0>', physical: true } };
  return variant === 'compact' ? nodes.map((node) => formatCommand(compaction, node)) : undefined;
}

/** `raceJudge` defines the shell function `judge_race`, which then runs after the steps. */
export function writeScript(failure: CommandFailure<EtcdCommand>, raceJudge?: string): string {
  const snapshotCount = Number(failure.options['snapshot-count'] ?? 0);
  return writeJudgingScript(failure, {
    definitions: `flags='${snapshotCount > 0 ? `--snapshot-count ${snapshotCount}` : ''}'\n${readScript('etcd.sh')}\n${raceJudge ?? ''}`,
    setup: [],
    lastCheck: raceJudge && 'judge_race',
    rules: ['race'],
    software: /etcd/i,
    doubt: failure.object === pastKeys ? 'it does not read earlier revisions' : undefined,
    formatStep,
  });
}
