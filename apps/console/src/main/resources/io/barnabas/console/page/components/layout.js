import { html, useEffect } from '../vendor/preact.js';
import { Icon } from './icon.js';
import { Name } from './name.js';

/** Renders a page with its heading. `crumbs` are the breadcrumb links to its parent pages, as {label, href}. */
export function Page({ title, crumbs = [], badges, note, actions, children }) {
  useEffect(() => {
    document.title = `${title} · Barnabas`;
  }, [title]);
  return html`<div class="page">
    <header class="page-head">
      <div class="page-title">
        ${
          crumbs.length > 0 &&
          html`<nav class="crumbs" aria-label="Breadcrumb">
            ${crumbs.map((crumb) => html`<a href=${crumb.href}><${Name} text=${crumb.label} /></a>`)}
          </nav>`
        }
        <h1><${Name} text=${title} /></h1>
        ${badges}
      </div>
      <div class="actions">${actions}</div>
      ${note && html`<p class="page-note">${note}</p>`}
    </header>
    ${children}
  </div>`;
}

export function Section({ title, note, actions, children }) {
  return html`<section class="section" aria-label=${title}>
    <header class="section-head">
      <h2>${title}</h2>
      ${note && html`<span class="muted">${note}</span>`}
      <div class="actions">${actions}</div>
    </header>
    ${children}
  </section>`;
}

/** Sections side by side, or below each other in a narrow window. */
export const Columns = ({ children }) => html`<div class="columns">${children}</div>`;

export const Toolbar = ({ children }) => html`<div class="toolbar">${children}</div>`;

/** Renders a row of tabs, given as {label, href, current}. They are links, because each has its own URL. */
export function Tabs({ tabs, label = 'Sections' }) {
  return html`<nav class="tabs" aria-label=${label}>
    ${tabs.map(
      (tab) =>
        html`<a key=${tab.label} href=${tab.href} aria-current=${tab.current ? 'page' : undefined}>${tab.label}</a>`,
    )}
  </nav>`;
}

/** Renders a list of labelled values. `items` are {label, value} or [label, value]; false items are skipped. */
export function Facts({ items }) {
  const pairs = items.filter(Boolean).map((item) => (Array.isArray(item) ? item : [item.label, item.value]));
  return html`<dl class="facts">
    ${pairs.map(
      ([label, value]) =>
        html`<div key=${label}>
          <dt>${label}</dt>
          <dd>${value}</dd>
        </div>`,
    )}
  </dl>`;
}

/** The few numbers that sum a page up. `items` are {label, value, note, tone}; false ones are left out. */
export function Stats({ items }) {
  const stat = ({ label, value, note, tone }) =>
    html`<div key=${label}>
      <dt>${label}</dt>
      <dd class=${tone}>
        ${tone && html`<${Icon} name=${tone} />`}<strong>${value}</strong>${note && html`<small>${note}</small>`}
      </dd>
    </div>`;
  return html`<dl class="stats">${items.filter(Boolean).map(stat)}</dl>`;
}

export function Notice({ tone = 'info', children }) {
  return html`<div class="notice ${tone}" role=${tone === 'bad' ? 'alert' : undefined}>
    <${Icon} name=${tone} />
    <div>${children}</div>
  </div>`;
}

export const Warnings = ({ texts }) => texts.map((text) => html`<${Notice} key=${text} tone="warn">${text}<//>`);

export function Empty({ title, icon, children }) {
  return html`<div class="empty">
    ${icon && html`<${Icon} name=${icon} />`}${title && html`<strong>${title}</strong>`}
    ${children && html`<div>${children}</div>`}
  </div>`;
}
