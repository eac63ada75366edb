// The API sends 64-bit numbers as strings. What must be exact goes through BigInt; sizes and times are rounded.

const ABSENT = '–';
const GROUPED = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const COUNT_UNITS = ['', 'k', 'M', 'G', 'T', 'P', 'E'];
const TIME_UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
];

const orAbsent =
  (write) =>
  (value, ...more) =>
    value === null || value === undefined ? ABSENT : write(value, ...more);
const pad = (value, width = 2) => String(value).padStart(width, '0');

/** A whole number of the API as a BigInt; null stays null. */
export const big = (value) => (value === null || value === undefined ? null : BigInt(value));

/** Removes the separators from a number that is written as `format.number` writes it. Other text stays as it is. */
export const ungrouped = (text) => (/^-?[1-9]\d{0,2}(,\d{3})+$/.test(text) ? text.replaceAll(',', '') : text);

function threeDigits(value) {
  const size = Math.abs(value);
  return String(Number(value.toFixed(size >= 100 ? 0 : size >= 10 ? 1 : 2)));
}

function scaled(value, step, units) {
  let rest = Number(value);
  let unit = 0;
  for (; Math.abs(rest) >= step - 0.5 && unit < units.length - 1; unit++) rest /= step;
  return [threeDigits(rest), units[unit]];
}

const number = orAbsent((value) => GROUPED.format(typeof value === 'string' ? BigInt(value) : value));
const compact = orAbsent((value) => scaled(value, 1000, COUNT_UNITS).join(''));
const bytes = orAbsent((value) => scaled(Math.round(Number(value)), 1024, BYTE_UNITS).join(' '));

const duration = orAbsent((value) => {
  const ms = Math.max(0, Number(value));
  if (ms < 1000) return `${threeDigits(ms)} ms`;
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))} s`;
  const index = TIME_UNITS.findIndex(([, size]) => ms >= size);
  const [[unit, size], [nextUnit, nextSize] = []] = TIME_UNITS.slice(index);
  const whole = Math.floor(ms / size);
  const rest = nextUnit && whole < 10 ? Math.floor((ms % size) / nextSize) : 0;
  return `${number(whole)} ${unit}${rest ? ` ${rest} ${nextUnit}` : ''}`;
});

/** Wraps a date formatter so that it tolerates timestamps outside the range of dates, which records may have. */
const ofDate = (write) =>
  orAbsent((ms) => {
    const date = new Date(Number(ms));
    return Number.isNaN(date.getTime()) ? String(ms) : write(date);
  });
const timeOf = (date) => [date.getHours(), date.getMinutes(), date.getSeconds()].map((each) => pad(each)).join(':');
const dayOf = (date) => `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
const exactTimeOf = (date) => `${dayOf(date)} ${timeOf(date)}.${pad(date.getMilliseconds(), 3)}`;

/** Returns the browser's UTC offset on the given date, such as UTC, UTC+2 or UTC-3:30. */
function zoneOf(date) {
  const minutes = -date.getTimezoneOffset();
  const size = Math.abs(minutes);
  return minutes === 0 ? 'UTC' : `UTC${minutes < 0 ? '-' : '+'}${Math.floor(size / 60)}${size % 60 ? `:${pad(size % 60)}` : ''}`;
}

export const format = {
  /** Formats a number exactly, with separators: 1,234,567. */
  number,
  /** Formats a number in a short, rounded form: 1.23M. */
  compact,
  bytes,
  /** Formats a duration that is given in milliseconds. */
  duration,
  rate: orAbsent((perSecond) => `${compact(perSecond)}/s`),
  byteRate: orAbsent((perSecond) => `${bytes(perSecond)}/s`),
  percent: orAbsent((fraction) => `${Math.round(fraction * 100)}%`),
  /** The browser's time zone, which all times are in. */
  zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
  time: ofDate(timeOf),
  day: ofDate(dayOf),
  dateTime: ofDate((date) => `${dayOf(date)} ${timeOf(date)} ${zoneOf(date)}`),
  exactTime: ofDate((date) => `${exactTimeOf(date)} ${zoneOf(date)}`),
  /** Formats a time without its zone, for a column whose heading names the zone. */
  columnTime: ofDate(exactTimeOf),
  /** count(2, 'node') is "2 nodes". */
  count: (value, noun, plural = `${noun}s`) => `${number(value)} ${String(value) === '1' ? noun : plural}`,
  /** Joins items into a phrase such as "1, 2 and 3". */
  list: (items) => new Intl.ListFormat('en-GB').format(items.map(String)),
  /** A constant as words: PreparingRebalance and PREPARING_REBALANCE are "Preparing rebalance". */
  words: orAbsent((name) =>
    name
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .replace(/[_-]/g, ' ')
      .toLowerCase()
      .replace(/^./, (first) => first.toUpperCase()),
  ),
};
