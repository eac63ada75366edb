import { Empty, Name, href, html } from '../../kit.js';
import { visible } from '../records/bytes.js';

export const SCHEMA_TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

export function SubjectLink({ subject, version }) {
  return html`<a class="name" href=${href(['schemas', subject], { version })}><${Name} text=${visible(subject)} /></a>`;
}

export const SchemaText = ({ text }) => html`<pre class="card schema" tabindex="0"><span>${visible(text)}</span></pre>`;

/** The kinds of lines in a schema diff. Each has a symbol, so that colour is not the only cue. */
const LINES = {
  SAME: (text) => html`<span>${`  ${text}`}</span>`,
  ADDED: (text) => html`<ins>${`+ ${text}`}</ins>`,
  REMOVED: (text) => html`<del>${`- ${text}`}</del>`,
  SKIPPED: (text) => html`<span class="skipped">${`  ${text}`}</span>`,
};

export function Changes({ lines }) {
  if (lines.length === 0) return html`<div class="card"><${Empty}>There is no difference.<//></div>`;
  return html`<pre class="card schema" tabindex="0">${lines.map(({ kind, text }) => LINES[kind](visible(text)))}</pre>`;
}
