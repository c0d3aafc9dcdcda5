/** The file that a session's program touches at each heartbeat. Tests give another path as the program's argument. */
export const heartbeatFile: string = process.argv[1] ?? '/state/heartbeat';
