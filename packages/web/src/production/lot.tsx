import { ignoreDenial } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { quantityText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { batches, type Lot, lots } from "@touchmark/state";
import { namedLots } from "@touchmark/tasks/internal";
import * as tasks from "@touchmark/tasks/production";
import { Certificates, Certify } from "../certification/certificate.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { DesignLink, DesignTitle, ParticipantLink } from "../records/links.tsx";
import { NamedLink } from "../records/record-link.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { type DetailItems, lines } from "../ui/details.tsx";
import { Time } from "../ui/time.tsx";
import { OfferPrice, QualityBadge } from "../units/labels.tsx";
import { LotStatus } from "./lot-status.tsx";

function stockFacts({ unit, offer, programme, ...lot }: Lot): DetailItems {
  const quantity = (value: number) => value > 0 && quantityText(value, unit);
  return [
    ["In stock", `${quantity(lot.left) || "None"} of ${quantityText(lot.registered, unit)}`],
    ["Reserved for jobs", quantity(lot.reserved)],
    ["Used", quantity(lot.consumed)],
    ["Moved to other lots", quantity(lot.moved)],
    ["Written off", quantity(lot.lost)],
    ["Reversed", quantity(lot.reversed ?? 0)],
    ["Owner", <ParticipantLink id={lot.owner} />],
    ["Offered to", offer && <ParticipantLink id={offer.to} />],
    ["Price", offer && <OfferPrice price={offer.price} />],
    ["Programme", programme && <NamedLink id={idToText("prog", programme)} />],
  ];
}

/** Anyone with the label reads the public part. Only the owner and the recipient of an offer read the stock. */
export const describe: Describe<"lot"> = async (client, id, me) => {
  const stock = await client.get(lots, id).catch(ignoreDenial);
  const lot = stock ?? (await client.require(namedLots, id));
  const firstLot = stock?.batch ?? id;
  const batch = await client.get(batches, firstLot);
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
    primaryTasks: [tasks.acceptLot, tasks.decideLot, tasks.releaseLot],
    frequentTasks: [tasks.rejectLot, tasks.transferLot, tasks.cancelLotTransfer, tasks.quarantineLot],
    // The public part has no programme, so these two tasks fit anyone who has the label.
    hiddenTasks: me?.roles.some((it) => it === "certifier" || it === "standards")
      ? []
      : [tasks.blockLot, tasks.unblockLot],
    hasFactsFirst: true,
    facts: [
      batch ? ["Part or design", <DesignLink version={batch.version} />] : ["Material", lot.class],
      ...(stock ? stockFacts(stock) : []),
      [batch?.origin === "imported" ? "Imported by" : "Maker", batch && <ParticipantLink id={batch.maker} />],
      ["Suppliers", !batch && lines(lot.suppliers.map((it) => <ParticipantLink id={it} />))],
      ["Inspection", batch && <QualityBadge status={batch.verdict} />],
      ["Produced", <Time value={lot.producedAt} isDate />],
      ["Best before", lot.bestBefore !== undefined && <Time value={lot.bestBefore} isDate />],
      ["Recycled content", lot.recycledBps && formatShare(lot.recycledBps)],
    ],
    main: <Certificates ids={[...lot.certificates, ...lot.findings]} />,
  };
};
