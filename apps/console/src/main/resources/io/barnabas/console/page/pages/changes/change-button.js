import { Button, html, openDialog, useOffers } from '../../kit.js';

/** A button that opens a dialog, which gets `onClose`. It is absent without the operation that it `needs`. */
export function ChangeButton({ dialog, needs, children, ...rest }) {
  return useOffers(needs) && html`<${Button} onClick=${() => openDialog(dialog)} ...${rest}>${children}<//>`;
}
