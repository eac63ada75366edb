// Small pieces of text: badges, times, links and commands.
import { html, useRef } from '../vendor/preact.js';
import { format } from '../core/format.js';
import { href } from '../core/router.js';
import { clock } from '../core/store.js';
import { Icon } from './icon.js';
import { Name } from './name.js';
import { toast } from './toast.js';

/** Renders a coloured badge. `tone` is ok, warn, bad or info; without a tone the badge is a plain label. */
export function Badge({ tone, icon = tone, title, children }) {
  return html`<span class="badge ${tone ?? ''}" title=${title}>
    ${icon && html`<${Icon} name=${icon} />`}${children}
  </span>`;
}

/** Renders a state as an icon with text, for table cells. It is less prominent than a badge. */
export function Status({ tone, icon = tone, children }) {
  return html`<span class="status ${tone ?? ''}">${icon && html`<${Icon} name=${icon} />`}${children}</span>`;
}

/** The time since a moment, which keeps counting. `suffix` is "" for a bare duration. */
export function Ago({ ms, suffix = ' ago' }) {
  clock.use();
  if (ms === null || ms === undefined) return format.duration(null);
  const seconds = Math.max(1, Math.round((Date.now() - Number(ms)) / 1000));
  return html`<time title=${format.dateTime(ms)}>${format.duration(seconds * 1000)}${suffix}</time>`;
}

export function Code({ text }) {
  const code = useRef();
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      toast('Copied.');
    } catch {
      // Browsers have no clipboard for pages without TLS, except on loopback.
      getSelection().selectAllChildren(code.current);
      toast('Selected. Copy it with your keyboard.');
    }
  }
  return html`<div class="code">
    <code ref=${code}>${text}</code>
    <button type="button" class="button quiet square" aria-label="Copy" title="Copy" onClick=${copy}>
      <${Icon} name="copy" />
    </button>
  </div>`;
}

/** Renders a bar that shows a fill level from 0 to 1. */
export function Meter({ value, tone, label }) {
  const percent = format.percent(Math.min(1, Math.max(0, value)));
  return html`<span class="meter ${tone ?? ''}" role="img" aria-label="${label}: ${percent}">
    <span style=${{ width: percent }}
  /></span>`;
}

const link = (segments, text) =>
  html`<a class="name" href=${href(segments)}><${Name} text=${text === '' ? '(empty)' : text} /></a>`;

export const TopicLink = ({ topic }) => link(['topics', topic], topic);
export const GroupLink = ({ group }) => link(['groups', group], group);
export const ClientLink = ({ client }) => link(['clients', client], client);
export const NodeLink = ({ node, children }) => link(['nodes', node], children ?? `Node ${node}`);
export const PartitionLink = ({ topic, partition, children }) =>
  link(['topics', topic, 'partitions', partition], children ?? `${topic}-${partition}`);
