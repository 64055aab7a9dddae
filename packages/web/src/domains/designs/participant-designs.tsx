import { searchDesigns } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { Box } from "lucide-preact";
import { useClient } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { Pager, useSearchQuery } from "../../ui/search-query.tsx";
import { EmptyCard } from "../../ui/states.tsx";
import { DESIGNS_PER_PAGE, DesignGrid } from "./design-grid.tsx";

export function Designs({ id, isDesigner }: { readonly id: Id<"acct">; readonly isDesigner: boolean }) {
  const client = useClient();
  const { after } = useSearchQuery().query;
  const search = () => client.api.call(searchDesigns, { designer: id, after, limit: DESIGNS_PER_PAGE });
  return (
    <Read read={search} inputs={[after]}>
      {({ items, next }) =>
        (isDesigner || items.length > 0) && (
          <section class="stack">
            <h2>Designs</h2>
            {items.length > 0 ? (
              <DesignGrid designs={items} />
            ) : (
              <EmptyCard icon={Box} title="No designs yet" />
            )}
            <Pager next={next} />
          </section>
        )
      }
    </Read>
  );
}
