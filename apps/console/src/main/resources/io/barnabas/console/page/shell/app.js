import { Component, html, useEffect, useLayoutEffect, useRef } from '../vendor/preact.js';
import { Dialogs } from '../components/dialog.js';
import { Empty, Notice, Page } from '../components/layout.js';
import { Ago } from '../components/text.js';
import { Toasts } from '../components/toast.js';
import { get, signInDemands, useApi } from '../core/api.js';
import { href, match, useAddress } from '../core/router.js';
import { SessionContext } from '../core/session.js';
import { routes } from '../slots.js';
import { Sidebar } from './sidebar.js';
import { Gate, SignIn } from './sign-in.js';

/** The session is polled often, because it is cheap to read and shows whether the console still responds. */
const SESSION_POLLING = { everyMs: 3000, timeoutMs: 8000 };

export function App() {
  const { data: session, error, readMs, reload } = useApi('session', {}, SESSION_POLLING);
  const demands = signInDemands.use();
  useEffect(() => {
    if (demands > 0) reload();
  }, [demands]);
  // The user whose session this page has used, unless that user has signed out.
  const lastUser = useRef(null);
  useEffect(() => {
    if (session?.user) lastUser.current = session.user;
  }, [session?.user]);
  function onSignedOut() {
    lastUser.current = null;
    reload();
  }
  if (!session) return error ? html`<${Gate}><${Notice} tone="bad">${error.message}<//><//>` : null;
  if (session.signInRequired && session.user === null && session.methods.length > 0) {
    return html`<${SignIn} session=${session} lastUser=${lastUser.current} onSignedIn=${reload} />`;
  }
  if (!session.allowed.state) return html`<${Gate}><${Notice} tone="warn">${session.refusal}<//><//>`;
  const banner =
    error &&
    html`<div class="banner">
      <${Notice} tone="bad">
        <b>${error.message}</b> This page shows the state of <${Ago} ms=${readMs} />, and keeps trying.
      <//>
    </div>`;
  return html`<${SessionContext.Provider} value=${session}>
    <${Shell} key=${session.user} user=${session.user} banner=${banner} onSignedOut=${onSignedOut} />
  <//>`;
}

function Shell({ user, banner, onSignedOut }) {
  const { segments } = useAddress();
  const main = useRef();
  const path = JSON.stringify(segments);
  const firstPath = useRef(path);
  useLayoutEffect(() => {
    // As after loading a document, the keyboard continues at the top of the new page.
    if (path === firstPath.current) return;
    firstPath.current = null;
    scrollTo(0, 0);
    main.current.focus({ preventScroll: true });
  }, [path]);
  useEffect(() => {
    addEventListener('keydown', focusFilter);
    return () => removeEventListener('keydown', focusFilter);
  }, []);
  useEffect(() => {
    // A user who may not describe the cluster begins at the topics.
    const isFirstPage = () => /^(#\/?)?$/.test(location.hash);
    if (user === null || !isFirstPage()) return;
    get('cluster').catch(({ status }) => status === 403 && isFirstPage() && location.replace(href(['topics'])));
  }, []);
  const skip = (event) => {
    event.preventDefault();
    main.current.focus();
  };
  return html`<div class="shell">
    <a class="skip" href="#/" onClick=${skip}>Skip to the content</a>
    <${Sidebar} onSignedOut=${onSignedOut} />
    <main ref=${main} tabindex="-1">${banner}<${Route} key=${path} segments=${segments} /></main>
    <${Dialogs} />
    <${Toasts} />
  </div>`;
}

function focusFilter(event) {
  if (
    event.key !== '/' ||
    event.ctrlKey ||
    event.metaKey ||
    event.target.closest('input:not([type=checkbox]), textarea, select, dialog')
  )
    return;
  const filter = document.querySelector('[data-filter]');
  if (!filter) return;
  event.preventDefault();
  filter.focus();
  filter.select();
}

/** Renders the page for the current URL, and catches its errors so that the navigation keeps working. */
class Route extends Component {
  componentDidCatch(error) {
    console.error(error);
    this.setState({ error });
  }

  render({ segments }, { error }) {
    if (error)
      return html`<${Page} title="This page failed">
        <${Notice} tone="bad">This is a bug in the console: ${String(error)}<//>
      <//>`;
    for (const [pattern, page] of Object.entries(routes)) {
      const params = match(pattern, segments);
      if (params) return html`<${page} ...${params} />`;
    }
    return html`<${Page} title="Not found">
      <div class="card"><${Empty} icon="search">The console has no page at this address.<//></div>
    <//>`;
  }
}
