import { coreDeposits } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks/internal";
import * as remanufacture from "@touchmark/tasks/internal/remanufacture";
import { Undo2 } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { CaseCard, laterLifeTabs } from "../service/frame.tsx";

export const CoresPage = listPage({
  ...declaredList(remanufacture.coreDepositList),
  tabs: laterLifeTabs,
  searchHint: "Serial number",
  card: ({ id, record }) => (
    <CaseCard
      entity={coreDeposits}
      id={id}
      record={record}
      unit={record.sold}
      read={remanufacture.showCoreDeposit}
      load={(client) => remanufacture.showCoreDeposit(client, { deposit: id })}
      draw={{ kind: "core", id }}
      tasks={tasksIn(remanufacture)}
      primary={[remanufacture.returnCore, remanufacture.ruleOnCore]}
    />
  ),
  isProven: true,
  empty: {
    icon: Undo2,
    title: "No core deposits",
    text: "A seller can ask for a deposit, which the buyer gets back by returning a used unit: the core.",
  },
});
