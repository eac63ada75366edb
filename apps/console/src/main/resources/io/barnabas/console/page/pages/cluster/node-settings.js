// The tab "Settings" of a node.
import { Badge, CheckField, Filter, Loaded, Table, Toolbar, html, matches, useApi, useQuery } from '../../kit.js';
import { Value } from '../changes/settings.js';

const POLL_MS = 10_000;

const isSet = ({ from }) => from !== 'default';

const COLUMNS = [
  { key: 'setting', title: 'Setting', sort: true, cell: (row) => html`<span class="mono nowrap">${row.setting}</span>` },
  { key: 'value', title: 'Value', cell: (row) => (row.value === 'null' ? html`<span class="muted">not set</span>` : html`<${Value} ...${row} />`) },
  { key: 'from', title: 'Set by', sort: true, cell: (row) => (isSet(row) ? html`<${Badge}>${row.from}<//>` : html`<span class="muted">default</span>`) },
];

export function NodeSettings({ node }) {
  const [query, setQuery] = useQuery();
  const view = useApi(`nodes/${encodeURIComponent(node)}/settings`, {}, { everyMs: POLL_MS });
  const isShown = (row) => (isSet(row) || query.set !== 'true') && matches(query.q, row.setting, row.value);
  return html`<div class="stack settings node-settings">
    <${Toolbar}>
      <${Filter} label="Filter settings" />
      <${CheckField} label="Hide defaults" value=${query.set === 'true'} onChange=${(set) => setQuery({ set })} />
    <//>
    <${Loaded} from=${view}>
      ${({ settings }) =>
        html`<${Table} label="Settings" rows=${settings.filter(isShown).toSorted((a, b) => isSet(b) - isSet(a))} rowKey="setting" columns=${COLUMNS} empty="No setting matches." />`}
    <//>
  </div>`;
}
