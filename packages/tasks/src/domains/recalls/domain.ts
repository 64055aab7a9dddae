import { WARNING_KINDS } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { isEvent, type Named, recalls } from "@touchmark/state";
import { describeWarning } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Domain, InboxTexts } from "../../runtime/domain.ts";

/** Goods can have several warnings, so each event names its own, in the words of the page's notice. */
async function markTitle(client: TaskClient, event: Named): Promise<string | undefined> {
  if (!isEvent(event, "recall.marked", "recall.cleared")) return undefined;
  const isAdded = event.kind === "recall.marked";

  const notice = await client.get(recalls, event.recall).catch(ignoreDenial);
  if (notice === undefined) return isAdded ? "Warning added" : "Warning removed";

  const warning = describeWarning({ kind: WARNING_KINDS[notice.cause], detail: notice.reason });
  return isAdded ? warning : `Warning removed (${warning})`;
}

export const recallsDomain: Domain = {
  name: "recalls",
  title: "Recalls",
  prefixes: ["service"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["recalls"],
  records: { rcll: { isSearched: true } },
  eventTitle: markTitle,
  inbox: {
    "recall.quarantine": {
      summary: "Put your recalled lots in quarantine",
      commands: ["service.recall.show"],
      departments: ["warehouse", "quality"],
    },
    "recall.read": {
      summary: "Stop using recalled lots or units that you hold",
      commands: ["service.recall.show"],
      departments: ["warehouse", "quality"],
    },
    "recall.readBlock": {
      summary: "Stop using blocked material in lots or units that you hold",
      commands: ["service.recall.show"],
      departments: ["warehouse", "quality"],
    },
    "recall.readWarning": {
      summary: "Check a quality warning on lots or units that you hold",
      commands: ["service.recall.show"],
      departments: ["warehouse", "quality"],
    },
    "recall.readWithdrawal": {
      summary: "Note that a recall or warning on your goods was cancelled",
      commands: ["service.recall.show"],
      departments: ["warehouse", "quality"],
      risk: "none",
    },
    "recall.release": {
      summary: "Release lots from quarantine, because their recall was cancelled",
      departments: ["warehouse", "quality"],
      risk: "none",
    },
    "recall.answerRequests": {
      summary: "Answer the owners that ask for a refund",
      departments: ["quality"],
      risk: "work",
    },
    "recall.acceptRemedy": { summary: "Accept the remedy that is offered for your recalled unit" },
  } satisfies InboxTexts<"recalls">,
};
