import { idToText } from "@touchmark/core";
import * as tasks from "@touchmark/tasks/production";
import { useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { Certificates, Certify } from "../certification/certificate.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { factsOf, outputView } from "../reads/read-view.tsx";
import { DesignTitle } from "../records/links.tsx";
import { LockedPartnerNames } from "../records/partner-names.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Time } from "../ui/time.tsx";
import { QualityBadge } from "../units/labels.tsx";
import { LotStatus } from "./lot-status.tsx";

/** Reads the lot again once the user has unlocked the name of its outside supplier. */
function BoughtFrom({ page }: { readonly page: Awaited<ReturnType<typeof tasks.showLot>> }) {
  const [isUnlocked, setUnlocked] = useState(false);
  const load = useRead(
    async (client) => (isUnlocked ? await tasks.showLot(client, { lot: page.id }) : undefined),
    [isUnlocked],
  );
  const shown = valueOfLoad(load) ?? page;
  return (
    <>
      {outputView(tasks.showLot, shown, "boughtFrom")}
      {shown.receipts?.isLocked && <LockedPartnerNames onUnlock={() => setUnlocked(true)} />}
    </>
  );
}

export const describe: Describe<"lot"> = async (client, id, me) => {
  const page = await tasks.showLot(client, { lot: id });
  const { stock, lot, batch } = page;
  const firstLot = stock?.batch ?? id;
  return {
    status: stock ? (
      <LotStatus id={id} record={stock} />
    ) : (
      batch?.verdict === "FAIL" && <QualityBadge status="FAIL" />
    ),
    description: batch && <DesignTitle version={batch.version} />,
    hasTrace: me !== undefined,
    actions: (
      <>
        <Certify kind="lot" subject={idToText("lot", id)} />
        {batch && <ButtonLink href={`/p/${idToText("lot", firstLot)}`}>Passport</ButtonLink>}
      </>
    ),
    primaryTasks: [tasks.decideLot],
    frequentTasks: [tasks.releaseLot, tasks.quarantineLot],
    hasOwnNumber: Boolean(batch?.number),
    hasFactsFirst: true,
    facts: [
      ...factsOf(tasks.showLot.outputs, page, ["status"]),
      ["Inspection", batch && <QualityBadge status={batch.verdict} />],
      ["Produced", <Time value={lot.producedAt} isDate />],
      ["Best before", lot.bestBefore !== undefined && <Time value={lot.bestBefore} isDate />],
    ],
    main: (
      <>
        <BoughtFrom page={page} />
        <Certificates ids={lot.certificates} />
      </>
    ),
  };
};
