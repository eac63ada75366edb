import { html } from '../vendor/preact.js';
import { Button, useAction } from '../components/controls.js';
import { Icon } from '../components/icon.js';
import { Name } from '../components/name.js';
import { Status } from '../components/text.js';
import { send } from '../core/api.js';
import { format } from '../core/format.js';
import { href, useAddress } from '../core/router.js';
import { useSession } from '../core/session.js';
import { chooseTheme, theme } from '../core/theme.js';
import { navigation } from '../slots.js';

const THEMES = { system: 'Theme of the system', light: 'Light theme', dark: 'Dark theme' };

export const Brand = () => html`<div class="brand"><img src="static/icon.svg" alt="" />Barnabas</div>`;

export function Sidebar({ onSignedOut }) {
  const { node, version, dev, user, allowed, refusal } = useSession();
  const [first = ''] = useAddress().segments;
  const signOut = useAction(() => send('DELETE', 'session').then(onSignedOut));
  const entry = ({ label, icon = 'info', path, also = [] }) =>
    html`<a key=${path} href=${href([path])} aria-current=${[path, ...also].includes(first) ? 'page' : undefined}>
      <${Icon} name=${icon} />${label}
    </a>`;
  return html`<aside class="sidebar">
    <div>
      <${Brand} />
      <nav class="navigation" aria-label="Main">${navigation.map(entry)}</nav>
      <footer>
        ${
          refusal &&
          html`<details>
            <summary>${allowed.changes ? 'Limited access' : 'Read-only'}</summary>
            ${refusal}
          </details>`
        }
        ${
          user !== null &&
          html`<div>
            <${Status} icon="user"><${Name} text=${user} /><//>
            <${Button} kind="quiet" onClick=${signOut.run}>Sign out<//>
          </div>`
        }
        ${signOut.error && html`<p role="alert">${signOut.error.message}</p>`}
        <${ThemeSwitch} />
        <small class="zone muted"><span class="nowrap">Times in</span> ${format.zone}</small>
        <div class="origin"><span>${dev ? 'Dev cluster' : `Node ${node}`}</span><span>${version}</span></div>
      </footer>
    </div>
  </aside>`;
}

function ThemeSwitch() {
  const { choice } = theme.use();
  const button = ([name, label]) =>
    html`<button
      key=${name}
      type="button"
      aria-label=${label}
      title=${label}
      aria-pressed=${String(name === choice)}
      onClick=${() => chooseTheme(name)}
    >
      <${Icon} name=${name} />
    </button>`;
  return html`<div class="segments" role="group" aria-label="Theme">${Object.entries(THEMES).map(button)}</div>`;
}
