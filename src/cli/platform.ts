/** Platform support. On Windows, histories can be checked and runs simulated, but real nodes cannot be started. */

export const isWindows = (): boolean => process.platform === 'win32';

export const platformNote = 'harness supports Linux, macOS and WSL2. On Windows, run it inside WSL2.';

/** Real nodes need signals, process groups and a process table. */
export const noNodesOnWindows = {
  summary: 'Nodes cannot be started on Windows.',
  advice: 'Use WSL2, or --env sim.',
} as const;
