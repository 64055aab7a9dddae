import { warrantyClaims } from "@touchmark/state";
import {
  answerWarrantyClaim,
  ruleOnWarrantyClaim,
  showWarrantyClaim,
  warrantyClaimList,
} from "@touchmark/tasks/internal/service";
import { ShieldCheck } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { CaseCard, laterLifeTabs, SERVICE_TASKS } from "./frame.tsx";

export const ClaimsPage = listPage({
  ...declaredList(warrantyClaimList),
  tabs: laterLifeTabs,
  searchHint: "Serial number",
  card: ({ id, record }) => (
    <CaseCard
      entity={warrantyClaims}
      id={id}
      record={record}
      unit={record.unit}
      read={showWarrantyClaim}
      load={(client) => showWarrantyClaim(client, { claim: id })}
      draw={{ kind: "warranty", id }}
      tasks={SERVICE_TASKS}
      primary={[answerWarrantyClaim, ruleOnWarrantyClaim]}
    />
  ),
  isProven: true,
  empty: {
    icon: ShieldCheck,
    title: "No warranty claims",
    text: "Make a claim from a product that you own. Claims under your own warranties also appear here.",
  },
});
