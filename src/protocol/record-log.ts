/**
 * The format of a node's log file: one line per record, `length checksum json`, so that a write torn by a crash can be
 * detected and removed. The length and the CRC-32 (IEEE 802.3 polynomial) are computed over UTF-16 code units, so that
 * the real disk agrees with the simulated disk, which stores strings.
 */
export interface LogContents {
  readonly records: readonly string[];
  /** The length of the complete records in UTF-16 code units. Any torn tail starts here. */
  readonly validLength: number;
  readonly torn: boolean;
}

/**
 * Thrown if a record in the middle of a log does not match its checksum. Unlike a torn tail, such corruption is not
 * repaired.
 */
export class DamagedLogError extends Error {
  override readonly name: string = 'DamagedLogError';
}

export function frameRecord(json: string): string {
  return `${json.length.toString(36)} ${checksum(json).toString(36)} ${json}\n`;
}

/** Reads a complete log. Throws `DamagedLogError` if a record other than the last one is damaged. */
export function readRecords(text: string): LogContents {
  const records: string[] = [];
  let from = 0;
  while (from < text.length) {
    const end = text.indexOf('\n', from);
    const record = end < 0 ? null : parseLine(text.slice(from, end));
    if (record === null) {
      if (end >= 0 && end + 1 < text.length)
        throw new DamagedLogError(
          `Record ${records.length + 1} of the log does not match its checksum, and ${text.length - end - 1} more characters follow, so this is corruption and not a torn write. Move the log away to start this node without data.`,
        );
      return { records, validLength: from, torn: true };
    }
    records.push(record);
    from = end + 1;
  }
  return { records, validLength: from, torn: false };
}

function parseLine(line: string): string | null {
  const first = line.indexOf(' ');
  const second = line.indexOf(' ', first + 1);
  if (first < 0 || second < 0) return null;
  const json = line.slice(second + 1);
  const length = Number.parseInt(line.slice(0, first), 36);
  const sum = Number.parseInt(line.slice(first + 1, second), 36);
  return json.length === length && checksum(json) === sum ? json : null;
}

const table: Uint32Array = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

function checksum(text: string): number {
  let crc = 0xffffffff;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    crc = (table[(crc ^ unit) & 0xff] as number) ^ (crc >>> 8);
    if (unit > 0xff) crc = (table[(crc ^ (unit >>> 8)) & 0xff] as number) ^ (crc >>> 8);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
