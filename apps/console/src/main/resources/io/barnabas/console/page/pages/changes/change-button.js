import { Button, html, useSession, useState } from '../../kit.js';

/** A button that opens a dialog, which gets `onClose`. It is absent where the console allows no changes. */
export function ChangeButton({ dialog, children, ...rest }) {
  const [isOpen, setOpen] = useState(false);
  if (!useSession().allowed.changes) return null;
  return html`<${Button} onClick=${() => setOpen(true)} ...${rest}>${children}<//>${isOpen && dialog(() => setOpen(false))}`;
}
