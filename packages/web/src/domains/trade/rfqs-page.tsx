import { idToText } from "@touchmark/core";
import { rfqList } from "@touchmark/tasks/internal/trade";
import { MessageSquareQuote, Plus } from "lucide-preact";
import { listPage } from "../../lists/record-list.tsx";
import { webColumns } from "../../reads/values.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { GoodsLink } from "./goods-link.tsx";

export const RfqsPage = listPage({
  ...rfqList,
  actions: () => (
    <ButtonLink variant="primary" icon={Plus} href="/rfqs/new">
      Request quotes
    </ButtonLink>
  ),
  searchHint: "Design title",
  columns: [
    {
      header: "Request",
      cell: ({ id, record }) => <GoodsLink href={`/rfqs/${idToText("rfq", id)}`} goods={record.agreement} />,
    },
    ...webColumns(rfqList.columns),
  ],
  empty: {
    icon: MessageSquareQuote,
    title: "No request is open for bids",
    text: "Request quotes for a design, and the winning bid becomes an order.",
  },
});
