import { useLocation } from "preact-iso";
import { ButtonLink } from "../ui/button.tsx";

export const PAGE_ROWS = 25;

/** The cursor of the current page. Undefined on the first page. */
export function usePageCursor(): string | undefined {
  return useLocation().query["after"];
}

export function Pager({ next }: { readonly next: string | undefined }) {
  const { path } = useLocation();
  const isFirst = usePageCursor() === undefined;
  if (isFirst && next === undefined) return null;
  return (
    <nav class="row-between" aria-label="Pages">
      <div>
        {!isFirst && (
          <ButtonLink small href={path}>
            Newest
          </ButtonLink>
        )}
      </div>
      {next !== undefined && (
        <ButtonLink small href={`${path}?after=${encodeURIComponent(next)}`}>
          Older
        </ButtonLink>
      )}
    </nav>
  );
}
