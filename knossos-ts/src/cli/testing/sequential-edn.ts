/**
 * Builds an EDN history whose operations run one after the other, each in its own process. `line` lists the operations,
 * separated by semicolons: `write 1; read -> 1; fail read; info add 2`. If an operation has no `->`, its completion has
 * the same value as its invocation.
 */
export const sequentialEdn = (line: string): string =>
  line
    .split('; ')
    .map((operation, process) => {
      const [call = '', result] = operation.split(' -> ');
      const [, type = 'ok', f, input = 'nil'] = /^(?:(fail|info) )?(\S+)(?: (.+))?$/.exec(call) ?? [];
      const event = (name: string, value: string): string =>
        `{:process ${process}, :type :${name}, :f :${f}, :value ${value}}\n`;
      return event('invoke', input) + event(type, result ?? input);
    })
    .join('');
