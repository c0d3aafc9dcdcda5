/** The last section of a bug report. The report quotes none of the user's files, because they may contain passwords. */
import { joinNames } from '../../src/core/format.ts';
import { codeSpan } from '../rows/markdown.ts';

interface Attachable {
  readonly definingFiles: readonly string[];
  readonly starts: readonly { readonly fileNames?: readonly string[] }[];
}

export function describeAttachments({ definingFiles, starts }: Attachable): readonly string[] {
  const nodeFiles = [...new Set(starts.flatMap(({ fileNames = [] }) => fileNames))];
  const items = [
    ...(definingFiles.length === 0
      ? []
      : [
          `- The files that define the test: ${joinNames(definingFiles.map(codeSpan))}, and those that they import or run.`,
        ]),
    ...(nodeFiles.length === 0
      ? []
      : [
          `- The files that a node needs in its folder before it starts: ${joinNames(nodeFiles.map(codeSpan))}. If the run has kept its data, they are in \`nodes/NAME/data\`, with the paths and addresses of the run.`,
        ]),
  ];
  const advice = 'This report quotes no files. Before you send it, remove the passwords from these, and attach them:';
  return items.length === 0 ? [] : ['## Files to attach', advice, items.join('\n')];
}
