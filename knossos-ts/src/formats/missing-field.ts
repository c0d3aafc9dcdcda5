/** Explains how to fix an event without a required field. */

/**
 * Returns the hint for a missing field. `names` are the fields that the event does have, and `label` formats a field
 * name in the notation of the file.
 */
export function missingField(field: string, names: readonly string[], label: (name: string) => string): string {
  const other = names.find((name) => name !== field && name.toLowerCase() === field);
  if (other !== undefined) return `, found ${label(other)}; write the name in lower case (with a json tag in Go)`;
  if (field === 'process' && names.includes('type') && names.includes('f'))
    return ', found no such field; give each client a number, and do not omit zeros (no omitempty in Go)';
  const separator = label(field).startsWith(':') ? '' : ':';
  const event = (type: string): string =>
    `{${[
      ['process', '0'],
      ['type', label(type)],
      ['f', label('write')],
      ['value', '1'],
    ]
      .map(([name = '', value = '']) => `${label(name)}${separator} ${value}`)
      .join(', ')}}`;
  return `, found no such field; write two events for each operation, ${event('invoke')} when it starts and ${event('ok')} when it completes`;
}
