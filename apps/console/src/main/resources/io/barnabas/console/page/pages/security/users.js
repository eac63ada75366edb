import {
  ActionDialog,
  Filter,
  Loaded,
  Name,
  Notice,
  Page,
  Table,
  TextField,
  Toolbar,
  format,
  get,
  href,
  html,
  send,
  toast,
  useApi,
  useQuery,
  useState,
} from '../../kit.js';
import { ChangeButton, Truncated, clientText, dialogsOf, useForm } from './parts.js';

export function UsersPage() {
  const [query] = useQuery();
  const list = useApi('users', { search: query.q }, { keep: true });
  const open = dialogsOf(list);
  const columns = [
    {
      key: 'user',
      title: 'User',
      sort: true,
      cell: ({ user }) => html`<${Name} class="name truncate" text=${user} />`,
    },
    {
      key: 'mechanisms',
      title: 'Mechanisms',
      cell: ({ mechanisms }) => html`<span class="muted nowrap">${mechanisms.join(', ')}</span>`,
    },
    {
      key: 'links',
      title: 'See',
      wide: true,
      cell: ({ user }) => html`<span class="inline">
        <a href=${href(['acls'], { q: `User:${user}` })}>ACLs</a>
        <a href=${href(['clients'], { q: `User:${user}` })}>Clients</a>
      </span>`,
    },
    {
      key: 'actions',
      title: html`<span class="visually-hidden">Actions</span>`,
      cell: ({ user }) => html`<span class="row-actions">
        <${ChangeButton}
          kind="quiet"
          label="Change the password of ${user}"
          onClick=${() => open(PasswordDialog, { user })}
        >Change password<//>
        <${ChangeButton} kind="quiet" label="Delete ${user}" onClick=${() => open(DeleteDialog, { user })}>Delete<//>
      </span>`,
    },
  ];
  return html`<${Page}
    title="Users"
    note="The SCRAM users. The cluster does not store those of PLAIN, OAUTHBEARER and certificates."
    actions=${html`<${ChangeButton} kind="primary" icon="plus" onClick=${() => open(PasswordDialog)}>Create user<//>`}
  >
    <${Toolbar}><${Filter} label="Filter users" /><//>
    <${Loaded} from=${list}>
      ${({ users, total }) => html`<${Truncated} shown=${users.length} total=${total} />
        <${Table}
          label="Users"
          rows=${users}
          rowKey="user"
          columns=${columns}
          empty=${query.q ? 'No user matches the filter.' : 'There are no SCRAM users.'}
        />`}
    <//>
  <//>`;
}

/**
 * Previews a change to a user. The result has `confirmation`, the name that must be typed, if the field `risk` is set.
 */
function usePreview(user, risk) {
  const [confirmation, setConfirmation] = useState();
  async function preview() {
    const effect = await get('users/effect', { user });
    setConfirmation(effect[risk] ? user : undefined);
    return effect;
  }
  return { preview, confirmation };
}

function Connected({ effect: { clients, clientCount }, children }) {
  if (clientCount === 0) return html`<p>No client is connected as this user.</p>`;
  return html`<p>${format.count(clientCount, 'client is', 'clients are')} connected as this user. ${children}</p>
    <ul class="plain-list">${clients.map((client) => html`<li>${clientText(client)}</li>`)}</ul>`;
}

function PasswordDialog({ user: existing, onClose, onChanged }) {
  const [{ user, password, repeated }, field] = useForm({
    user: existing ?? '',
    password: '',
    repeated: '',
  });
  const { preview, confirmation } = usePreview(user, 'passwordRisk');
  const effect = (result) =>
    result.exists
      ? html`${result.passwordRisk && html`<${Notice} tone="bad">${result.passwordRisk}<//>`}
          <p>The password of <b><${Name} text=${user} /></b> will be replaced.</p>
          <${Connected} effect=${result}>They need the new password when they next authenticate.<//>`
      : html`<p><b><${Name} text=${user} /></b> will be created for both SCRAM mechanisms.</p>
          <p>${format.count(result.acls, 'ACL names', 'ACLs name')} this user so far.</p>`;
  const secret = { type: 'password', autocomplete: 'new-password' };
  return html`<${ActionDialog}
    title=${existing === undefined ? 'Create a user' : 'Change the password'}
    confirm=${existing === undefined ? 'Save user' : 'Save password'}
    danger=${confirmation !== undefined}
    disabled=${!user || !password || password !== repeated}
    preview=${preview}
    effect=${effect}
    typeToConfirm=${confirmation}
    run=${(result) => send('PUT', 'users', { body: { user, password, force: Boolean(result.passwordRisk), state: result.state } })}
    onClose=${onClose}
    onDone=${() => {
      toast(`${user} can authenticate with the new password.`);
      onChanged();
    }}
  >
    <${TextField} label="User" disabled=${existing !== undefined} ...${field('user')} />
    <${TextField} label="Password" ...${field('password')} ...${secret} />
    <${TextField}
      label="Repeat the password"
      hint=${repeated && repeated !== password && 'The passwords differ.'}
      ...${field('repeated')}
      ...${secret}
    />
  <//>`;
}

function DeleteDialog({ user, onClose, onChanged }) {
  const { preview, confirmation } = usePreview(user, 'deletionRisk');
  const effect = (
    result,
  ) => html`${result.deletionRisk && html`<${Notice} tone="bad">${result.deletionRisk}<//>`}
    <p><b><${Name} text=${user} /></b> can no longer authenticate, and its delegation tokens expire.</p>
    <${Connected} effect=${result}>Their connections stay until they must authenticate again.<//>
    ${result.acls > 0 && html`<p>${format.count(result.acls, 'ACL stays', 'ACLs stay')} for this name.</p>`}`;
  return html`<${ActionDialog}
    title="Delete the user"
    confirm="Delete user"
    danger
    preview=${preview}
    effect=${effect}
    typeToConfirm=${confirmation}
    run=${(result) => send('DELETE', 'users', { params: { user, force: Boolean(result.deletionRisk), state: result.state } })}
    onClose=${onClose}
    onDone=${({ endedTokens }) => {
      toast(
        endedTokens
          ? `Deleted ${user}.`
          : `Deleted ${user}. Its delegation tokens, if any, stay valid.`,
      );
      onChanged();
    }}
  />`;
}
