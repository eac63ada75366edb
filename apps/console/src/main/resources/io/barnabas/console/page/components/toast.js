import { html } from '../vendor/preact.js';
import { createStore } from '../core/store.js';

const SHOWN_MS = 5000;
const message = createStore(null);

/** Shows a success message for a few seconds. Errors use a Notice instead, which stays visible. */
export function toast(text) {
  const shown = { text };
  message.set(shown);
  setTimeout(() => message.get() === shown && message.set(null), SHOWN_MS);
}

export function Toasts() {
  const shown = message.use();
  return html`<div class="toasts" role="status">${shown && html`<div class="toast">${shown.text}</div>`}</div>`;
}
