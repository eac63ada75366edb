// Components for the states of a page's data: loading, failed, stale or incomplete.
import { html } from '../vendor/preact.js';
import { clock } from '../core/store.js';
import { Button } from './controls.js';
import { Icon } from './icon.js';
import { Empty, Notice } from './layout.js';
import { Ago } from './text.js';

/** How long a response may be overdue before the page says so. */
const OVERDUE_MS = 8000;

/** Renders its child, a function, with the data of `useApi`. */
export function Loaded({ from, children }) {
  if (from.data !== undefined) return html`<${Stale} from=${from} />${children(from.data)}`;
  if (from.error) return html`<div class="card"><${Failure} from=${from} /></div>`;
  return html`<div class="card loading" role="status" aria-busy="true">
    <span class="visually-hidden">Loading</span><i /><i /><i />
  </div>`;
}

function Failure({ from: { error, reload } }) {
  if (error.status === 403) return html`<${Empty} icon="lock" title="Not authorized">${error.message}<//>`;
  if (error.status === 404) return html`<${Empty} icon="search" title="Not found">${error.message}<//>`;
  return html`<${Empty} icon="warn" title="This could not be loaded">
    <div class="stack">
      <p>${error.message}</p>
      <p><${Button} icon="restart" onClick=${reload}>Try again<//></p>
    </div>
  <//>`;
}

function Stale({ from: { error, readMs, everyMs } }) {
  const isOverdue = clock.use() - readMs > everyMs + OVERDUE_MS && everyMs > 0;
  // If the server does not respond at all, the shell shows one banner for the whole page instead.
  if (error ? error.status === 0 : !isOverdue) return null;
  return html`<${Notice} tone="warn">
    ${error?.message ?? 'The response is overdue.'} This is the state of <${Ago} ms=${readMs} />.
  <//>`;
}

/** Names the nodes that gave no report; `nodes` are the API's MissingNode records. `inline` fits into a line. */
export function MissingNodes({ nodes, inline }) {
  if (!nodes?.length) return null;
  const tone = nodes.some((each) => each.reason === 'SILENT') ? 'warn' : 'info';
  const sentences = nodes.map(
    ({ message, lastHeardMs }) =>
      html`${message} ${lastHeardMs && html`Its last response was <${Ago} ms=${lastHeardMs} />. `}`,
  );
  if (!inline) return html`<${Notice} tone=${tone}>${sentences}<//>`;
  return html`<span class="status wraps ${tone}"><${Icon} name=${tone} /><span>${sentences}</span></span>`;
}
