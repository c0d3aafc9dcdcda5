/**
 * Simulates how the GitHub runner parses workflow commands in a log, following `ActionCommand.cs` and
 * `ActionCommandManager.cs` in actions/runner.
 */

export interface WorkflowCommand {
  readonly command: string;
  readonly properties: string;
  readonly data: string;
}

const known = [
  'group',
  'endgroup',
  'error',
  'warning',
  'notice',
  'debug',
  'add-mask',
  'set-env',
  'set-output',
  'stop-commands',
];

/** Returns the commands that the runner would execute. */
export function parseWorkflowCommands(log: string): readonly WorkflowCommand[] {
  const commands: WorkflowCommand[] = [];
  let token: string | null = null;
  for (const line of log.split(/\r\n|\r|\n/)) {
    const found = parseCommand(line, token === null ? known : [...known, token]);
    if (found === null) continue;
    if (token !== null) {
      if (found.command === token) token = null;
    } else if (found.command === 'stop-commands') token = found.data;
    else commands.push(found);
  }
  return commands;
}

function parseCommand(line: string, names: readonly string[]): WorkflowCommand | null {
  const newer = /^\s*::([^ ]*?)(?: (.*?))?::(.*)$/.exec(line);
  const older = /##\[([^ \]]*)(?: ([^\]]*))?\](.*)$/.exec(line);
  for (const [, command = '', properties = '', data = ''] of [newer, older].filter((match) => match !== null))
    if (names.includes(command)) return { command, properties: unescaped(properties), data: unescaped(data) };
  return null;
}

const unescaped = (text: string): string =>
  text
    .replaceAll('%0D', '\r')
    .replaceAll('%0A', '\n')
    .replaceAll('%3A', ':')
    .replaceAll('%2C', ',')
    .replaceAll('%25', '%');
