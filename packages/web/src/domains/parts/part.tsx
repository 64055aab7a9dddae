import { ignoreDenial } from "@touchmark/client";
import { partLabel } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import * as partTasks from "@touchmark/tasks/internal/parts";
import { useState } from "preact/hooks";
import { useLiveRead } from "../../account/reads.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { outputView, recordView } from "../../reads/read-view.tsx";
import { Confidential } from "../../records/confidential.tsx";
import { LockedPartnerNames } from "../../records/partner-names.tsx";
import { WarningNotices } from "../../records/warnings.tsx";
import { Certify } from "../certification/certificate.tsx";
import { BillApproval } from "./bill-approval.tsx";

/** Reads the orders again once the user has unlocked the names of outside partners. */
function OpenOrders({ page }: { readonly page: Awaited<ReturnType<typeof partTasks.readPartPage>> }) {
  const [isUnlocked, setUnlocked] = useState(false);
  const load = useLiveRead(
    async (client) => (isUnlocked ? await partTasks.showPartUsage(client, { part: page.id }) : undefined),
    [isUnlocked],
  );
  const usage = valueOfLoad(load) ?? page.usage;
  if (usage === undefined) return null;
  return (
    <>
      {outputView(partTasks.showPartUsage, usage, "openOrders")}
      {usage.isLocked && <LockedPartnerNames onUnlock={() => setUnlocked(true)} />}
    </>
  );
}

/** A version that is not a part has the page of a design. */
export const describe: Describe<"vers"> = async (client, id) => {
  if ((await client.require(designVersions, id)).part === undefined) return undefined;

  const [page, rows = []] = await Promise.all([
    partTasks.readPartPage(client, id),
    partTasks.describeBill(client, id).catch(ignoreDenial),
  ]);
  const { part, nameFile } = page;
  const recalledLots = page.usage?.recalledLots?.map((it) => idToText("lot", it));

  // A hidden name needs the participant's key, which only an action can unlock. Every record's page has warnings.
  const data = { ...page, names: undefined, warnings: [] };
  const lotsLink = (
    <a class="small" href={`/lists/lots?q=${encodeURIComponent(part.number)}`}>
      See the lots
    </a>
  );
  const view = recordView(partTasks.showPart, data, {
    stock: outputView(partTasks.showPart, data, "stock", lotsLink),
    openOrders: <OpenOrders page={page} />,
  });

  return {
    ...view,
    actions: <Certify kind="design" subject={idToText("vers", id)} />,
    hasOwnNumber: true,
    top: (
      <>
        {recalledLots && (
          <WarningNotices of={recalledLots}>
            <p>This applies to some of your batches of this part. {lotsLink}</p>
          </WarningNotices>
        )}
        {view.top}
      </>
    ),
    facts: [
      ["Part number", <bdi>{part.number}</bdi>],
      [
        "Name",
        nameFile && <Confidential label="Show the name" find={() => nameFile} only={partLabel(part)} />,
      ],
      ...(view.facts ?? []),
    ],
    frequentTasks: [partTasks.setBill, partTasks.revisePart, partTasks.mapPart, partTasks.sharePart],
    main: (
      <>
        <BillApproval part={id} />
        {view.main}
        {rows.length > 0 && outputView(partTasks.showBill, rows, "items")}
      </>
    ),
  };
};
