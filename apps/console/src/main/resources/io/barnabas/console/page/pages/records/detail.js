import { Badge, Code, Facts, Notice, Segments, big, format, href, html, useEffect, useMemo, useState } from '../../kit.js';
import { SCHEMA_TYPES } from '../schemas/parts.js';
import { fixedSizeViews, indentJson, isBinary, toBase64, toHex, toHexDump, visible } from './bytes.js';
import { search } from './scan.js';

/** The most bytes of one value that the detail view requests. */
const DETAIL_BYTES = 128 * 1024;
const LINE_CHARACTERS = 240;
const LINE_HEX_BYTES = 24;

/** What a null value means. A tombstone has a key; a dead letter has neither unless its group copies records. */
export function absentValue({ key, headers }) {
  if (key !== null) return 'tombstone';
  return headers.some(({ name }) => name.startsWith('__dlq.errors.')) ? 'not copied' : 'null';
}

/** A key, a value or a header on one line. `absent` is the word for null. */
export function Excerpt({ content, absent = 'null' }) {
  if (content === null) return html`<${Badge}>${absent}<//>`;
  const { decoded } = content;
  if (decoded?.json) return html`<${Line} text=${decoded.json} isTruncated=${decoded.truncated} />`;
  if (content.bytes === 0 && !decoded) return html`<${Badge}>empty<//>`;
  if (decoded || isBinary(content)) {
    const badge = decoded ? html`<${Badge} tone="warn" title=${decoded.problem}>not decoded<//>` : html`<${Badge}>binary<//>`;
    return html`<span class="excerpt mono">${badge} ${toHex(content, LINE_HEX_BYTES)}${content.bytes > LINE_HEX_BYTES && ' …'}</span>`;
  }
  return html`<${Line} text=${content.text} isTruncated=${content.truncated} />`;
}

function Line({ text, isTruncated }) {
  const isShortened = isTruncated || text.length > LINE_CHARACTERS;
  return html`<bdi class="excerpt mono">${visible(text.slice(0, LINE_CHARACTERS))}${isShortened && '…'}</bdi>`;
}

const isCut = (content) => content?.truncated || content?.decoded?.truncated;
const isWhole = ({ key, value, omittedHeaders }) => !isCut(key) && !isCut(value) && omittedHeaders === 0;

/** Fetches more bytes of one record, because the list has only the beginning of large records. */
function useLarger(topic, listed, range) {
  const [state, setState] = useState({ record: listed });
  useEffect(() => {
    if (isWhole(listed)) return undefined;
    const request = new AbortController();
    search(topic, { ...range, partition: [listed.partition], maxFieldBytes: DETAIL_BYTES }, request.signal).then(
      ({ records: [record], warnings }) => setState(record ? { record } : { record: listed, problem: warnings[0] ?? 'The record has been deleted meanwhile.' }),
      (error) => request.signal.aborted || setState({ record: listed, problem: error.message }),
    );
    return () => request.abort();
  }, []);
  return state;
}

export function RecordDetail({ topic, listed, formats }) {
  const range = { from: listed.offset, until: String(big(listed.offset) + 1n) };
  const { record, problem } = useLarger(topic, listed, { ...range, ...formats });
  const { partition, key, value, headers, omittedHeaders } = record;
  const link = (query) => href(['topics', topic, 'records'], { ...query, ...Object.fromEntries(Object.entries(formats).filter(([, it]) => it !== 'schema')) });
  const wholeKey = !isCut(key) && (key?.decoded?.json ?? key?.text);
  const facts = [
    ['Timestamp', html`${format.exactTime(record.timestamp)} <span class="muted">${record.timestamp} ms, ${record.timestampType}</span>`],
    ['Links', html`<span class="inline">
      <a href=${link({ partition, ...range })}>This record</a>
      <a href=${link({ partition, from: range.from, order: 'oldest' })}>Read on from here</a>
      ${wholeKey && html`<a href=${link({ key: wholeKey })}>All with this key</a>`}
    </span>`],
  ];
  return html`<div class="stack record">
    ${problem && html`<${Notice} tone="warn">${problem}<//>`}
    <${Facts} items=${facts} />
    <${Content} title="Key" content=${key} />
    <${Content} title="Value" content=${value} absent=${absentValue(record)} />
    ${headers.map((header, index) => html`<${Content} key=${index} title=${html`Header <bdi class="mono">${visible(header.name)}</bdi>`} content=${header.value} />`)}
    ${omittedHeaders > 0 && html`<p class="muted">Too large or too many to show: ${format.count(omittedHeaders, 'header')}.</p>`}
    ${!isWhole(record) &&
    html`<${Code} text="barnabas consume --json ${value?.decoded?.schema ? '--decode ' : ''}--partition ${partition} --from ${range.from} --max 1 -- ${topic}" />`}
  </div>`;
}

function Content({ title, content, absent }) {
  const [chosen, choose] = useState();
  const decoded = content?.decoded;
  const json = useMemo(() => (decoded?.json ? (indentJson(decoded.json) ?? decoded.json) : content?.text && indentJson(content.text)), [content]);
  if (!content?.bytes && !decoded) return html`<div class="content"><header><h3>${title}</h3><${Excerpt} content=${content} absent=${absent} /></header></div>`;
  const views = {
    ...(json && { [decoded?.json && !decoded.schema ? 'Decoded' : 'JSON']: () => visible(json) }),
    ...(!isBinary(content) && { Text: () => visible(content.text) }),
    Hex: () => toHexDump(content),
    ...(content.text !== null && { Text: () => visible(content.text) }),
    ...fixedSizeViews(content),
    Base64: () => toBase64(content),
  };
  const view = chosen in views ? chosen : Object.keys(views)[0];
  return html`<div class="content">
    <header>
      <h3>${title}</h3>
      <span class="muted">${format.bytes(content.bytes)}</span>
      ${decoded?.type && html`<${Badge}>${SCHEMA_TYPES[decoded.type]}, schema ${decoded.schema}<//>`}
      ${(view === 'JSON' && decoded?.json ? decoded.truncated : content.truncated) && html`<${Badge} tone="warn">Only the start is shown<//>`}
      <${Segments} label="Format" value=${view} onChange=${choose} options=${Object.keys(views)} />
    </header>
    ${decoded?.problem && html`<${Notice} tone="warn">${visible(decoded.problem)}<//>`}
    <pre tabindex="0">${views[view]()}</pre>
  </div>`;
}
