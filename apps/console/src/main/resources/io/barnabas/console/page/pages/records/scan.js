// Scans records with one API call per page. The node keeps no state between calls, so stopping needs no request.
import { send, useEffect, useRef, useState } from '../../kit.js';

const PAGE_RECORDS = 50;
const LIVE_RECORDS = 200;
export const MAX_ROWS = 500;
/** A search that has not found enough records pauses after this time. */
const RUN_MS = 30_000;
const LIVE_PAUSE_MS = 1000;
const BEHIND_PAUSE_MS = 200;

/** The fixed-size formats of keys and values, as [value, label]. */
export const FIXED_FORMATS = [['short', 'Short'], ['int', 'Int'], ['long', 'Long'], ['float', 'Float'], ['double', 'Double'], ['uuid', 'UUID']];

export const recordsPath = (topic) => `topics/${encodeURIComponent(topic)}/records`;

export async function search(topic, body, signal) {
  try {
    return await send('POST', `${recordsPath(topic)}/search`, { body, signal });
  } catch (error) {
    if (error.status === 0) error.message = `The console at ${location.host} does not respond.`;
    throw error;
  }
}

const pause = (ms) => new Promise((resume) => setTimeout(resume, ms));
const shown = () => new Promise((resume) => (document.hidden ? document.addEventListener('visibilitychange', resume, { once: true }) : resume()));

/**
 * Starts again whenever `request` or `restarts` changes. Returns {rows, page, dropped, isRunning, error, resume, stop}:
 * `page` is the last response, and `dropped` counts the rows that made way for later ones.
 */
export function useScan(topic, request, restarts) {
  const [state, setState] = useState({ rows: [], dropped: 0, isRunning: true });
  const running = useRef();
  const isLive = request.order === 'FOLLOW';

  function add(page) {
    setState(({ rows, dropped }) => {
      const all = isLive ? [...page.records.toReversed(), ...rows] : [...rows, ...page.records];
      const kept = isLive ? all.slice(0, MAX_ROWS) : all.slice(-MAX_ROWS);
      return { rows: kept, dropped: dropped + all.length - kept.length, page, isRunning: true };
    });
  }

  async function follow(cursor, signal) {
    while (!signal.aborted) {
      let isBehind = false;
      try {
        const page = await search(topic, { ...request, cursor, max: LIVE_RECORDS }, signal);
        signal.throwIfAborted();
        add(page);
        cursor = page.cursor;
        isBehind = page.stop === 'PAGE_FULL' || page.stop === 'SCAN_LIMIT';
      } catch (error) {
        if (!error.isTransient) throw error;
        setState((last) => ({ ...last, error }));
      }
      await pause(isBehind ? BEHIND_PAUSE_MS : LIVE_PAUSE_MS);
      await shown();
    }
  }

  async function fillPage(cursor, signal) {
    const endMs = Date.now() + RUN_MS;
    let max = PAGE_RECORDS;
    let page;
    do {
      page = await search(topic, { ...request, cursor, max }, signal);
      signal.throwIfAborted();
      add(page);
      cursor = page.cursor;
      max -= page.records.length;
    } while (page.stop === 'SCAN_LIMIT' && max > 0 && Date.now() < endMs);
  }

  async function run(cursor) {
    running.current?.abort();
    running.current = new AbortController();
    const { signal } = running.current;
    setState((last) => ({ ...last, isRunning: true, error: undefined }));
    const error = await (isLive ? follow : fillPage)(cursor, signal).catch((failure) => failure);
    if (!signal.aborted) setState((last) => ({ ...last, isRunning: false, error }));
  }

  function stop() {
    running.current.abort();
    setState((last) => ({ ...last, isRunning: false }));
  }

  useEffect(() => {
    setState({ rows: [], dropped: 0, isRunning: true });
    run(undefined);
    return () => running.current.abort();
  }, [topic, JSON.stringify(request), restarts]);

  return { ...state, stop, resume: () => run(state.page?.cursor) };
}
