import { html, useEffect, useLayoutEffect, useRef, useState } from '../vendor/preact.js';
import { navigate, useAddress } from '../core/router.js';
import { createStore } from '../core/store.js';
import { Button, TextField, useAction } from './controls.js';
import { Notice } from './layout.js';
import { Name } from './name.js';

/** The status of a change that the present state of the cluster does not allow. */
const REFUSED = 422;

/** The one open dialog, as {render}. It is kept outside the pages, because their rows move and vanish. */
const opened = createStore(null);
const isChangeRunning = createStore(false);

const usePath = () => JSON.stringify(useAddress().segments);

/** Opens the dialog that `render(onClose)` returns. */
export function openDialog(render) {
  const dialog = { render: () => render(() => opened.get() === dialog && opened.set(null)) };
  opened.set(dialog);
}

/** Renders the open dialog. Leaving the page closes it, unless it has yet to show the outcome of a change. */
export function Dialogs() {
  useLayoutEffect(() => {
    if (!isChangeRunning.get()) opened.set(null);
  }, [usePath()]);
  useLayoutEffect(() => () => opened.set(null), []);
  return opened.use()?.render();
}

/** A modal dialog. The browser keeps the focus inside, and Escape closes it unless it is `locked`. */
function Dialog({ title, onClose, wide, locked, children }) {
  const dialog = useRef();
  useLayoutEffect(() => {
    const opener = document.activeElement;
    const element = dialog.current;
    element.showModal();
    return () => {
      element.close();
      opener?.focus();
    };
  }, []);
  const onCancel = (event) => {
    event.preventDefault();
    if (!locked) onClose();
  };
  // Browsers let a page prevent only the first Escape, and close the dialog at the second.
  const reopen = ({ target }) => target.isConnected && target.showModal();
  return html`<dialog ref=${dialog} class="dialog ${wide ? 'wide' : ''}" aria-label=${title} oncancel=${onCancel} onclose=${reopen}>
    <header>
      <h2><${Name} text=${title} /></h2>
      <${Button} kind="quiet" icon="close" label="Close" disabled=${locked} onClick=${onClose} />
    </header>
    <div class="dialog-body">${children}</div>
  </dialog>`;
}

/** Shows an error, and scrolls a long dialog to it. */
function Failure({ error }) {
  const box = useRef();
  useEffect(() => void box.current.scrollIntoView({ block: 'nearest' }), [error]);
  return html`<div ref=${box}><${Notice} tone="bad">${error.message}<//></div>`;
}

/**
 * A dialog that changes something. Its children are its fields. It cannot be closed while the change runs.
 *
 * preview        asks what would happen, and `effect` renders the result. Only then can it be confirmed, and the fields
 *                are hidden meanwhile, so that what is confirmed is what was shown. Without fields it is asked at once.
 *                It is asked again if the change is refused.
 * isEmpty        whether the preview's result leaves nothing to confirm
 * run            makes the change; gets the preview's result
 * onStop         ends a long `run` early
 * onDone         gets the result of `run`
 * outcome        gets the result of `run`. If it returns content, the dialog shows that instead of closing
 * next           gets the result of `run`, and returns the address to open if the user is still on the same page
 * typeToConfirm  a name that must be typed first
 */
export function ActionDialog({
  title,
  confirm,
  danger,
  wide,
  disabled,
  preview,
  effect,
  isEmpty,
  run,
  onStop,
  onClose,
  onDone,
  outcome,
  next,
  typeToConfirm,
  children,
}) {
  const [previewed, setPreviewed] = useState(null);
  const [failure, setFailure] = useState(null);
  const [done, setDone] = useState(null);
  const [typed, setTyped] = useState('');
  const form = useRef();
  const isRunning = isChangeRunning.use();
  const path = usePath();
  const paths = useRef({ first: path }).current;
  paths.now = path;
  const needsPreview = Boolean(preview) && !previewed;

  const previewing = useAction(async () => {
    let latest = null;
    try {
      latest = { result: await preview() };
    } finally {
      setTyped('');
      setPreviewed(latest);
    }
  });
  function leave(result) {
    onClose();
    if (next && paths.now === paths.first) navigate(next(result));
  }
  async function change() {
    isChangeRunning.set(true);
    try {
      const result = await run(previewed?.result);
      onDone?.(result);
      const content = outcome?.(result);
      if (content) setDone({ result, content });
      else leave(result);
    } catch (error) {
      setFailure(error);
      if (previewed && (error.status ?? REFUSED) === REFUSED) previewing.run();
    } finally {
      isChangeRunning.set(false);
    }
  }
  useEffect(() => {
    if (needsPreview && !children) previewing.run();
  }, []);
  useLayoutEffect(() => {
    // The focus never moves to the confirming button, or a repeated Enter would confirm an unread preview.
    const find = (selector) => [...form.current.querySelectorAll(selector)].find((each) => each.checkVisibility());
    (find(':is(input, select, textarea):enabled') ?? find('.effect'))?.focus({ preventScroll: Boolean(failure) });
  }, [previewed, done]);

  if (done) {
    return html`<${Dialog} title=${title} wide=${wide} onClose=${() => leave(done.result)}>
      <form class="form" ref=${form}>
        <div class="form effect" role="status" tabindex="-1">${done.content}</div>
        <footer><${Button} kind="primary" onClick=${() => leave(done.result)}>Done<//></footer>
      </form>
    <//>`;
  }
  const isBlocked =
    disabled ||
    isRunning ||
    previewing.busy ||
    (previewed && isEmpty?.(previewed.result)) ||
    (!needsPreview && typeToConfirm !== undefined && typed !== typeToConfirm);
  const onSubmit = (event) => {
    event.preventDefault();
    if (isBlocked) return;
    setFailure(null);
    if (needsPreview) previewing.run();
    else change();
  };
  const back = () => (setFailure(null), setPreviewed(null));
  // The second click of a double click would land on the button that has replaced the first.
  const ignoreRepeatedClick = (event) => event.detail > 1 && event.preventDefault();
  return html`<${Dialog} title=${title} wide=${wide} locked=${isRunning} onClose=${onClose}>
    <form class="form" ref=${form} onSubmit=${onSubmit}>
      ${children && html`<div class="form" hidden=${Boolean(previewed)}>${children}</div>`}
      ${previewed && html`<div class="form effect" role="status" tabindex="-1">${effect(previewed.result)}</div>`}
      ${
        !needsPreview &&
        typeToConfirm !== undefined &&
        html`<${TextField} label="Type ${typeToConfirm} to confirm" value=${typed} onChange=${setTyped} />`
      }
      ${failure && html`<${Failure} error=${failure} />`}
      ${previewing.error && previewing.error.message !== failure?.message && html`<${Failure} error=${previewing.error} />`}
      <footer>
        ${previewed && children && html`<${Button} kind="quiet" icon="left" disabled=${isRunning} onClick=${back}>Back<//>`}
        ${
          isRunning && onStop
            ? html`<${Button} onClick=${onStop}>Stop<//>`
            : html`<${Button} disabled=${isRunning} onClick=${onClose}>Cancel<//>`
        }
        <${Button}
          type="submit"
          kind=${danger && !needsPreview ? 'danger' : 'primary'}
          disabled=${isBlocked}
          onClick=${ignoreRepeatedClick}
        >
          ${isRunning ? 'Working…' : needsPreview ? 'Show the effect' : confirm}
        <//>
      </footer>
    </form>
  <//>`;
}
