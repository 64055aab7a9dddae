/** A search page keeps its filters and its position in the URL, so that links and the back button work. */

import { useEffect, useRef, useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { ButtonLink } from "./button.tsx";

export type Query = Readonly<Record<string, string | undefined>>;

export function useSearchQuery() {
  const { path, query, route, url } = useLocation();
  /** Other filters give other results, so the link starts at the first page unless `changes` has `after`. */
  const linkTo = (changes: Query): string => {
    const entries = Object.entries({ ...query, after: undefined, ...changes });
    const text = new URLSearchParams(
      entries.flatMap(([name, value]) => (value ? [[name, value]] : [])),
    ).toString();
    return text === "" ? path : `${path}?${text}`;
  };
  const applied: Query = query;
  return { query: applied, url, linkTo, apply: (changes: Query) => route(linkTo(changes)) };
}

/** The values of a search form, which reach the URL when it is submitted. */
export function useSearchForm() {
  const { query, url, apply } = useSearchQuery();
  const [draft, setDraft] = useState(query);
  useEffect(() => setDraft(query), [url]);
  const submit = (changes: Query = {}) => apply({ ...draft, after: undefined, ...changes });
  return {
    submit,
    /** The props of an input. */
    text: (name: string) => ({
      value: draft[name] ?? "",
      onChange: (value: string) => setDraft((it) => ({ ...it, [name]: value })),
    }),
    /** The props of a list, which applies at once. */
    choice: (name: string) => ({
      value: draft[name] ?? "",
      onChange: (value: string) => submit({ [name]: value }),
    }),
  };
}

export function Pager({ next }: { readonly next: string | undefined }) {
  const { query, linkTo } = useSearchQuery();
  // A cursor only leads forward, so this remembers the cursor before each one. The first page has "".
  const earlier = useRef(new Map<string | undefined, string>()).current;
  if (next !== undefined && !earlier.has(next)) earlier.set(next, query["after"] ?? "");
  const previous = earlier.get(query["after"]);
  if (next === undefined && query["after"] === undefined) return null;
  return (
    <nav class="row" aria-label="Pages">
      {query["after"] !== undefined && <ButtonLink href={linkTo({})}>First page</ButtonLink>}
      {previous && <ButtonLink href={linkTo({ after: previous })}>Previous page</ButtonLink>}
      {next !== undefined && <ButtonLink href={linkTo({ after: next })}>Next page</ButtonLink>}
    </nav>
  );
}
