import { type RecordSearch, searchRecords } from "@touchmark/api";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { recordPath } from "../records/record-link.tsx";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";

/** A company cannot read goods that it has sold, but must still find them for a trace or a recall. */
export function HeldByOthers({ kind, ...search }: RecordSearch & { readonly kind: string }) {
  const query = { kinds: [kind], ...search };
  const page = valueOfLoad(useRead(({ api }) => api.call(searchRecords, query), [search.q]));
  const found = page?.items.filter((it) => it.status === undefined) ?? [];
  if (found.length === 0) return null;
  return (
    <Card title="Held by others" description="The newest matches that you made, supplied or certified.">
      <ul class="items small">
        {found.map(({ id, name, title, createdAt }) => (
          <li class="row-between">
            <a href={recordPath(id)}>{[name, title].filter(Boolean).join(", ")}</a>
            {createdAt !== undefined && <Time isDate value={createdAt} />}
          </li>
        ))}
      </ul>
    </Card>
  );
}
