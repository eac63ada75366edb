// Requests to the JSON API. Paths are relative, so the console also works below a proxy's prefix.
import { useEffect, useRef, useState } from '../vendor/preact.js';
import { queryString } from './router.js';
import { createStore } from './store.js';

const POLL_MS = 3000;
/** An adaptive poll waits this many times as long as its last request took. */
const PAUSE_FACTOR = 10;
/** The timeout of an API request. It is longer than the node's own limit of one minute. */
const TIMEOUT_MS = 65_000;

/** A failed API request. `status` is the HTTP status, or 0 if no response came. `code` is the API's error name. */
export class ApiError extends Error {
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether the same request may soon succeed, so that an earlier result is still worth showing. */
  get isTransient() {
    return [0, 422, 429].includes(this.status) || this.status >= 500;
  }
}

/** Counts the responses that asked to sign in, so that the shell reads the session again. */
export const signInDemands = createStore(0);

/** The user counts as active for this long after a key press or pointer movement. */
const ATTENDED_MS = 10_000;
let attendedMs = Date.now();
for (const type of ['keydown', 'pointerdown', 'pointermove', 'wheel']) {
  addEventListener(type, () => (attendedMs = Date.now()), { capture: true, passive: true });
}

async function exchange(method, path, { params, body, signal, timeoutMs = TIMEOUT_MS }, read) {
  const headers = {
    'X-Barnabas-Request': '1',
    ...(body !== undefined && { 'Content-Type': 'application/json' }),
    // The polls of an unattended page must not keep its session alive.
    ...(Date.now() - attendedMs > ATTENDED_MS && { 'X-Barnabas-Unattended': '1' }),
  };
  const signals = [signal, timeoutMs && AbortSignal.timeout(timeoutMs)].filter(Boolean);
  try {
    const response = await fetch(`api/v1/${path}${queryString(params)}`, {
      method,
      headers,
      body: JSON.stringify(body),
      signal: AbortSignal.any(signals),
    });
    if (response.ok) return await read(response);
    // A proxy's error page is not JSON.
    const { error, message = `The request failed with HTTP status ${response.status}.` } = await response
      .json()
      .catch(() => ({}));
    if (response.status === 401 && path !== 'session') signInDemands.set(signInDemands.get() + 1);
    throw new ApiError(response.status, error, message);
  } catch (error) {
    if (error instanceof ApiError || signal?.aborted) throw error;
    const doubt = method === 'GET' ? '' : ' The change may or may not have been made.';
    throw new ApiError(0, 'NO_RESPONSE', `The console at ${location.host} does not respond.${doubt}`);
  }
}

export const send = (method, path, options = {}) => exchange(method, path, options, (response) => response.json());

export const get = (path, params, signal) => send('GET', path, { params, signal });

/** Reads a response of any length as a Blob, byte for byte. */
export const getFile = (path, params, signal) => exchange('GET', path, { params, signal, timeoutMs: 0 }, (response) => response.blob());

export function saveFile(blob, fileName) {
  const url = URL.createObjectURL(blob);
  Object.assign(document.createElement('a'), { href: url, download: fileName }).click();
  URL.revokeObjectURL(url);
}

/**
 * Reads a path, and again `everyMs` after each response while the page is visible; 0 reads it once, and a null path
 * not at all. Returns {data, error, readMs, everyMs, reload}. After a transient error, `data` is the last result and
 * `readMs` its time. With `keep`, the last result also stays while that for other parameters is on its way.
 * With `slowestMs`, a slow response makes the pause longer, up to that time.
 */
export function useApi(path, params, { everyMs = POLL_MS, slowestMs = everyMs, keep = false, timeoutMs } = {}) {
  const key = path && path + queryString(params);
  const [state, setState] = useState({});
  const reload = useRef(() => {});
  useEffect(() => {
    if (!key) return undefined;
    const poller = poll(everyMs, slowestMs, async (signal) => {
      try {
        const data = await send('GET', path, { params, signal, timeoutMs });
        if (!signal.aborted) setState({ key, data, readMs: Date.now() });
      } catch (error) {
        if (!signal.aborted) setState((last) => ({ ...(error.isTransient && last.key === key && last), key, error }));
      }
    });
    reload.current = poller.now;
    return poller.stop;
  }, [key, everyMs, slowestMs]);
  const { data, error, readMs } = state.key === key || (keep && key) ? state : {};
  return { data, error, readMs, everyMs: slowestMs, reload: () => reload.current() };
}

/** Runs `read` at once and then repeatedly, one at a time. A hidden page waits until it is shown. */
function poll(everyMs, slowestMs, read) {
  let running;
  let timer;
  let isDue = false;
  async function now() {
    running?.abort();
    clearTimeout(timer);
    isDue = false;
    running = new AbortController();
    const { signal } = running;
    const beganMs = performance.now();
    await read(signal);
    const pauseMs = Math.min(slowestMs, Math.max(everyMs, PAUSE_FACTOR * (performance.now() - beganMs)));
    if (everyMs && !signal.aborted) timer = setTimeout(() => (document.hidden ? (isDue = true) : now()), pauseMs);
  }
  const onVisibilityChange = () => isDue && now();
  document.addEventListener('visibilitychange', onVisibilityChange);
  now();
  return {
    now,
    stop() {
      running.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', onVisibilityChange);
    },
  };
}
