import { Loaded, Section, Status, Table, TopicLink, format, html, useApi } from '../../kit.js';

const numeric = (key, title, write) => ({
  key,
  title,
  numeric: true,
  sort: (topic) => Number(topic[key] ?? Infinity),
  cell: (topic) => write(topic[key]),
});

const COLUMNS = [
  { key: 'name', title: 'Topic', sort: true, cell: ({ name }) => html`<${TopicLink} topic=${name} />` },
  { key: 'mirror', title: 'Mirror', sort: true, cell: ({ mirror }) => mirror },
  { key: 'source', title: 'Source', cell: ({ source }) => html`<span class="mono muted">${source}</span>` },
  { key: 'state', title: 'State', cell: stateOf },
  numeric('partitions', 'Partitions', format.number),
  numeric('lagRecords', 'Lag', format.number),
  numeric('lagMs', 'Behind', format.duration),
];

/** The read-only topics of all mirrors. Shows nothing without one. */
export function Mirrors() {
  const mirrors = useApi('cluster/mirrors', {}, { everyMs: 5000, slowestMs: 15_000 });
  const rows = (mirrors.data?.mirrors ?? []).flatMap(({ name, source, paused, topics, notes }) => {
    const sourceFails = notes.some((each) => each.kind === 'SOURCE');
    return topics.map((topic) => ({ ...topic, mirror: name, source, paused, sourceFails }));
  });
  if (rows.length === 0) return null;
  return html`<${Section} title="Mirrors" note="These topics are read-only until they are promoted.">
    <${Loaded} from=${mirrors}>
      ${() => html`<${Table} id="mirrors" label="Mirror topics" rows=${rows} rowKey="name" columns=${COLUMNS} />`}
    <//>
  <//>`;
}

function stateOf({ stopped, failing, paused, promotion, sourceFails }) {
  if (stopped > 0) return html`<${Status} tone="bad">${stopped} stopped<//>`;
  if (promotion !== 'NONE') return html`<${Status} tone="info">Promoting<//>`;
  if (failing > 0) return html`<${Status} tone="warn">${failing} failing<//>`;
  if (sourceFails && !paused) return html`<${Status} tone="warn">Source fails<//>`;
  return paused ? html`<${Status} tone="info">Paused<//>` : html`<${Status} tone="ok">Copying<//>`;
}
