import {
  Button,
  Filter,
  Loaded,
  Page,
  Segments,
  Timeline,
  Toolbar,
  cutOf,
  format,
  href,
  html,
  matches,
  useApi,
  useQuery,
} from '../../kit.js';

const LIMIT = 500;
const SUBJECTS = ['nodes', 'partitions', 'groups'];
/** The keys of the address that the API filters by. Other pages link here with them. */
const SCOPES = ['node', 'topic', 'partition', 'group'];

export function EventsPage() {
  const [query, setQuery] = useQuery();
  const scopes = SCOPES.filter((key) => key in query);
  const subject = SUBJECTS.find((each) => each === query.of);
  const params = {
    ...Object.fromEntries(scopes.map((key) => [key, query[key]])),
    subject: subject?.toUpperCase(),
    untilMs: query.untilMs,
    limit: LIMIT,
  };
  const history = useApi('events', params, { everyMs: query.untilMs ? 0 : 2000 });
  const isShown = (event) => matches(query.q, event.message, event.kind, event.cause);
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
        value=${subject ?? ''}
        onChange=${(of) => setQuery({ of })}
        options=${[['', 'All'], ...SUBJECTS.map((each) => [each, format.words(each)])]}
      />
      ${scopes.map(scope)}
    <//>
    <${Loaded} from=${history}>
      ${({ events, more, unknowns }) =>
        html`<${Timeline}
            events=${events.filter(isShown)}
            unknowns=${unknowns}
            cutMs=${cutOf(history.data)}
            empty=${events.length ? `None of these ${format.count(events.length, 'event')} matches.` : 'No events.'}
          />
          <div class="actions">
            ${query.untilMs && link('', 'Latest events')}
            ${more && events.length > 0 && link(olderThan(events), 'Older events')}
          </div>`}
    <//>
  <//>`;
}

/**
 * Returns the time limit for the next older page. It repeats the oldest millisecond, whose events may be incomplete,
 * unless this page has no other.
 */
function olderThan(events) {
  const oldest = Number(events[0].timeMs);
  return oldest === Number(events.at(-1).timeMs) ? oldest : oldest + 1;
}
