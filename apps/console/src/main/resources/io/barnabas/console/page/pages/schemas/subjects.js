import { Empty, Filter, Loaded, Page, Pager, Table, Toolbar, html, pageOf, useApi, useQuery } from '../../kit.js';
import { SCHEMA_TYPES, SubjectLink } from './parts.js';

const PAGE_SIZE = 50;
/** Each row is a request to the registry, which may be an outside one. */
const POLLING = { everyMs: 15_000, slowestMs: 60_000, keep: true };

const COLUMNS = [
  { key: 'subject', title: 'Subject', wide: true, cell: ({ subject }) => html`<${SubjectLink} subject=${subject} />` },
  { key: 'type', title: 'Type', cell: ({ type }) => SCHEMA_TYPES[type] },
  { key: 'version', title: 'Latest version', numeric: true },
  { key: 'id', title: 'Schema ID', numeric: true },
];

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
