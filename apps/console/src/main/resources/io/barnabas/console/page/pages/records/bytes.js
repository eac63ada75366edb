// Ways to write the bytes of a key, a value or a header. The API gives them as {text} or {base64}.

const HEX_LINE_BYTES = 16;
const MAX_INDENT = 32;

// Control characters and those that reorder text. They would hide or disguise what a record holds.
const INVISIBLE = /[\0-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;
const TOKEN = /[ \t\r\n]*(?:([{}[\]:,])|("(?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*")|(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null))/y;

const hexOf = (number, digits) => number.toString(16).padStart(digits, '0');

export const visible = (text) => text.replace(INVISIBLE, (letter) => `\\u${hexOf(letter.charCodeAt(0), 4)}`);

function bytesOf({ text, base64 }) {
  return text === null ? Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0)) : new TextEncoder().encode(text);
}

/** Whether bytes are better shown in hex. Numbers and framed records are often valid UTF-8 by chance. */
export const isBinary = ({ text }) => text === null || /[\0-\x08]/.test(text);

export const toBase64 = (content) => content.base64 ?? btoa(Array.from(bytesOf(content), (byte) => String.fromCharCode(byte)).join(''));

/** Formats the first `count` bytes as hexadecimal pairs on one line. */
export const toHex = (content, count) => Array.from(bytesOf(content).subarray(0, count), (byte) => hexOf(byte, 2)).join(' ');

/** Returns the numbers or the UUID that bytes of this length could encode, by type name. 64-bit integers stay exact. */
export function fixedSizeViews(content) {
  if (content.truncated || content.bytes > 16 || !isBinary(content)) return {};
  const view = new DataView(bytesOf(content).buffer);
  const views = {
    2: { Short: () => String(view.getInt16(0)) },
    4: { Int: () => String(view.getInt32(0)), Float: () => String(view.getFloat32(0)) },
    8: { Long: () => String(view.getBigInt64(0)), Double: () => String(view.getFloat64(0)) },
    16: { UUID: () => toHex(content, 16).replaceAll(' ', '').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') },
  };
  return views[content.bytes] ?? {};
}

export function toHexDump(content) {
  const bytes = bytesOf(content);
  const lines = [];
  for (let at = 0; at < bytes.length; at += HEX_LINE_BYTES) {
    const line = [...bytes.subarray(at, at + HEX_LINE_BYTES)];
    const letters = line.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.'));
    lines.push(`${hexOf(at, 8)}  ${line.map((byte) => hexOf(byte, 2)).join(' ').padEnd(3 * HEX_LINE_BYTES)} ${letters.join('')}`);
  }
  return lines.join('\n');
}

/**
 * Indents a JSON object or array; null if the text is none. It only changes the white space between tokens,
 * because JSON.parse would round numbers, reorder keys and drop repeated ones.
 */
export function indentJson(text) {
  const open = [];
  const newLine = () => `\n${'  '.repeat(Math.min(open.length, MAX_INDENT))}`;
  let out = '';
  let last = '';
  // What may come next: a value, a name, a colon, or the end of an element.
  let expected = 'value';
  TOKEN.lastIndex = 0;
  do {
    const [, mark, string, literal] = TOKEN.exec(text) ?? [];
    const isFirst = last === '{' || last === '[';
    const before = isFirst || last === ',' ? newLine() : '';
    if (mark === open.at(-1) && mark && (expected === 'end' || isFirst)) {
      open.pop();
      [out, expected] = [out + (isFirst ? '' : newLine()) + mark, 'end'];
    } else if (expected === 'value' && (mark === '{' || mark === '[')) {
      open.push(mark === '{' ? '}' : ']');
      [out, expected] = [out + before + mark, mark === '{' ? 'name' : 'value'];
    } else if (expected === 'value' && open.length > 0 && (string || literal)) {
      [out, expected] = [out + before + (string ?? literal), 'end'];
    } else if (expected === 'name' && string) {
      [out, expected] = [out + before + string, 'colon'];
    } else if (expected === 'colon' && mark === ':') {
      [out, expected] = [`${out}: `, 'value'];
    } else if (expected === 'end' && mark === ',') {
      [out, expected] = [`${out},`, open.at(-1) === '}' ? 'name' : 'value'];
    } else {
      return null;
    }
    last = mark;
  } while (open.length > 0);
  return /^[ \t\r\n]*$/.test(text.slice(TOKEN.lastIndex)) ? out : null;
}
