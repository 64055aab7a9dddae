/** The statuses of purchase orders in ERP systems. The numbers are InvenTree's. */
import type { Row } from "./row.ts";

const STATUS_WORDS = [
  [
    "open",
    /^(|open( order)?|placed|issued|ordered|on order|sent|submitted|released|approved|authori[sz]ed|confirmed|acknowledged|active|purchase( order)?|locked|processing|in (progress|transit)|shipped|(on )?hold|overdue|to receive( and bill)?|(pending|awaiting) (receipt|delivery)|not received|offen|bestellt|20|25)$/,
  ],
  [
    "partial",
    /^(partial|(pending billing )?part(ial)?ly (received|delivered)|back ?order(ed)?|teilgeliefert)$/,
  ],
  [
    "draft",
    /^(draft|new|planned|pending|rfq( sent)?|quotation|to approve|in review|(pending|awaiting) (supervisor )?approval|entwurf|10)$/,
  ],
  [
    "completed",
    /^(completed?|done|finished|fulfilled|(fully )?(received|delivered|billed|invoiced)|to bill|pending bill(ing)?|geliefert|erledigt|30)$/,
  ],
  [
    "closed",
    /^((finally |short )?closed( short| for receiving)?|finali[sz]ed|stopped|lost|returned|(ab)?geschlossen|50|60)$/,
  ],
  ["cancelled", /^(cancel(l?ed)?|void(ed)?|rejected( by supervisor)?|declined|deleted|storniert|40)$/],
] as const;

export function orderStatusIn(row: Row) {
  const text = row
    .text("status")
    .toLowerCase()
    .replaceAll(/[\s_/-]+/g, " ");
  return (
    STATUS_WORDS.find(([, words]) => words.test(text))?.[0] ??
    row.fail(
      "status",
      `the status ${JSON.stringify(row.raw("status"))} is unknown. Use open, draft, completed, closed or cancelled, or translate it in a mapping file.`,
    )
  );
}

/** PO-6: undefined if the order is still open. Some systems give each line its own status. */
export function endOf(
  lines: readonly { readonly row: Row; readonly quantity: number; readonly received: number }[],
) {
  if (lines.every((it) => orderStatusIn(it.row) === "cancelled")) return "CANCELLED";
  const short = lines.filter((it) => it.received < it.quantity);
  if (short.length === 0) return "COMPLETED";
  const ended = short.filter((it) => ["completed", "closed", "cancelled"].includes(orderStatusIn(it.row)));
  if (ended.length === short.length) return "CLOSED";
  return ended[0]?.row.fail(
    "status",
    "the line has ended, but its order is open. Lower its quantity to what was received.",
  );
}
