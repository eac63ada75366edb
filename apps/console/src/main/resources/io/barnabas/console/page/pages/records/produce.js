import { ActionDialog, Button, CheckField, FormRow, SelectField, TextArea, TextField, html, send, toast, useState } from '../../kit.js';
import { FIXED_FORMATS, recordsPath } from './scan.js';

const ENCODINGS = [['', 'Text'], ['Base64', 'Base64'], ['schema', 'JSON by schema'], ...FIXED_FORMATS];

/** The key or the value as the API takes it. JSON stays text on its way, so its numbers are not rounded. */
function partOf(form, name) {
  const encoding = form[`${name}As`];
  if (encoding === '' || encoding === 'Base64') return { [`${name}${encoding}`]: form[name] };
  const [subject, version, message] = ['Subject', 'Version', 'Message'].map((field) => (encoding === 'schema' && form[name + field]) || undefined);
  return { [name]: form[name], [`${name}Encoding`]: { format: encoding, subject, version, message } };
}

function SchemaFields({ topic, name, label, field }) {
  return html`<${FormRow}>
    <${TextField} label="${label} subject" placeholder="${topic}-${name}" ...${field(`${name}Subject`)} />
    <${TextField} label="${label} version" type="number" min="1" placeholder="Latest" ...${field(`${name}Version`)} />
    <${TextField} label="${label} message" placeholder="Protobuf's first" ...${field(`${name}Message`)} />
  <//>`;
}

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
      ...(form.key !== '' && partOf(form, 'key')),
      ...(form.tombstone ? { tombstone: true } : partOf(form, 'value')),
      headers: form.headers.filter(({ name, value }) => name || value),
    };
    const { partition, offset, warning } = await send('POST', recordsPath(topic), { body: { record } });
    toast(`Produced to partition ${partition} at offset ${offset}.${warning ? ` ${warning}` : ''}`);
  }

  return html`<${ActionDialog} title="Produce to ${topic}" confirm="Produce" danger=${form.tombstone} run=${produce} onClose=${onClose} onDone=${onDone}>
    <${FormRow}>
      <${TextField} label="Key" placeholder="null" ...${field('key')} />
      <${SelectField} label="Key encoding" options=${ENCODINGS} ...${field('keyAs')} />
      <${TextField} label="Partition" type="number" min="0" placeholder="Automatic" ...${field('partition')} />
    <//>
    ${form.keyAs === 'schema' && html`<${SchemaFields} topic=${topic} name="key" label="Key" field=${field} />`}
    <${TextArea} label="Value" rows="7" disabled=${form.tombstone} ...${field('value')} />
    <${FormRow}>
      <${SelectField} label="Value encoding" options=${ENCODINGS} disabled=${form.tombstone} ...${field('valueAs')} />
      <${CheckField} label="Tombstone" hint="A null value. In a compacted topic it deletes the key." ...${field('tombstone')} />
    <//>
    ${form.valueAs === 'schema' && !form.tombstone && html`<${SchemaFields} topic=${topic} name="value" label="Value" field=${field} />`}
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
