// Saves records as a file of JSON lines: those on the page, or all that match the page's search.
import { ActionDialog, Facts, Notice, SelectField, big, format, getFile, html, saveFile, useRef, useState } from '../../kit.js';
import { recordsPath } from './scan.js';

const LINE_FEED = 10;
const CRITERIA = { contains: 'Contains', key: 'Key', header: 'Header', field: 'JSON field', partition: 'Partitions', from: 'From', until: 'Before' };

/** The page has only the start of each record. These ranges, with the page's filters, select its records again. */
function rangesOf(rows) {
  return [...Map.groupBy(rows, (row) => row.partition)].map(([partition, records]) => {
    const offsets = records.map((record) => big(record.offset)).sort((one, other) => (one < other ? -1 : 1));
    return { partition, from: String(offsets[0]), until: String(offsets.at(-1) + 1n) };
  });
}

async function countLines(file) {
  const reader = file.stream().getReader();
  let lines = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    for (let at = chunk.value.indexOf(LINE_FEED); at >= 0; at = chunk.value.indexOf(LINE_FEED, at + 1)) lines++;
  }
  return lines;
}

/** `search` is the request behind the page's `rows`. `isEdited` says that the form has changes that were not searched for. */
export function ExportDialog({ topic, search, rows, isEdited, onClose }) {
  const [scope, setScope] = useState(rows.length > 0 ? 'page' : 'all');
  const running = useRef();
  const fileName = `${topic}.jsonl`;
  const criteria = Object.entries(CRITERIA).map(([name, label]) => [label, [search[name] ?? []].flat().join(', ')]).filter(([, text]) => text);
  const all = criteria.length > 0 ? 'All records that match the search' : 'All records of the topic';
  async function save() {
    running.current = new AbortController();
    const { signal } = running.current;
    const parts = [];
    try {
      for (const range of scope === 'page' ? rangesOf(rows) : [{}]) parts.push(await getFile(`${recordsPath(topic)}/export`, { ...search, ...range }, signal));
    } catch (error) {
      if (signal.aborted) throw new Error('The export was stopped, and nothing was saved.');
      // A download that fails after it has begun carries no reason.
      throw error.status === 0 ? new Error('The export broke off, and nothing was saved. "barnabas consume --json" also exports very large records.') : error;
    }
    const file = new Blob(parts);
    const records = await countLines(file);
    saveFile(file, fileName);
    return records;
  }
  const outcome = (records) => html`<${Notice} tone="ok">Saved ${format.count(records, 'record')} as ${fileName}.<//>
    ${scope === 'page' && records !== rows.length && html`<${Notice} tone="warn">The page shows ${format.number(rows.length)}. The topic has changed since the page read them.<//>`}`;
  return html`<${ActionDialog} title="Export from ${topic}" confirm="Save file" run=${save} onStop=${() => running.current.abort()} outcome=${outcome} onClose=${onClose}>
    ${isEdited && html`<${Notice} tone="warn">You have edited the form without searching. The export ignores those edits.<//>`}
    <${SelectField}
      label="Records"
      hint="The file has whole records, as one line of JSON each."
      options=${[...(rows.length > 0 ? [['page', `The ${format.count(rows.length, 'record')} on this page`]] : []), ['all', all]]}
      value=${scope}
      onChange=${setScope}
    />
    ${criteria.length > 0 && html`<${Facts} items=${criteria} />`}
  <//>`;
}
