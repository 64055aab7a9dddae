import { useLocation } from "preact-iso";

export const PAGE_ROWS = 25;

/** The cursor of the current page. Undefined on the first page. */
export function usePageCursor(): string | undefined {
  return useLocation().query["after"];
}
