import { createStore } from './store.js';

const root = document.documentElement;
const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
const current = () => ({ choice: root.dataset.theme });

/** `choice` is system, light or dark. The value also changes when the system's theme does, so that charts repaint. */
export const theme = createStore(current());
systemIsDark.addEventListener('change', () => theme.set(current()));

export function chooseTheme(choice) {
  root.dataset.theme = choice;
  theme.set(current());
  try {
    localStorage.setItem('barnabas.theme', choice);
  } catch {
    // Where storage is blocked, the choice lasts until the page is loaded again.
  }
}

/** The present value of a colour variable, for a canvas. */
export function colour(variable) {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${variable})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
