import { type Recall, recalls } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { describeRecalled, recallBadge } from "@touchmark/tasks/recalls";
import { ShieldCheck } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { columnsOf } from "../lists/columns.tsx";
import { ANY, EVERYONE } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { isMe } from "../records/own-records.tsx";
import { Badge } from "../ui/badge.tsx";
import { CreateRecall } from "./create-recall.tsx";

const { link, status, party, time } = columnsOf(recalls);

function Source({ id, record }: Found<"rcll", Recall>) {
  if (!isMe(useMe(), record.issuer)) return null;
  return (
    <Read inline read={(client) => describeRecalled(client, id, record)} inputs={[id.join()]}>
      {(source) => <bdi>{source}</bdi>}
    </Read>
  );
}

export const RecallsPage = listPage({
  entity: recalls,
  title: "Recalls",
  description: "Designers, makers, suppliers and certifiers can recall what they made or certified.",
  actions: () => <CreateRecall />,
  searchHint: "Reason",
  roles: { [EVERYONE]: "All", issuer: "Issued by you" },
  statuses: { [ANY]: "Any status", OPEN: "Open", WITHDRAWN: "Cancelled" },
  columns: [
    link(
      "Reason",
      (it) => it.reason,
      (record, { id }) => <Source id={id} record={record} />,
    ),
    party("Issuer", (it) => it.issuer),
    time("Opened", (it) => it.openedAt),
    status((it) => {
      const [label, tone] = recallBadge(it);
      return <Badge tone={tone}>{label}</Badge>;
    }),
  ],
  empty: {
    icon: ShieldCheck,
    title: "Nothing has been recalled",
    text: "A product's passport proves whether it is recalled.",
  },
});
