import { html, useLayoutEffect, useMemo, useRef, useState } from '../vendor/preact.js';
import { format } from '../core/format.js';
import { useQuery } from '../core/router.js';
import { Button } from './controls.js';
import { Icon } from './icon.js';
import { Empty } from './layout.js';

const NAMES = new Intl.Collator('en', { numeric: true });
const LAYOUTS = ['', 'tight', 'stacked'];

/**
 * A table whose order and page are in the address. Where its columns do not fit, their text wraps. If that is not
 * enough, each row becomes a block of labelled values.
 *
 * id       tells the tables of one page apart in the address
 * columns  {key, title, cell(row), sort, numeric, wide}; false ones are left out. `cell` defaults to row[key].
 *          `sort` is a function of the row, or true for row[key]. A `wide` column takes the spare width.
 * order    the key to sort by at first, with "-" before it for descending
 * detail   a function of the row that renders what a click on it unfolds
 * footer   a Pager for rows that the API pages
 */
export function Table({
  id,
  label,
  rows,
  rowKey,
  columns,
  order,
  pageSize = 50,
  empty = 'Nothing to show.',
  detail,
  footer,
}) {
  const [query, setQuery] = useQuery();
  const [sortKey, pageKey] = ['sort', 'page'].map((name) => (id ? `${id}.${name}` : name));
  const shown = columns.filter(Boolean);
  const sorting = query[sortKey] ?? order ?? '';
  const sorted = useMemo(() => sort(rows, shown, sorting), [rows, sorting]);
  const [holder, layout] = useLayout(rows.length > 0);
  if (rows.length === 0) return html`<div class="card"><${Empty}>${empty}<//>${footer}</div>`;

  const page = pageOf(query[pageKey], rows.length, pageSize);
  const sortBy = (next) => setQuery({ [sortKey]: next, [pageKey]: '' });
  const keyOf = (row, index) => (typeof rowKey === 'function' ? rowKey(row) : rowKey ? row[rowKey] : index);
  return html`<div class="card">
    <div class="scroll" ref=${holder}>
      <table class="table ${layout}" aria-label=${label}>
        <thead>
          <tr>
            ${detail && html`<td class="unfold" />`}
            ${shown.map(
              (column) => html`<${Heading} key=${column.key} column=${column} sorting=${sorting} sortBy=${sortBy} />`,
            )}
          </tr>
        </thead>
        <tbody>
          ${sorted
            .slice((page - 1) * pageSize, page * pageSize)
            .map(
              (row, index) => html`<${Row} key=${keyOf(row, index)} row=${row} columns=${shown} detail=${detail} />`,
            )}
        </tbody>
      </table>
    </div>
    <${Pager} page=${page} pageSize=${pageSize} total=${rows.length} name=${pageKey} />
    ${footer}
  </div>`;
}

/** Returns the ref of a table's holder, and the class of the first of the LAYOUTS that fits into it. */
function useLayout(hasTable) {
  const holder = useRef();
  // The width that each layout needed when it did not fit.
  const [neededWidths, setNeededWidths] = useState([]);
  useLayoutEffect(() => {
    if (!hasTable) return undefined;
    const element = holder.current;
    function measure() {
      const overflows = element.scrollWidth > element.clientWidth + 1;
      if (overflows && neededWidths.length < LAYOUTS.length - 1) setNeededWidths([...neededWidths, element.scrollWidth]);
      else if (element.clientWidth >= neededWidths.at(-1)) setNeededWidths(neededWidths.slice(0, -1));
    }
    const resizes = new ResizeObserver(measure);
    [element, element.firstElementChild].forEach((each) => resizes.observe(each));
    measure();
    return () => resizes.disconnect();
  }, [hasTable, neededWidths]);
  return [holder, LAYOUTS[neededWidths.length]];
}

/** Parses a page number from the URL, counted from 1, and clamps it to the pages that exist. */
export function pageOf(text, total, pageSize) {
  return Math.max(1, Math.min(Number.parseInt(text, 10) || 1, Math.ceil(total / pageSize)));
}

/** Renders the controls for paging. `name` is the URL query key that holds the page number. */
export function Pager({ page, pageSize, total, name = 'page' }) {
  const [, setQuery] = useQuery();
  const onChange = (next) => setQuery({ [name]: next > 1 && next });
  if (total <= pageSize && page === 1) return null;
  const last = Math.min(total, page * pageSize);
  const first = Math.min(last, (page - 1) * pageSize + 1);
  return html`<nav class="pager" aria-label="Pages">
    <span>${format.number(first)}–${format.number(last)} of ${format.number(total)}</span>
    <${Button} icon="left" label="Previous page" disabled=${page === 1} onClick=${() => onChange(page - 1)} />
    <${Button} icon="right" label="Next page" disabled=${last === total} onClick=${() => onChange(page + 1)} />
  </nav>`;
}

function sort(rows, columns, sorting) {
  const column = columns.find((each) => each.sort && each.key === sorting.replace(/^-/, ''));
  if (!column) return rows;
  const sign = sorting.startsWith('-') ? -1 : 1;
  const valueOf = (row) => {
    const value = (column.sort === true ? row[column.key] : column.sort(row)) ?? null;
    return column.numeric && typeof value === 'string' ? BigInt(value) : value;
  };
  const compare = (a, b) => (typeof a === 'string' ? NAMES.compare(a, b) : a < b ? -1 : Number(a > b));
  return rows
    .map((row) => [valueOf(row), row])
    .sort(([a], [b]) => (a === null || b === null ? (a === null) - (b === null) : sign * compare(a, b)))
    .map(([, row]) => row);
}

const classOf = (column) => (column.numeric ? 'numeric' : column.wide ? 'wide' : undefined);

function Heading({ column, sorting, sortBy }) {
  const { key, title } = column;
  if (!column.sort) return html`<th scope="col" class=${classOf(column)}>${title}</th>`;
  const direction = sorting === key ? 'ascending' : sorting === `-${key}` ? 'descending' : undefined;
  const descends = direction ? direction === 'ascending' : column.numeric;
  return html`<th scope="col" class=${classOf(column)} aria-sort=${direction}>
    <button type="button" onClick=${() => sortBy(descends ? `-${key}` : key)}>
      ${title}${direction && html`<${Icon} name=${direction === 'ascending' ? 'up' : 'down'} />`}
    </button>
  </th>`;
}

function Row({ row, columns, detail }) {
  const [isOpen, setOpen] = useState(false);
  const cells = columns.map(
    ({ key, title, cell, ...look }) =>
      html`<td key=${key} class=${classOf(look)} data-title=${typeof title === 'string' ? title : undefined}>
        ${cell ? cell(row) : row[key]}
      </td>`,
  );
  if (!detail)
    return html`<tr>
      ${cells}
    </tr>`;
  const onClick = ({ target }) => target.closest('a, button, input') || !getSelection().isCollapsed || setOpen(!isOpen);
  return html`<tr class="unfolds" onClick=${onClick}>
      <td class="unfold">
        <button type="button" aria-label="Details" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>
          <${Icon} name="right" />
        </button>
      </td>
      ${cells}
    </tr>
    ${
      isOpen &&
      html`<tr class="detail">
        <td colspan=${columns.length + 1}>${detail(row)}</td>
      </tr>`
    }`;
}
