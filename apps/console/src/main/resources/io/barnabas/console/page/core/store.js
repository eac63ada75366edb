import { useLayoutEffect, useState } from '../vendor/preact.js';

/** A value that several components share. `use` is a hook that renders again when it changes. */
export function createStore(initial) {
  let value = initial;
  const listeners = new Set();
  return {
    get: () => value,
    set(next) {
      if (next === value) return;
      value = next;
      listeners.forEach((listener) => listener(next));
    },
    use() {
      const [, listener] = useState(value);
      useLayoutEffect(() => {
        listeners.add(listener);
        listener(value);
        return () => listeners.delete(listener);
      }, []);
      return value;
    },
  };
}

/** The browser's time in milliseconds, renewed each second while the page is visible. */
export const clock = createStore(Date.now());
setInterval(() => document.hidden || clock.set(Date.now()), 1000);
