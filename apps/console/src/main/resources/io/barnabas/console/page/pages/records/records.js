// The tab "Records" of a topic. Its address holds the order, the range, the filters and the registry's context.
import {
  Button, CheckField, Empty, FormRow, Meter, Notice, Segments, SelectField, Table, TextField, Toolbar,
  big, format, href, html, openDialog, ungrouped, useEffect, useOffers, useQuery, useSession, useState,
} from '../../kit.js';
import { Excerpt, RecordDetail, absentValue } from './detail.js';
import { ExportDialog } from './export.js';
import { ProduceDialog } from './produce.js';
import { FIXED_FORMATS, MAX_ROWS, useScan } from './scan.js';

const ORDERS = { newest: 'NEWEST_FIRST', oldest: 'OLDEST_FIRST', live: 'FOLLOW' };
const FILTERS = ['contains', 'key', 'header', 'field'];
const FIELDS = [...FILTERS, 'partition', 'from', 'until', 'committed'];

const FORMATS = [['schema', 'Auto'], ['bytes', 'Bytes'], ...FIXED_FORMATS];
const formatOf = (name) => (FORMATS.find(([each]) => each === name) ?? FORMATS[0])[0];

const COLUMNS = [
  { key: 'timestamp', title: `Time (${format.zone})`, cell: (record) => html`<time>${format.columnTime(record.timestamp)}</time>` },
  { key: 'partition', title: 'Partition', numeric: true },
  { key: 'offset', title: 'Offset', numeric: true, cell: (record) => format.number(record.offset) },
  { key: 'key', title: 'Key', cell: (record) => html`<div class="key"><${Excerpt} content=${record.key} /></div>` },
  { key: 'value', title: 'Value', wide: true, cell: (record) => html`<${Excerpt} content=${record.value} absent=${absentValue(record)} />` },
  { key: 'size', title: 'Size', numeric: true, cell: (record) => format.bytes(record.value?.bytes) },
];

/** Converts a log position for the API. A time without a zone means the browser's zone, not the node's. */
function position(text = '') {
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?))?$/.exec(text.trim()) ?? [];
  const date = new Date(`${day}T${time}`);
  // JavaScript reads February 30 as a day in March. The API gets such a text as it is, and refuses it.
  return day && format.day(date.getTime()) === day ? date.toJSON() : ungrouped(text.trim()) || undefined;
}

/** Returns a JSON filter without the spaces and quotes that it would match literally, if it has any. */
function plainField(field = '') {
  const [, path, value] = /^([^=]*)=(.*)$/s.exec(field) ?? [];
  const plain = path && `${path.trim()}=${value.trim().replace(/^(["'])(.*)\1$/s, '$2')}`;
  return plain !== field && plain;
}

function selection(query, order) {
  const list = (text) => (text ? [text] : []);
  return {
    partition: (query.partition?.match(/[^\s,]+/g) ?? []).map((each) => (/^\d+$/.test(each) ? Number(each) : each)),
    from: position(query.from),
    until: order === 'live' ? undefined : position(query.until),
    committed: query.committed === 'true',
    key: query.key || undefined,
    header: list(query.header),
    contains: list(query.contains),
    field: list(query.field),
  };
}

export function TopicRecords({ topic }) {
  const { allowed, refusal } = useSession();
  return allowed.records ? html`<${Records} topic=${topic} />` : html`<div class="card"><${Empty} icon="lock" title="Records are not served here">${refusal}<//></div>`;
}

function Records({ topic }) {
  const [query, setQuery] = useQuery();
  const [restarts, setRestarts] = useState(0);
  const given = Object.fromEntries(FIELDS.map((name) => [name, query[name] ?? '']));
  const [draft, setDraft] = useState(given);
  useEffect(() => setDraft(given), [JSON.stringify(given)]);
  const mayProduce = useOffers('WRITE');
  const order = Object.hasOwn(ORDERS, query.order) ? query.order : 'newest';
  const formats = { keyFormat: formatOf(query.keyFormat), valueFormat: formatOf(query.valueFormat), context: query.context || undefined };
  const formatField = (name) => ({ value: formats[name], options: FORMATS, onChange: (next) => setQuery({ [name]: next === 'schema' ? '' : next }) });
  const chosen = { ...selection(query, order), ...formats };
  const scan = useScan(topic, { ...chosen, order: ORDERS[order] }, restarts);
  const restart = () => setRestarts((count) => count + 1);
  const isEdited = FIELDS.some((name) => draft[name] !== given[name]);
  const exportDialog = (onClose) => html`<${ExportDialog} topic=${topic} search=${chosen} rows=${scan.rows} isEdited=${isEdited} onClose=${onClose} />`;
  const produceDialog = (onClose) => html`<${ProduceDialog} topic=${topic} onClose=${onClose} onDone=${() => order === 'live' || restart()} />`;
  const likelyField = scan.page && scan.rows.length === 0 && plainField(query.field);
  const isSearch = FILTERS.some((name) => query[name]);
  const setOrder = (next) => (next === order ? restart() : setQuery({ order: next === 'newest' ? '' : next }));

  return html`<div class="stack records">
    <${SearchForm} given=${given} draft=${draft} setDraft=${setDraft} isLive=${order === 'live'} onSubmit=${(fields) => (setQuery(fields), restart())} />
    <${Toolbar}>
      <${Segments} label="Order" value=${order} onChange=${setOrder} options=${[['newest', 'Newest'], ['oldest', 'Oldest'], ['live', 'Live']]} />
      <${Progress} scan=${scan} isLive=${order === 'live'} isSearch=${isSearch} />
      <div class="actions">
        <${SelectField} label="Keys" ...${formatField('keyFormat')} />
        <${SelectField} label="Values" ...${formatField('valueFormat')} />
        <${Button} icon="restart" label="Start again" onClick=${restart} />
        <${Button} icon="download" onClick=${() => openDialog(exportDialog)}>Export<//>
        ${mayProduce && html`<${Button} icon="plus" onClick=${() => openDialog(produceDialog)}>Produce<//>`}
      </div>
    <//>
    ${likelyField && html`<${Notice}>
      Quotes and spaces in a JSON filter count as part of the name or the value. Did you mean <a href=${href(['topics', topic, 'records'], { ...query, field: likelyField })}><code>${likelyField}</code></a>?
    <//>`}
    <${Results} topic=${topic} formats=${formats} scan=${scan} isLive=${order === 'live'} isSearch=${isSearch} />
  </div>`;
}

function SearchForm({ given, draft, setDraft, isLive, onSubmit }) {
  const field = (name) => ({ value: draft[name], onChange: (value) => setDraft((last) => ({ ...last, [name]: value })) });
  const submit = (event) => {
    event.preventDefault();
    onSubmit(draft);
  };
  const clear = () => onSubmit(Object.fromEntries(FIELDS.map((name) => [name, ''])));
  return html`<form class="card padded search" role="search" onSubmit=${submit}>
    <${TextField} label="Contains" data-filter placeholder="Text in key, value or headers" title="Case matters." ...${field('contains')} />
    <${TextField} label="Key" placeholder="The whole key" ...${field('key')} />
    <${TextField} label="Header" placeholder="name=value" ...${field('header')} />
    <${TextField} label="JSON field" placeholder="customer.id=42" ...${field('field')} />
    <${TextField} label="Partitions" placeholder="All, or 0, 3" ...${field('partition')} />
    <${TextField} label="From" placeholder="Offset, 2h, or ${format.day(Date.now())} 09:00" ...${field('from')} />
    <${TextField} label="Before" placeholder="Offset or time" disabled=${isLive} ...${field('until')} />
    <${FormRow}>
      <${CheckField} label="Committed only" title="read_committed" value=${draft.committed === 'true'} onChange=${(on) => field('committed').onChange(on ? 'true' : '')} />
      <div class="actions">
        ${FIELDS.some((name) => given[name]) && html`<${Button} kind="quiet" icon="close" label="Clear" onClick=${clear} />`}
        <${Button} type="submit" kind="primary" icon="search">Search<//>
      </div>
    <//>
  </form>`;
}

function Progress({ scan: { page, rows, dropped, isRunning, stop, resume }, isLive, isSearch }) {
  const control = isRunning
    ? (isLive || page) && html`<${Button} icon="pause" onClick=${stop}>${isLive ? 'Pause' : 'Stop'}<//>`
    : page?.cursor && (isLive || page.stop !== 'PAGE_FULL') && html`<${Button} icon="play" onClick=${resume}>Continue<//>`;
  if (!page) return control;
  const { scanned, remainingOffsets } = page;
  const total = big(scanned.offsets) + big(remainingOffsets);
  const found = isSearch ? `${format.count(rows.length + dropped, 'match', 'matches')}. ` : '';
  const behind = remainingOffsets === '0' ? '' : `; ${format.count(remainingOffsets, 'offset')} behind`;
  const share = isLive ? behind : `, ${format.number(scanned.offsets)} of ${format.count(String(total), 'offset')}`;
  return html`${control}
    <span class="inline progress" role=${isRunning ? undefined : 'status'}>
      ${!isLive && total > 0n && html`<${Meter} label="Scanned" value=${Number(scanned.offsets) / Number(total)} />`}
      <span>${found}Scanned ${format.count(scanned.records, 'record')} (${format.bytes(scanned.bytes)})${share}.</span>
    </span>`;
}

function emptyText({ page, isRunning }, isLive, isSearch) {
  if (isLive) return isRunning ? `Waiting for ${isSearch ? 'matching' : 'new'} records.` : 'Paused.';
  if (page.stop === 'END') return isSearch ? 'No record matches.' : 'There are no records in this range.';
  return isRunning ? 'Searching…' : 'Nothing was found so far. The scan is not complete.';
}

function Results({ topic, formats, scan, isLive, isSearch }) {
  const { page, rows, dropped, isRunning, error, resume } = scan;
  if (!page && error?.status === 403) return html`<div class="card"><${Empty} icon="lock" title="Not authorized">${error.message}<//></div>`;
  const failure = error && html`<${Notice} tone="bad">${error.message}<//>`;
  if (!page) return failure || (isRunning && html`<div class="card loading" role="status" aria-busy="true"><i /><i /><i /></div>`);
  const notes = [...page.notes, dropped > 0 && `Only the last ${MAX_ROWS} records stay on this page.`].filter(Boolean);
  const hasMore = !isLive && page.cursor && rows.length > 0;
  const footer = (notes.length > 0 || hasMore) && html`<div class="pager">
    <span class="notes">${notes.join(' ')}</span>
    ${hasMore && html`<${Button} icon="down" disabled=${isRunning} onClick=${resume}>Load more<//>`}
  </div>`;
  return html`${failure}
    ${page.warnings.length > 0 && html`<${Notice} tone="warn">${page.warnings.map((text) => html`<p key=${text}>${text}</p>`)}<//>`}
    <${Table}
      label="Records"
      rows=${rows}
      rowKey=${(record) => `${record.partition}:${record.offset}`}
      columns=${COLUMNS}
      pageSize=${MAX_ROWS}
      empty=${emptyText(scan, isLive, isSearch)}
      detail=${(record) => html`<${RecordDetail} topic=${topic} listed=${record} formats=${formats} />`}
      footer=${footer}
    />`;
}
