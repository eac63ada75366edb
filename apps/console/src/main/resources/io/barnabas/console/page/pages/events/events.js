import {
  Button,
  Filter,
  Loaded,
  Page,
  Segments,
  Timeline,
  Toolbar,
  format,
  href,
  html,
  matches,
  useApi,
  useQuery,
} from '../../kit.js';

const LIMIT = 500;
const SUBJECTS = {
  '': { label: 'All', has: () => true },
  nodes: { label: 'Nodes', has: (event) => event.partition === null && event.group === null },
  partitions: { label: 'Partitions', has: (event) => event.partition !== null && event.group === null },
  groups: { label: 'Groups', has: (event) => event.group !== null },
};
/** The keys of the address that the API filters by. Other pages link here with them. */
const SCOPES = ['node', 'topic', 'partition', 'group'];

export function EventsPage() {
  const [query, setQuery] = useQuery();
  const scopes = SCOPES.filter((key) => key in query);
  const params = {
    ...Object.fromEntries(scopes.map((key) => [key, query[key]])),
    untilMs: query.untilMs,
    limit: LIMIT,
  };
  const history = useApi('events', params, { everyMs: query.untilMs ? 0 : 2000 });
  const subject = Object.hasOwn(SUBJECTS, query.of) ? query.of : '';
  const isShown = (event) => SUBJECTS[subject].has(event) && matches(query.q, event.message, event.kind, event.cause);
  const remove = (key) => setQuery({ [key]: '', ...(key === 'topic' && { partition: '' }) });
  const scope = (key) =>
    html`<${Button} key=${key} icon="close" label="Remove the filter ${key} ${query[key]}" onClick=${() => remove(key)}>
      ${format.words(key)} ${query[key]}
    <//>`;
  const link = (untilMs, text) => html`<a class="button" href=${href(['events'], { ...query, untilMs })}>${text}</a>`;
  return html`<${Page} title="Events" note="Each change of a leader, an ISR, a node or a group, with its cause.">
    <${Toolbar}>
      <${Filter} label="Filter these events" />
      <${Segments}
        label="Subject"
        value=${subject}
        onChange=${(of) => setQuery({ of })}
        options=${Object.entries(SUBJECTS).map(([key, { label }]) => [key, label])}
      />
      ${scopes.map(scope)}
    <//>
    <${Loaded} from=${history}>
      ${({ events, more, unknowns }) =>
        html`<${Timeline}
            events=${events.filter(isShown)}
            unknowns=${unknowns}
            empty=${events.length ? `None of these ${format.count(events.length, 'event')} matches.` : 'No events.'}
          />
          <div class="actions">
            ${query.untilMs && link('', 'Latest events')}
            ${more && events.length > 0 && link(olderThan(events), 'Older events')}
          </div>`}
    <//>
  <//>`;
}

/** The next page repeats the oldest millisecond, which this one may have in part, unless that would be all of it. */
function olderThan(events) {
  const oldest = Number(events[0].timeMs);
  return oldest === Number(events.at(-1).timeMs) ? oldest : oldest + 1;
}
