import { ignoreDenial } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { isOutstanding, listRecalledDeliveries } from "@touchmark/tasks/internal/purchasing";
import { Read } from "../../account/reads.tsx";
import { outputView } from "../../reads/read-view.tsx";
import { LockedPartnerNames } from "../../records/partner-names.tsx";
import { AddressedDocument } from "../purchasing/addressed-document.tsx";

/** The list is read again when the recall has finished spreading. */
export function OutsideCustomers({
  recall,
  isSpreading,
  unlocks,
  onUnlock,
}: {
  readonly recall: Id<"rcll">;
  readonly isSpreading: boolean;
  readonly unlocks: number;
  readonly onUnlock: () => void;
}) {
  const notices = (
    <AddressedDocument
      title="Recall notices"
      read={(it, client, parties) => it.recallNotices(client, recall, parties)}
    />
  );
  return (
    <Read
      read={(client) => listRecalledDeliveries(client, { recall }).catch(ignoreDenial)}
      inputs={[idToText("rcll", recall), isSpreading, unlocks]}
    >
      {(data) =>
        data && (
          <>
            {data.gap !== undefined && outputView(listRecalledDeliveries, data, "warnings")}
            {data.rows.some((it) => it.isNameLocked) && <LockedPartnerNames onUnlock={onUnlock} />}
            {data.rows.length > 0 &&
              outputView(listRecalledDeliveries, data, "items", data.rows.some(isOutstanding) && notices)}
          </>
        )
      }
    </Read>
  );
}
