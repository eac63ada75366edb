import { Button, html, useOffers, useState } from '../../kit.js';

/** A button that opens a dialog, which gets `onClose`. It is absent without the operation that it `needs`. */
export function ChangeButton({ dialog, needs, children, ...rest }) {
  const [isOpen, setOpen] = useState(false);
  const isOffered = useOffers(needs);
  return html`${isOffered && html`<${Button} onClick=${() => setOpen(true)} ...${rest}>${children}<//>`}${isOpen && dialog(() => setOpen(false))}`;
}
