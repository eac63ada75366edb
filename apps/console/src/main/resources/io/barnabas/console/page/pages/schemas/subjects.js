import { Empty, Filter, Loaded, Notice, Page, Pager, Table, Toolbar, format, html, pageOf, useApi, useQuery } from '../../kit.js';
import { visible } from '../records/bytes.js';
import { SCHEMA_TYPES, SubjectLink } from './parts.js';

const PAGE_SIZE = 50;
const MAX_UNSUPPORTED_SHOWN = 5;
/** The subjects are polled rarely, because each row costs a request to the registry, which may be external. */
const POLLING = { everyMs: 15_000, slowestMs: 60_000, keep: true };

const COLUMNS = [
  { key: 'subject', title: 'Subject', wide: true, cell: ({ subject }) => html`<${SubjectLink} subject=${subject} />` },
  { key: 'type', title: 'Type', cell: ({ type }) => SCHEMA_TYPES[type] },
  { key: 'version', title: 'Latest version', numeric: true },
  { key: 'id', title: 'Schema ID', numeric: true },
];

function Unsupported() {
  const { data } = useApi('subjects/unsupported', {}, POLLING);
  if (!data || Number(data.count) === 0) return null;
  return html`<${Notice} tone="warn">
    The registry does not fully serve ${format.count(Number(data.count), 'record')} of <code>_schemas</code>.${' '}
    <code>barnabas schemas unsupported</code> has the details.
    <ul>
      ${data.records.slice(0, MAX_UNSUPPORTED_SHOWN).map(({ offset, reason }) => html`<li key=${offset}>Offset ${offset}: ${visible(reason)}</li>`)}
    </ul>
  <//>`;
}

export function SubjectsPage() {
  const [query] = useQuery();
  const page = pageOf(query.page, Infinity, PAGE_SIZE);
  const list = useApi('subjects', { contains: query.q, from: (page - 1) * PAGE_SIZE, limit: PAGE_SIZE }, POLLING);
  const none = query.q ? 'No subject matches the filter.' : 'There are no subjects that you may see.';
  if (list.data?.hasRegistry === false) {
    return html`<${Page} title="Schemas">
      <div class="card">
        <${Empty} icon="code" title="This cluster has no schema registry">
          Set <code>schema.registry.listener</code> on all brokers for the built-in one, or${' '}
          <code>schema.registry.url</code> to read schemas and records through another.
        <//>
      </div>
    <//>`;
  }
  return html`<${Page} title="Schemas">
    <${Unsupported} />
    <${Toolbar}><${Filter} label="Filter subjects" /><//>
    <${Loaded} from=${list}>
      ${({ subjects, total }) => html`<${Table}
        id="subjects"
        label="Subjects"
        rows=${subjects}
        rowKey="subject"
        columns=${COLUMNS}
        empty=${total > 0 ? 'This page is past the last subject.' : none}
        footer=${html`<${Pager} page=${page} pageSize=${PAGE_SIZE} total=${total} />`}
      />`}
    <//>
  <//>`;
}
