import { html, useEffect, useRef, useState } from '../vendor/preact.js';
import { Button, Segments, TextField, useAction } from '../components/controls.js';
import { Notice } from '../components/layout.js';
import { Name } from '../components/name.js';
import { send } from '../core/api.js';
import { format } from '../core/format.js';
import { Brand } from './sidebar.js';

/** The layout for screens that replace the whole console, such as the sign-in form. */
export const Gate = ({ children }) => html`<main class="gate"><${Brand} />${children}</main>`;

export function SignIn({ session: { methods, refusal }, lastUser, onSignedIn }) {
  const [method, setMethod] = useState(methods[0]);
  const [user, setUser] = useState('');
  const [secret, setSecret] = useState('');
  const form = useRef();
  const isToken = method === 'token';
  const signIn = useAction(() =>
    send('POST', 'session', { body: isToken ? { token: secret } : { user, password: secret } }).then(onSignedIn),
  );
  useEffect(() => {
    document.title = 'Sign in · Barnabas';
    form.current.querySelector('input').focus();
  }, []);
  const onSubmit = (event) => {
    event.preventDefault();
    signIn.run();
  };
  return html`<${Gate}>
    <form class="card form" ref=${form} onSubmit=${onSubmit}>
      <div>
        <h1>Sign in</h1>
        <p class="muted">Use the credentials of a Kafka client of this cluster. Its ACLs apply here, too.</p>
      </div>
      ${
        lastUser &&
        html`<${Notice} tone="warn">
          The session of <${Name} text=${lastUser} /> has ended. That happens when the user's password is changed or
          deleted, when its token or the session expires, and when the node restarts.
        <//>`
      }
      ${
        methods.length > 1 &&
        html`<div>
          <${Segments}
            label="Method"
            value=${method}
            onChange=${setMethod}
            options=${methods.map((each) => [each, format.words(each)])}
          />
        </div>`
      }
      ${
        !isToken &&
        html`<${TextField} label="User" autocomplete="username" required value=${user} onChange=${setUser} />`
      }
      <${TextField}
        label=${isToken ? 'Token' : 'Password'}
        type="password"
        autocomplete=${isToken ? 'off' : 'current-password'}
        required
        value=${secret}
        onChange=${setSecret}
      />
      ${signIn.error && html`<${Notice} tone="bad">${signIn.error.message}<//>`}
      <${Button} type="submit" kind="primary" disabled=${signIn.busy}>Sign in<//>
    </form>
    ${refusal && html`<${Notice} tone="info">${refusal}<//>`}
  <//>`;
}
