/** Interprets the command lines of a container's processes. */

interface Running {
  readonly processes: readonly string[];
}

/** Shells, init processes and idle commands, which do not identify a service. */
const wrapper =
  /^(?:(?:ba|da|a|z)?sh|sleep|tail|cat|tini|(?:dumb|docker)-init|catatonit|runc|su|runuser|runsv\w*|s6-.*)$/;
const endlessWait = /^\S*(?:sleep (?:inf|\d{4}|\d+[hd])|tail .*-[fF]|cat$)/;

export const programsOf = ({ processes }: Running): readonly string[] =>
  processes.map((line) => line.replace(/[\s:].*/s, '').replace(/.*\//, '')).filter((name) => !wrapper.test(name));

/** Whether the container only keeps itself running, as with `sleep infinity`. */
export const isIdle = (one: Running): boolean =>
  one.processes.length > 0 &&
  programsOf(one).length === 0 &&
  (one.processes.some((line) => endlessWait.test(line)) || one.processes.every((line) => !line.includes(' ')));
