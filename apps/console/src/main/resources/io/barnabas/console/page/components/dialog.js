import { html, useEffect, useLayoutEffect, useRef, useState } from '../vendor/preact.js';
import { Button, TextField, useAction } from './controls.js';
import { Notice } from './layout.js';

/** A modal dialog, open while it is rendered. The browser keeps the focus inside, and Escape closes it. */
export function Dialog({ title, onClose, wide, children }) {
  const dialog = useRef();
  useLayoutEffect(() => {
    const opener = document.activeElement;
    const element = dialog.current;
    element.showModal();
    element.querySelector('input, select, textarea')?.focus();
    return () => {
      element.close();
      opener?.focus();
    };
  }, []);
  const onCancel = (event) => {
    event.preventDefault();
    onClose();
  };
  return html`<dialog ref=${dialog} class="dialog ${wide ? 'wide' : ''}" aria-label=${title} oncancel=${onCancel}>
    <header>
      <h2>${title}</h2>
      <${Button} kind="quiet" icon="close" label="Close" onClick=${onClose} />
    </header>
    <div class="dialog-body">${children}</div>
  </dialog>`;
}

/**
 * A dialog that changes something. Its children are its fields.
 *
 * preview        asks what would happen, and `effect` renders the result. Only then can it be confirmed, and the fields
 *                are hidden meanwhile, so that what is confirmed is what was shown. Without fields it is asked at once.
 * isEmpty        whether the preview's result leaves nothing to confirm
 * run            makes the change; gets the preview's result
 * onDone         gets the result of `run`; the dialog then closes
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
  onClose,
  onDone,
  typeToConfirm,
  children,
}) {
  const [previewed, setPreviewed] = useState(null);
  const [typed, setTyped] = useState('');
  const form = useRef();
  const needsPreview = Boolean(preview) && !previewed;
  const action = useAction(async () => {
    if (needsPreview) return setPreviewed({ result: await preview() });
    const result = await run(previewed?.result);
    onClose();
    return onDone?.(result);
  });
  useEffect(() => {
    if (needsPreview && !children) action.run();
  }, []);
  useEffect(() => {
    // The field that had the focus may just have been hidden or shown.
    const controls = [...form.current.querySelectorAll('input, select, textarea, [type=submit]')];
    controls.find((each) => each.checkVisibility() && (each.type !== 'submit' || !danger))?.focus();
  }, [previewed]);
  const isBlocked =
    disabled ||
    action.busy ||
    (previewed && isEmpty?.(previewed.result)) ||
    (!needsPreview && typeToConfirm !== undefined && typed !== typeToConfirm);
  const onSubmit = (event) => {
    event.preventDefault();
    if (!isBlocked) action.run();
  };
  return html`<${Dialog} title=${title} wide=${wide} onClose=${onClose}>
    <form class="form" ref=${form} onSubmit=${onSubmit}>
      ${children && html`<div class="form" hidden=${Boolean(previewed)}>${children}</div>`}
      ${previewed && html`<div class="form effect" role="status">${effect(previewed.result)}</div>`}
      ${
        !needsPreview &&
        typeToConfirm !== undefined &&
        html`<${TextField} label="Type ${typeToConfirm} to confirm" value=${typed} onChange=${setTyped} />`
      }
      ${action.error && html`<${Notice} tone="bad">${action.error.message}<//>`}
      <footer>
        ${
          previewed &&
          children &&
          html`<${Button} kind="quiet" icon="left" onClick=${() => setPreviewed(null)}>Back<//>`
        }
        <${Button} onClick=${onClose}>Cancel<//>
        <${Button} type="submit" kind=${danger && !needsPreview ? 'danger' : 'primary'} disabled=${isBlocked}>
          ${needsPreview ? 'Show the effect' : confirm}
        <//>
      </footer>
    </form>
  <//>`;
}
