// A follower that is 500 offsets behind in a log of a billion would look caught up on one scale. So a bar has two:
// a short stub for the older part of the log, and a linear window around the ends of the replicas. The window stands
// still while the bars grow into it, and moves on when the leader reaches its edge.
import { big } from '../../core/format.js';

/** The fraction of a bar's width that represents the older part of the log. */
const STUB = 0.1;
/** A new window has room for this many seconds of records. */
const AHEAD_SECONDS = 15;
/** A window that has become too wide stays this long, so that the eye can follow a replica that catches up. */
const SETTLE_MS = 6000;

const min = (values) => values.reduce((a, b) => (b < a ? b : a));
const max = (values) => values.reduce((a, b) => (b > a ? b : a));

/**
 * What to draw of a partition, from its report and the result for the report before.
 *
 * positions  by node: {start, localStart, highWatermark, end, isCurrent}. A silent node keeps what was last seen of it.
 * head       the greatest log end offset
 * rate       offsets per second; `firstRate` until two reports tell
 * scale      {start, from, span}; absent while no offset is known
 */
export function track(last, partition, timeMs, firstRate) {
  const positions = new Map();
  for (const replica of partition.replicas) {
    const seen = last?.positions.get(replica.node);
    const end = big(replica.logEndOffset) ?? seen?.end;
    if (end === undefined) continue;
    const start = big(replica.logStartOffset) ?? seen?.start ?? null;
    positions.set(replica.node, {
      start,
      localStart: replica.source === 'OWN' ? big(replica.localStartOffset) : (seen?.localStart ?? null),
      highWatermark: big(replica.highWatermark) ?? seen?.highWatermark ?? null,
      end,
      isCurrent: replica.source === 'OWN',
    });
  }
  if (positions.size === 0) return { positions, timeMs };

  const all = [...positions.values()];
  const head = max(all.map((each) => each.end));
  const tail = min([...all.map((each) => each.end), positions.get(partition.leader)?.highWatermark ?? head]);
  const start = min([tail, ...all.map((each) => each.start ?? tail)]);
  const rate = last?.scale ? smoothedRate(last, head, timeMs) : firstRate;
  const wanted = fit(start, tail, head, rate);
  const kept = last?.scale;
  const fits = kept && tail >= kept.from && head <= kept.from + kept.span;
  const snugMs = fits && kept.span > 2n * wanted.span ? last.snugMs : timeMs;
  const scale = { ...(fits && timeMs - snugMs < SETTLE_MS ? kept : wanted), start };
  return { positions, head, rate, scale, snugMs, timeMs };
}

function smoothedRate(last, head, timeMs) {
  const seconds = (timeMs - last.timeMs) / 1000;
  if (seconds <= 0) return last.rate;
  const rate = last.rate + (Math.max(0, Number(head - last.head)) / seconds - last.rate) * Math.min(1, seconds / 4);
  return rate < 0.05 ? 0 : rate;
}

function fit(start, tail, head, rate) {
  const lag = head - tail;
  const isIdle = lag === 0n && rate === 0;
  const ahead = max([1n, BigInt(Math.ceil(rate * AHEAD_SECONDS)), isIdle ? (head - start) / 20n : lag / 3n]);
  const span = round(isIdle ? head - start + ahead : (lag * 5n) / 4n + (ahead * 5n) / 2n);
  const step = span / 10n;
  const to = ((head + ahead + step - 1n) / step) * step;
  return { from: max([to - span, (start / step) * step]), span };
}

/** Rounds a value up to the next round number, which is at least 10. */
function round(value) {
  const power = 10n ** BigInt(Math.max(1, String(value).length - 1));
  return [1n, 2n, 3n, 4n, 6n, 8n, 10n].map((factor) => factor * power).find((each) => each >= value);
}

export const hasStub = (scale) => scale.from > scale.start;

/** Where an offset is on a bar, from 0 to 1. */
export function place(scale, offset) {
  const { start, from, span } = scale;
  const stub = hasStub(scale) ? STUB : 0;
  if (offset <= from) return stub && (stub * Math.max(0, Number(offset - start))) / Number(from - start);
  return stub + (1 - stub) * Math.min(1, Number(offset - from) / Number(span));
}
