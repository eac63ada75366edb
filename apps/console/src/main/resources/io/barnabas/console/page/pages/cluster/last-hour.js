import { Chart, Loaded, Section, format, html, useApi, useMemo, useRef } from '../../kit.js';

const HOUR_MS = 3_600_000;
/** The most points in a line of a chart. More would only be noise at this width. */
const MAX_POINTS = 90;
const CHARTS = [
  ['Bytes in', 'bytesInPerSecond', format.byteRate],
  ['Bytes out', 'bytesOutPerSecond', format.byteRate],
  ['Records in', 'recordsInPerSecond', format.rate],
  ['Produce latency, p99', 'produceP99Ms', format.duration],
  ['Fetch latency with waiting, p99', 'fetchP99Ms', format.duration],
  ['Requests', 'requestsPerSecond', format.rate],
];
const NODE_CHARTS = [
  ['Errors in responses', 'errorsPerSecond', format.rate],
  ['Under-replicated partitions that it leads', 'underReplicated', format.number],
  ['Size of its replicas', 'bytes', format.bytes],
];

/** Charts with a line for each node, or for one. */
export function LastHour({ node }) {
  // The whole hour is large, so it is read seldom, and only the samples after it are read often.
  const hour = useApi('cluster/samples', {}, { everyMs: 180_000 });
  const afterMs = hour.data && Math.max(0, ...hour.data.nodes.map((each) => Number(each.samples.at(-3)?.timeMs ?? 0)));
  const recent = useApi(hour.data ? 'cluster/samples' : null, { afterMs }, { everyMs: 5000 });
  const seen = useRef(new Map());
  const { spans, nodes } = useMemo(
    () => gather(seen.current, [hour.data, recent.data], node),
    [hour.data, recent.data],
  );
  const chart = ([title, key, unit]) => {
    const valuesOf = (samples) =>
      spans.map((span) =>
        summary(
          key,
          span.map((time) => samples.get(time)?.[key] ?? null),
        ),
      );
    const series = nodes.map(([id, samples]) => ({ label: `Node ${id}`, values: valuesOf(samples) }));
    return html`<${Chart}
      key=${key}
      title=${title}
      unit=${unit}
      times=${spans.map((span) => span.at(-1))}
      series=${series}
    />`;
  };
  const charts = useMemo(() => [...CHARTS, ...(node === undefined ? [] : NODE_CHARTS)].map(chart), [spans]);
  return html`<${Section} title="Last hour" note="Each node keeps its own samples, until it restarts.">
    <${Loaded} from=${recent.data ? recent : hour}>${() => html`<div class="charts">${charts}</div>`}<//>
  <//>`;
}

/** Adds responses to the samples seen so far, by node and time, so that the line of a silent node stays. */
function gather(seen, responses, only) {
  for (const { node, samples } of responses.flatMap((response) => response?.nodes ?? [])) {
    if (only !== undefined && node !== only) continue;
    if (!seen.has(node)) seen.set(node, new Map());
    samples.forEach((sample) => seen.get(node).set(Number(sample.timeMs), sample));
  }
  const all = [...new Set([...seen.values()].flatMap((samples) => [...samples.keys()]))].sort((a, b) => a - b);
  const oldest = all.at(-1) - HOUR_MS;
  for (const samples of seen.values()) samples.forEach((_, time) => time < oldest && samples.delete(time));
  const times = all.filter((time) => time >= oldest);
  const spanMs = Math.ceil(times.length / MAX_POINTS) * (times[1] - times[0] || 1);
  const spans = [...Map.groupBy(times, (time) => Math.floor(time / spanMs)).values()];
  return { spans, nodes: [...seen].sort(([a], [b]) => a - b) };
}

/** One point for several samples: the mean of rates, and the worst of all else, so that no peak is lost. */
function summary(key, values) {
  const known = values.filter((value) => value !== null).map(Number);
  if (known.length === 0) return null;
  return key.endsWith('PerSecond') ? known.reduce((a, b) => a + b) / known.length : Math.max(...known);
}
