import { html } from '../vendor/preact.js';

/**
 * Matches what would make two names look alike: spaces at either end, after a principal's type or in a row, any other
 * white space, characters without a glyph, and the mark that stands for a space.
 */
const HIDDEN = /(^ +| +$|(?<=^User:) +| {2,}|[^\S ]|[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}␣])/u;

const markOf = (hidden) =>
  hidden.startsWith(' ') ? '␣'.repeat(hidden.length) : `U+${hidden.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`;

/** Renders a name that a user has chosen, and marks its hidden characters. bdi keeps its direction from other text. */
export function Name({ text, ...rest }) {
  const mark = (hidden) => html`<mark class="hidden-character" title="This is part of the name.">${markOf(hidden)}</mark>`;
  return html`<bdi ...${rest}>${String(text).split(HIDDEN).map((part, index) => (index % 2 ? mark(part) : part))}</bdi>`;
}
