import { printable } from '../../history/printable.ts';

/** Quotes and shortens text for an error message. */
export function excerpt(text: string): string {
  if (text.trim() === '') return 'an empty line';
  return text.length > 60 ? `${quoted(text.slice(0, 60))}...` : quoted(text);
}

const quoted = (text: string): string => printable(JSON.stringify(text));
