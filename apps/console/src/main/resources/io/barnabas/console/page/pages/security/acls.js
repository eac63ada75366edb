import {
  Filter,
  Loaded,
  Name,
  Notice,
  Page,
  Status,
  Table,
  Toolbar,
  format,
  html,
  useApi,
  useQuery,
} from '../../kit.js';
import { AclDialog, DeleteAclDialog, PresetDialog } from './acl-dialogs.js';
import { resourceText } from './acl-text.js';
import { ChangeButton, Truncated, dialogsOf } from './parts.js';

const nameOf = ({ permission, principal, operation, resourceName }) =>
  `${permission} ${principal} ${operation} ${resourceName}`;

const columnsOf = (open) => [
  {
    key: 'principal',
    title: 'Principal',
    sort: true,
    cell: ({ principal }) => html`<${Name} class="name truncate" text=${principal} />`,
  },
  {
    key: 'permission',
    title: 'Permission',
    sort: true,
    cell: ({ permission }) =>
      html`<${Status} tone=${permission === 'deny' ? 'bad' : 'ok'}>${format.words(permission)}<//>`,
  },
  {
    key: 'operation',
    title: 'Operation',
    sort: true,
    cell: ({ operation }) => html`<span class="nowrap">${operation}</span>`,
  },
  {
    key: 'resource',
    title: 'Resource',
    sort: (acl) => `${acl.resourceType} ${acl.resourceName}`,
    cell: (acl) => html`<span class="truncate">${resourceText(acl)}</span>`,
  },
  {
    key: 'host',
    title: 'From',
    wide: true,
    sort: true,
    cell: ({ host }) =>
      host === '*' ? html`<span class="muted">Any host</span>` : html`<${Name} text=${host} />`,
  },
  {
    key: 'actions',
    title: html`<span class="visually-hidden">Actions</span>`,
    cell: (acl) => html`<span class="row-actions">
        <${ChangeButton} kind="quiet" label="Change ${nameOf(acl)}" onClick=${() => open(AclDialog, { acl })}>Change<//>
        <${ChangeButton}
          kind="quiet"
          label="Delete ${nameOf(acl)}"
          onClick=${() => open(DeleteAclDialog, { acl })}
        >Delete<//>
      </span>`,
  },
];

export function AclsPage() {
  const [query] = useQuery();
  const list = useApi('acls', { search: query.q }, { keep: true });
  const open = dialogsOf(list);
  const actions = html`<${ChangeButton} onClick=${() => open(PresetDialog)}>Grant to a program<//>
    <${ChangeButton} kind="primary" icon="plus" onClick=${() => open(AclDialog)}>Create ACL<//>`;
  return html`<${Page} title="ACLs" note=${list.data && noteOf(list.data)} actions=${actions}>
    <${Toolbar}><${Filter} label="Filter by principal or resource" /><//>
    <${Loaded} from=${list}>
      ${({ acls, total, enforced }) => html`${
        !enforced &&
        html`<${Notice} tone="warn">ACLs are not enforced: <code>authorizer.class.name</code> is not set.<//>`
      }
        <${Truncated} shown=${acls.length} total=${total} />
        <${Table}
          label="ACLs"
          rows=${acls}
          rowKey=${(acl) => JSON.stringify(acl)}
          columns=${columnsOf(open)}
          empty=${query.q ? 'No ACL matches the filter.' : 'There are no ACLs.'}
        />`}
    <//>
  <//>`;
}

function noteOf({ superUsers, allowsWithoutAcl }) {
  return [
    'An ACL that denies overrides all that allow.',
    allowsWithoutAcl && 'A resource without ACLs is open to all.',
    superUsers.length > 0 && `No ACL limits the super users: ${format.list(superUsers)}.`,
  ]
    .filter(Boolean)
    .join(' ');
}
