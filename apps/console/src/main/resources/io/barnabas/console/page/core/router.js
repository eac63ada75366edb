// The address is #/segment/segment?query. It holds all that decides what a page shows, so it can be shared.
import { createStore } from './store.js';

const address = createStore(parse(location.hash));
addEventListener('hashchange', () => address.set(parse(location.hash)));

function parse(hash) {
  const [, path, search = ''] = /^#?([^?]*)(?:\?(.*))?$/s.exec(hash);
  return {
    segments: path.split('/').slice(1).map(decode),
    query: Object.fromEntries(new URLSearchParams(search)),
  };
}

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    // The segment is not validly percent-encoded, probably because it was typed by hand. Use it unchanged.
    return segment;
  }
}

/** A query string with its question mark. Leaves out absent values; an array repeats its key. */
export function queryString(params = {}) {
  const pairs = Object.entries(params)
    .flatMap(([key, value]) => [value].flat().map((each) => [key, each]))
    .filter(([, value]) => value !== undefined && value !== null);
  return pairs.length ? `?${new URLSearchParams(pairs)}` : '';
}

export function href(segments, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== '' && value !== false);
  return `#/${segments.map(encodeURIComponent).join('/')}${queryString(Object.fromEntries(given))}`;
}

export function navigate(target) {
  location.hash = target;
}

export const useAddress = address.use;

/** Changes keys of the query without a new entry in the browser's history. Empty values remove their keys. */
function setQuery(patch) {
  const { segments, query } = address.get();
  const target = href(segments, { ...query, ...patch });
  history.replaceState(null, '', target);
  address.set(parse(target));
}

export function useQuery() {
  return [address.use().query, setQuery];
}

/** The parameters of a pattern such as 'topics/:topic', or null if the segments do not match it. */
export function match(pattern, segments) {
  const parts = pattern.split('/');
  if (parts.length !== Math.max(1, segments.length)) return null;
  const params = {};
  for (const [index, part] of parts.entries()) {
    const segment = segments[index] ?? '';
    if (part.startsWith(':')) params[part.slice(1)] = segment;
    else if (part !== segment) return null;
  }
  return params;
}
