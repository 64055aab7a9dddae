import { useLocation } from "preact-iso";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { Card } from "../ui/card.tsx";
import { Pager } from "../ui/search-query.tsx";
import { Loaded } from "../ui/states.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import { allBlocks, BlockTable, PAGE_ROWS } from "./tables.tsx";

export function BlocksPage() {
  const { api } = useClient();
  const { after } = useLocation().query;
  const load = useLoad(() => allBlocks(api, PAGE_ROWS)(after), [api, after]);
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
