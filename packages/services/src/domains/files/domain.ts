import { idToText } from "@touchmark/core";
import { files, kits } from "@touchmark/state";
import { money, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { adjustCustodyCounts } from "./custody.ts";
import { FILE_INBOX } from "./inbox.ts";
import { FILE_ROWS } from "./rows.ts";

const accessFee: PaymentsOf<"file.accessConfirmed"> = (it, state) => {
  const subject = state.get(files, it.file)?.attachedTo;
  const version = subject?.kind === "kit" ? state.get(kits, subject.id)?.version : subject?.id;
  const parties = { from: it.requester, to: it.payee };
  const record = idToText("file", it.file);
  return it.fee === undefined ? [] : [{ ...money(it.fee), ...parties, reason: "accessFee", version, record }];
};

export const filesDomain: Domain = {
  name: "files",
  tables: [
    {
      name: "file_custody",
      columns: "file TEXT PRIMARY KEY, threshold INTEGER NOT NULL, custodians TEXT NOT NULL",
      recordColumn: "file",
      adjustTotals: adjustCustodyCounts,
    },
    {
      name: "custody_counts",
      columns:
        "digest TEXT PRIMARY KEY, threshold INTEGER NOT NULL, custodians TEXT NOT NULL, files INTEGER NOT NULL",
    },
  ],
  rows: FILE_ROWS,
  inbox: FILE_INBOX,
  payments: { "file.accessConfirmed": accessFee },
  routes: async () => (await import("./routes.ts")).FILE_ROUTES,
};
