import type { Recall } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { describeRecalled, recallList } from "@touchmark/tasks/internal/recalls";
import { ShieldCheck } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { isMe } from "../../records/own-records.tsx";
import { TwoLines } from "../../ui/tables/table.tsx";
import { CreateRecall } from "./create-recall.tsx";

function Source({ id, record }: Found<"rcll", Recall>) {
  if (!isMe(useMe(), record.issuer)) return null;
  return (
    <Read inline read={(client) => describeRecalled(client, id, record)} inputs={[id.join()]}>
      {(source) => <bdi>{source}</bdi>}
    </Read>
  );
}

export const RecallsPage = listPage({
  ...declaredList(recallList, {
    cells: {
      reason: (row, link) => <TwoLines first={link} second={<Source {...row} />} />,
    },
  }),
  actions: () => <CreateRecall />,
  searchHint: "Reason",
  empty: {
    icon: ShieldCheck,
    title: "Nothing has been recalled",
    text: "A product's passport proves whether it is recalled.",
  },
});
