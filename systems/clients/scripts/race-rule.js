/**
 * The replies by command, with null for a refusal or an abort, and the data afterward.
 * @typedef {{ replies: readonly (string | null)[], data: string }} Result
 */

/**
 * Whether a serial run explains a race. It must give the same replies and data. It may leave out a refused command,
 * which may have been aborted. If `spans` has the times at which each command was sent and answered, the order must
 * also respect real time.
 * @param {Result & { order: readonly number[] }} serial
 * @param {Result & { spans?: readonly (readonly [number, number])[] | undefined }} race
 */
export const explains = ({ order, ...serial }, { replies, data, spans }) =>
  serial.data === data &&
  replies.every((reply, command) => reply === (order.includes(command) ? serial.replies[command] : null)) &&
  order.every((one, at) => order.slice(at).every((later) => (spans?.[later]?.[1] ?? 0) >= (spans?.[one]?.[0] ?? 0)));
