// What the pages for users, ACLs and quotas share.
import { Button, Name, Notice, format, html, openDialog, useOffers, useState } from '../../kit.js';

/** A button that changes something; absent without the operation on the cluster that it `needs`. */
export function ChangeButton({ needs = 'ALTER', ...props }) {
  return useOffers(needs) ? html`<${Button} ...${props} />` : null;
}

/** Returns `open(Component, props)`, which opens a dialog. The list is read again after its change. */
export const dialogsOf = (list) => (component, props) =>
  openDialog((onClose) => html`<${component} ...${props} onClose=${onClose} onChanged=${list.reload} />`);

/** The values of a form, and `field(name)`, which gives a field its value and onChange. */
export function useForm(initial) {
  const [values, setValues] = useState(initial);
  return [
    values,
    (name) => ({
      value: values[name],
      onChange: (value) => setValues((last) => ({ ...last, [name]: value })),
    }),
  ];
}

export function Truncated({ shown, total }) {
  return shown < total
    ? html`<${Notice}>The first ${format.number(shown)} of ${format.number(total)}. Filter to find others.<//>`
    : null;
}

export const clientText = ({ clientId, principal, host }) =>
  html`<${Name} text=${clientId || '(empty)'} /> <span class="muted">(<${Name} text=${principal} /> at ${host})</span>`;
