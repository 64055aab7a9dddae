import { useLocation } from "preact-iso";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { Card } from "../ui/card.tsx";
import { Pager } from "../ui/search-query.tsx";
import { Loaded } from "../ui/states.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import { allTransactions, PAGE_ROWS, TransactionTable } from "./tables.tsx";

export function TransactionsPage() {
  const { api } = useClient();
  const after = useLocation().query["after"];
  const load = useLoad(() => allTransactions(api, undefined, PAGE_ROWS)(after), [api, after]);
  return (
    <ExplorerPage title="Transactions" description="Newest first. Open a transaction to verify it.">
      <Card>
        <Loaded load={load}>
          {({ items, next }) => (
            <>
              <TransactionTable
                rows={items}
                allRows={allTransactions(api)}
                emptyText={
                  next === undefined
                    ? "This node has no more to show."
                    : "These blocks are empty. Older ones may have some."
                }
              />
              <Pager next={next} />
            </>
          )}
        </Loaded>
      </Card>
    </ExplorerPage>
  );
}
