import { html } from '../vendor/preact.js';

const RING = 'M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 1 0 0-12.5';

// The SVG paths of the icons, on a 16 by 16 grid. Each tone has its own shape, so that colour is never the only cue.
const PATHS = {
  ok: `${RING}M5.4 8.2l1.8 1.8l3.4-3.7`,
  warn: 'M8 2.2l6.3 11.1h-12.6zM8 6.6v3M8 11.4v.1',
  bad: 'M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65h-5.2l-3.65-3.65v-5.2zM6 6l4 4M10 6l-4 4',
  info: `${RING}M8 7.5v3.4M8 5.1v.1`,
  cluster: 'M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h.1M5 11.25h.1',
  topics: 'M2.5 4h11M2.5 8h11M2.5 12h6.5',
  groups: 'M6 2.8a2.3 2.3 0 1 0 0 4.6a2.3 2.3 0 1 0 0-4.6M1.8 13.2c0-4.7 8.4-4.7 8.4 0M10.6 3a2.2 2.2 0 0 1 0 4.2M12.2 9.9c1.2.5 2 1.6 2 3.3',
  clients: 'M2.5 5h10M10 2.5l2.5 2.5l-2.5 2.5M13.5 11h-10M6 8.5l-2.5 2.5l2.5 2.5',
  events: `${RING}M8 4.6v3.4l2.3 1.5`,
  user: 'M8 2.5a2.6 2.6 0 1 0 0 5.2a2.6 2.6 0 1 0 0-5.2M3 13.7c0-5 10-5 10 0',
  lock: 'M3.5 7h9v6.5h-9zM5.5 7v-2a2.5 2.5 0 0 1 5 0v2',
  gauge: 'M3.1 12.5a6.1 6.1 0 1 1 9.8 0M8 9.3l2.6-3.2',
  code: 'M5.5 4.5l-3.5 3.5l3.5 3.5M10.5 4.5l3.5 3.5l-3.5 3.5',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9M10.4 10.4l3.3 3.3',
  copy: 'M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1',
  close: 'M4 4l8 8M12 4l-8 8',
  plus: 'M8 3v10M3 8h10',
  download: 'M8 2.5v8M4.8 7.5l3.2 3.2l3.2-3.2M3 13.5h10',
  left: 'M10 3.5l-4.5 4.5l4.5 4.5',
  right: 'M6 3.5l4.5 4.5l-4.5 4.5',
  up: 'M8 13v-10M4.2 6.8l3.8-3.8l3.8 3.8',
  down: 'M8 3v10M4.2 9.2l3.8 3.8l3.8-3.8',
  steady: 'M3 8h10M9.2 4.2l3.8 3.8l-3.8 3.8',
  leader: 'M2.8 12.5l-.8-8l3.5 3l2.5-4.3l2.5 4.3l3.5-3l-.8 8z',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  play: 'M4.8 3l8 5l-8 5z',
  power: 'M8 2v5.5M4.7 4.2a5.3 5.3 0 1 0 6.6 0',
  restart: 'M13.2 9a5.3 5.3 0 1 1-1.4-4.7l1.4 1.4M13.4 2.4v3.4h-3.4',
  system: 'M2 3h12v8h-12zM5.5 13.5h5',
  light: 'M8 5.3a2.7 2.7 0 1 0 0 5.4a2.7 2.7 0 1 0 0-5.4M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
  dark: 'M13.5 9.6a5.8 5.8 0 1 1-7.1-7.1a5.2 5.2 0 0 0 7.1 7.1z',
};

export function Icon({ name }) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
}
