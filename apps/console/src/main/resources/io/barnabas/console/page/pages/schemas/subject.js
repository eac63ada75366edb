// One subject. Its address holds the version that is shown, and the one that it is compared with.
import {
  Badge, Button, Columns, Empty, Facts, FormRow, Loaded, Notice, Page, Section, SelectField, Tabs, TextArea, TextField, Toolbar,
  createStore, format, href, html, send, useAction, useApi, useMemo, useQuery, useState,
} from '../../kit.js';
import { visible } from '../records/bytes.js';
import { Changes, SCHEMA_TYPES, SchemaText, SubjectLink } from './parts.js';

/** The last edited trial. It outlives its tab, so that the user can look at the versions meanwhile. */
const edited = createStore(null);

export function SubjectPage({ subject, tab }) {
  const [{ version, against }] = useQuery();
  const view = useApi('subject', { subject, version, against }, { everyMs: 15_000, keep: true });
  const isTrial = tab === 'trial';
  const tabs = [
    { label: 'Versions', href: href(['schemas', subject], { version }), current: !isTrial },
    { label: 'Try a new version', href: href(['schemas', subject, 'trial'], { version }), current: isTrial },
  ];
  const badges = view.data && html`<${Badge}>${SCHEMA_TYPES[view.data.shown.type]}<//><${Badge} title="Compatibility level">${view.data.level}<//>`;
  return html`<${Page} title=${visible(subject)} crumbs=${[{ label: 'Schemas', href: href(['schemas']) }]} badges=${badges}>
    <${Tabs} tabs=${tabs} />
    <${Loaded} from=${view}>${(data) => html`<div class="stack subject"><${isTrial ? Trial : Versions} ...${data} /></div>`}<//>
  <//>`;
}

function Versions({ subject, versions, shown, indented, indentedContract, against, changes }) {
  const [, setQuery] = useQuery();
  const options = versions.toReversed().map((each) => [String(each), each === versions.at(-1) ? `${each} (latest)` : String(each)]);
  const references = shown.references.map(
    ({ name, subject, version }) => html`<div key=${name}>
      <bdi class="mono">${visible(name)}</bdi> is version ${version} of <${SubjectLink} subject=${subject} version=${version} />
    </div>`,
  );
  return html`<${Toolbar}>
      <${SelectField} label="Version" value=${String(shown.version)} options=${options} onChange=${(version) => setQuery({ version, against: '' })} />
      ${versions.length > 1 &&
      html`<${SelectField}
        label="Compare with"
        value=${String(against ?? '')}
        options=${[...(against === null ? [['', 'None']] : []), ...options]}
        onChange=${(next) => setQuery({ against: next })}
      />`}
    <//>
    <${Facts} items=${[shown.subject !== subject && ['Stands for', html`<${SubjectLink} subject=${shown.subject} />`], ['Schema ID', shown.id], references.length > 0 && ['References', references]]} />
    <${Columns}>
      <${Section} title="Version ${shown.version}"><${SchemaText} text=${indented} /><//>
      <${Section} title=${against === null ? 'Changes' : `Changes from version ${against}`}>
        ${against === null ? html`<div class="card"><${Empty}>There is no earlier version.<//></div>` : html`<${Changes} lines=${changes} />`}
      <//>
    <//>
    ${indentedContract && html`<${Section} title="Metadata and rules"><${SchemaText} text=${indentedContract} /><//>`}`;
}

/** A form that checks an edited copy of the shown schema for compatibility. The next edit clears the result. */
function Trial({ shown, indented }) {
  const last = edited.use();
  const original = useMemo(() => ({ subject: shown.subject, type: shown.type, schema: indented, references: shown.references }), [shown.subject, shown.version]);
  const draft = last?.subject === shown.subject ? last : original;
  const setDraft = edited.set;
  const [tried, setTried] = useState({});
  const trying = useAction(async () => setTried({ draft, result: await send('POST', 'subject/trial', { body: draft }) }));
  const setReferences = (references) => setDraft({ ...draft, references });
  const referenceField = (index, name) => ({
    value: draft.references[index][name],
    onChange: (value) => setReferences(draft.references.with(index, { ...draft.references[index], [name]: value })),
  });
  return html`<${Columns}>
    <div class="stack">
      <${TextArea} label="Schema" rows="24" value=${draft.schema} onChange=${(schema) => setDraft({ ...draft, schema })} />
      ${draft.references.map(
        (_, index) => html`<${FormRow} key=${index}>
          <${TextField} label="Reference" ...${referenceField(index, 'name')} />
          <${TextField} label="Its subject" ...${referenceField(index, 'subject')} />
          <${TextField} label="Its version" type="number" min="1" ...${referenceField(index, 'version')} />
          <${Button} kind="quiet" icon="close" label="Remove reference" onClick=${() => setReferences(draft.references.toSpliced(index, 1))} />
        <//>`,
      )}
      <div class="inline">
        <${Button} kind="primary" disabled=${trying.busy} onClick=${() => trying.run()}>Check<//>
        <${Button} icon="plus" onClick=${() => setReferences([...draft.references, { name: '', subject: '', version: 1 }])}>Add reference<//>
        ${draft !== original && html`<${Button} kind="quiet" onClick=${() => setDraft(null)}>Start from version ${shown.version}<//>`}
      </div>
    </div>
    <div class="stack" role="status">
      ${trying.error && html`<${Notice} tone="bad">${visible(trying.error.message)}<//>`}
      ${!trying.error && (tried.draft === draft ? html`<${Outcome} ...${tried.result} />` : html`<p class="muted">Edit the schema, and check it against the subject's versions. Nothing is registered.</p>`)}
    </div>
  <//>`;
}

function Outcome({ compatible, level, problems, changes }) {
  return html`${compatible
      ? html`<${Notice} tone="ok">Compatible at the level ${level}. Register it with a serializer, or with <code>barnabas schemas register</code>.<//>`
      : html`<${Notice} tone="bad">
          Not compatible at the level ${level}${problems.length > 0 && `: ${format.count(problems.length, 'problem')}`}.
          <ul>${problems.map((problem) => html`<li key=${problem}>${visible(problem)}</li>`)}</ul>
        <//>`}
    <${Section} title="Changes from the latest version"><${Changes} lines=${changes} /><//>`;
}
