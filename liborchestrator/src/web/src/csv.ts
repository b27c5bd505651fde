// Writes rows for spreadsheets. Source: RFC 4180.

// A spreadsheet would run a text that begins like a formula.
const cell = (text: string): string => `"${(/^\s*[=+\-@]/.test(text) ? `'${text}` : text).replaceAll('"', '""')}"`;

// Excel takes a file for UTF-8 only if it has a byte order mark.
export const csv = (rows: string[][]): string => '\uFEFF' + rows.map((row) => `${row.map(cell).join(',')}\r\n`).join('');
