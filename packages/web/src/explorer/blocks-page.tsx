import { listBlocks } from "@touchmark/api";
import { Height } from "@touchmark/core";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { Card } from "../ui/card.tsx";
import { Pager } from "../ui/search-query.tsx";
import { Loaded } from "../ui/states.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import { PAGE_ROWS, usePageCursor } from "./paging.ts";
import { allBlocks, BlockTable } from "./tables.tsx";

export function BlocksPage() {
  const { api } = useClient();
  const before = Number(usePageCursor());
  const load = useLoad(
    () => api.call(listBlocks, { limit: PAGE_ROWS, ...(Height.is(before) && { before }) }),
    [api, before],
  );
  return (
    <ExplorerPage title="Blocks" description="Newest first. Open a block to verify it.">
      <Card>
        <Loaded load={load}>
          {({ items, next }) => (
            <>
              <BlockTable rows={items} allRows={allBlocks(api)} />
              <Pager next={next} />
            </>
          )}
        </Loaded>
      </Card>
    </ExplorerPage>
  );
}
