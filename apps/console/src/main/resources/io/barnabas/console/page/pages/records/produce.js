import { ActionDialog, Button, CheckField, FormRow, SelectField, TextArea, TextField, html, send, toast, useState } from '../../kit.js';
import { recordsPath } from './scan.js';

const ENCODINGS = [['', 'Text'], ['Base64', 'Base64']];

export function ProduceDialog({ topic, onClose, onDone }) {
  const [form, setForm] = useState({ key: '', keyAs: '', value: '', valueAs: '', partition: '', tombstone: false, headers: [] });
  const field = (name) => ({ value: form[name], onChange: (value) => setForm((last) => ({ ...last, [name]: value })) });
  const setHeaders = field('headers').onChange;
  const headerField = (index, name) => ({
    value: form.headers[index][name],
    onChange: (value) => setHeaders(form.headers.with(index, { ...form.headers[index], [name]: value })),
  });

  async function produce() {
    const record = {
      partition: form.partition === '' ? undefined : Number(form.partition),
      ...(form.key !== '' && { [`key${form.keyAs}`]: form.key }),
      ...(form.tombstone ? { tombstone: true } : { [`value${form.valueAs}`]: form.value }),
      headers: form.headers.filter(({ name, value }) => name || value),
    };
    const { partition, offset } = await send('POST', recordsPath(topic), { body: { record } });
    toast(`Produced to partition ${partition} at offset ${offset}.`);
  }

  return html`<${ActionDialog} title="Produce to ${topic}" confirm="Produce" danger=${form.tombstone} run=${produce} onClose=${onClose} onDone=${onDone}>
    <${FormRow}>
      <${TextField} label="Key" placeholder="null" ...${field('key')} />
      <${SelectField} label="Key encoding" options=${ENCODINGS} ...${field('keyAs')} />
      <${TextField} label="Partition" type="number" min="0" placeholder="Automatic" ...${field('partition')} />
    <//>
    <${TextArea} label="Value" rows="7" disabled=${form.tombstone} ...${field('value')} />
    <${FormRow}>
      <${SelectField} label="Value encoding" options=${ENCODINGS} disabled=${form.tombstone} ...${field('valueAs')} />
      <${CheckField} label="Tombstone" hint="A null value. In a compacted topic it deletes the key." ...${field('tombstone')} />
    <//>
    ${form.headers.map(
      (_, index) => html`<${FormRow} key=${index}>
        <${TextField} label="Header name" ...${headerField(index, 'name')} />
        <${TextField} label="Header value" ...${headerField(index, 'value')} />
        <${Button} kind="quiet" icon="close" label="Remove header" onClick=${() => setHeaders(form.headers.toSpliced(index, 1))} />
      <//>`,
    )}
    <div><${Button} icon="plus" onClick=${() => setHeaders([...form.headers, { name: '', value: '' }])}>Add header<//></div>
  <//>`;
}
