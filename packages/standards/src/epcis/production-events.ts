/** The EPCIS events for lots, batches, jobs and orders. */
import { bytesToHex, type Id } from "@touchmark/core";
import type { EventOf } from "@touchmark/state";
import { recordUri } from "../record-uri.ts";
import {
  digestUri,
  type EventBody,
  epc,
  heldBy,
  type LedgerFacts,
  lotEvent,
  lotQuantity,
  type Mappings,
  onMachine,
  step,
  timestampOf,
  transactions,
  transfer,
  unitEvent,
  wholeLot,
} from "./event-parts.ts";
import { gtinIdentifier } from "./identifiers.ts";
import type { JsonObject } from "./json.ts";

type LotAmount = { readonly lot: Id<"lot">; readonly quantity: number };

function measuredLotEvent(facts: LedgerFacts, amount: LotAmount, fields: JsonObject): EventBody {
  return lotEvent(lotQuantity(facts, amount), { ...fields, "touchmark:quantity": amount.quantity });
}

function repackaging(facts: LedgerFacts, from: Id<"lot">, to: Id<"lot">, quantity: number): EventBody {
  // Both lots have the same unit.
  const unit = facts.lotUnit(from) ?? "";
  return {
    type: "TransformationEvent",
    inputQuantityList: [lotQuantity(facts, { lot: from, quantity }, unit)],
    outputQuantityList: [lotQuantity(facts, { lot: to, quantity }, unit)],
    ...step("repackaging", "active"),
    "touchmark:quantity": quantity,
  };
}

function lotEncoding(event: EventOf<"lot.gtinAssigned" | "lot.gtinRemoved">): JsonObject {
  const identifier = gtinIdentifier(event.gtin, "10", event.batch);
  return { "touchmark:record": recordUri("lot", event.lot), "touchmark:gs1Identifier": identifier };
}

/** Names the record, because a GTIN and batch number would include the batch's other lots. */
function heldLotEvent(
  { lot, owner }: Pick<EventOf<"lot.quarantined">, "lot" | "owner">,
  fields: JsonObject,
): EventBody {
  return lotEvent({ epcClass: recordUri("lot", lot) }, { ...fields, ...heldBy(owner) });
}

export const LOT_MAPPINGS: Mappings = {
  "lot.registered": (it, facts) =>
    lotEvent(lotQuantity(facts, it, it.unit), {
      action: "ADD",
      ...step("commissioning", "active"),
      ...heldBy(it.owner),
      ilmd: {
        "touchmark:material": it.class,
        "touchmark:unit": it.unit,
        "touchmark:producedAt": timestampOf(it.producedAt),
        ...(it.bestBefore !== undefined && { "touchmark:bestBefore": timestampOf(it.bestBefore) }),
      },
      "touchmark:quantity": it.quantity,
    }),
  "lot.split": (it, facts) => repackaging(facts, it.lot, it.part, it.quantity),
  "lot.movedInto": (it, facts) => repackaging(facts, it.lot, it.into, it.quantity),
  "lot.lost": (it, facts) => measuredLotEvent(facts, it, { action: "DELETE", ...step("decommissioning") }),
  "lot.restored": (it, facts) =>
    measuredLotEvent(
      facts,
      { lot: it.into, quantity: it.quantity },
      {
        action: "ADD",
        ...step("stocking"),
        ...heldBy(it.owner),
        "touchmark:record": recordUri("lot", it.lot),
      },
    ),
  "lot.withdrawn": (it, facts) =>
    measuredLotEvent(facts, it, { action: "DELETE", ...step("decommissioning", "inactive") }),
  "lot.blocked": (it, facts) => lotEvent(wholeLot(facts, it.lot), step("holding", "non_sellable_other")),
  "lot.unblocked": (it, facts) => lotEvent(wholeLot(facts, it.lot), step("other")),
  "lot.quarantined": (it) => heldLotEvent(it, step("holding", "non_sellable_other")),
  "lot.quarantineEnded": (it) => heldLotEvent(it, step("other", "active")),
  "lot.inspected": (it) =>
    heldLotEvent(it, step("inspecting", it.verdict === "PASS" ? "conformant" : "non_conformant")),
  "lot.decided": (it) =>
    heldLotEvent(it, { ...step("other", "non_conformant"), "touchmark:decision": it.decision }),
  "lot.resolved": (it) =>
    lotEvent(
      { epcClass: recordUri("lot", it.lot) },
      {
        ...step("inspecting", it.decision === "rework" ? "conformant" : "non_conformant"),
        "touchmark:inspector": recordUri("acct", it.by),
        "touchmark:decision": it.decision,
      },
    ),
  "lot.gtinAssigned": (it, facts) =>
    lotEvent(wholeLot(facts, it.lot), { ...step("encoding"), ...lotEncoding(it) }),
  "lot.gtinRemoved": (it, facts) =>
    lotEvent(wholeLot(facts, it.lot), { ...step("other"), ...lotEncoding(it) }),
};

function transactionEvent(action: string, fields: JsonObject): EventBody {
  return { type: "TransactionEvent", action, ...fields };
}

/** The inputs of a job and its outputs have different readers, so they are separate events with one id. */
function transformation(job: Id<"job">, fields: JsonObject): EventBody {
  return { type: "TransformationEvent", transformationID: recordUri("job", job), ...fields };
}

export const JOB_MAPPINGS: Mappings = {
  "job.opened": (it) =>
    transactionEvent("ADD", {
      quantityList: [{ epcClass: recordUri("vers", it.version), quantity: it.quantity }],
      ...step("reserving"),
      ...onMachine(it.machine),
      ...transactions(it),
    }),
  "job.stepRecorded": (it) =>
    transactionEvent("OBSERVE", {
      epcList: [],
      ...step("other", "in_progress"),
      ...onMachine(it.machine),
      ...transactions(it),
      "touchmark:step": it.step,
      "touchmark:startTime": timestampOf(it.from),
      "touchmark:endTime": timestampOf(it.to),
      "touchmark:telemetry": digestUri(it.telemetryRoot),
    }),
  "lot.consumed": (it, facts) =>
    transformation(it.job, {
      inputQuantityList: [lotQuantity(facts, it)],
      ...step("commissioning"),
      ...transactions(it),
      "touchmark:consumed": [
        { "touchmark:record": recordUri("lot", it.lot), "touchmark:quantity": it.quantity },
      ],
    }),
  "unit.made": (it, facts) =>
    transformation(it.job, {
      outputEPCList: [epc(facts, "unit", it.unit)],
      ...step("commissioning", "active"),
      ...heldBy(it.maker),
      ...transactions(it),
      ilmd: { "touchmark:version": recordUri("vers", it.version), "touchmark:serial": it.serial },
    }),
  "job.inspected": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...step("inspecting", it.verdict === "PASS" ? "conformant" : "non_conformant"),
      ...onMachine(it.instrument),
      ...transactions(it),
      "touchmark:inspector": recordUri("acct", it.inspector),
      "touchmark:report": digestUri(it.digest),
      ...(it.defect !== undefined && { "touchmark:defect": it.defect }),
      ...(it.confidential && { "touchmark:statement": digestUri(it.confidential) }),
    }),
};

export const BATCH_MAPPINGS: Mappings = {
  "batch.made": (it, facts) => {
    const output = lotQuantity(facts, it);
    const fields = {
      ...step("commissioning", "active"),
      ...heldBy(it.maker),
      ilmd: {
        ...(it.number !== "" && { "cbvmda:lotNumber": it.number }),
        "touchmark:version": recordUri("vers", it.version),
        "touchmark:origin": it.origin,
        ...(it.supplier !== undefined && { "touchmark:supplier": bytesToHex(it.supplier) }),
      },
      "touchmark:quantity": it.quantity,
    };
    if (it.origin === "imported" || it.job === undefined) {
      return lotEvent(output, { action: "ADD", ...fields });
    }
    return transformation(it.job, { outputQuantityList: [output], ...transactions(it), ...fields });
  },
  // As with `lot.restored`, this is only for the quantity that no error declaration covers.
  "batch.reversed": (it, facts) =>
    measuredLotEvent(facts, it, { action: "DELETE", ...step("decommissioning", "inactive") }),
  "part.deviated": (it, facts) =>
    it.lot &&
    lotEvent(wholeLot(facts, it.lot), { ...step("other", "active"), "touchmark:deviation": it.reason }),
  "batch.inspected": (it, facts) =>
    lotEvent(wholeLot(facts, it.lot), {
      ...step("inspecting", it.verdict === "PASS" ? "conformant" : "non_conformant"),
      "touchmark:inspector": recordUri("acct", it.inspector),
    }),
  "piece.converted": (it, facts) => ({
    type: "TransformationEvent",
    inputQuantityList: [lotQuantity(facts, { lot: it.lot, quantity: 1 }, "pcs")],
    outputEPCList: [epc(facts, "unit", it.into)],
    ...step("repackaging", "active"),
    ...heldBy(it.owner),
  }),
  "delivery.sent": (it, facts) =>
    measuredLotEvent(facts, it, {
      ...step("shipping", "in_transit"),
      "touchmark:customer": bytesToHex(it.partner),
      "touchmark:deliveryNote": it.reference,
    }),
  // An offer moves no goods, and its shipment has its own events.
  "delivery.reduced": (it, facts) =>
    it.isOffered
      ? undefined
      : measuredLotEvent(
          facts,
          { lot: it.into, quantity: it.quantity },
          { ...step("receiving", "returned"), ...heldBy(it.sender), "touchmark:deliveryNote": it.reference },
        ),
  "purchase.received": (it, facts) =>
    measuredLotEvent(facts, it, { ...step("receiving", "active"), ...heldBy(it.buyer), ...transactions(it) }),
};

const ENDED = { action: "DELETE", ...step("other") };

const ORDER_STEPS: Partial<Record<EventOf<"order.statusChanged">["status"], JsonObject>> = {
  SHIPPED: step("shipping", "in_transit"),
  DELIVERED: step("arriving", "in_progress"),
  CANCELLED: ENDED,
};

function orderEvent(
  it: Omit<EventOf<"order.statusChanged">, "kind" | "until">,
  fields: JsonObject,
  facts: LedgerFacts,
) {
  return transactionEvent("OBSERVE", {
    epcList: facts.orderUnits(it.order).map((unit) => facts.gs1Identifier(unit) ?? unit),
    ...fields,
    ...transactions(it),
    ...transfer("ownership", it.maker, it.buyer),
    "touchmark:status": it.status,
  });
}

export const ORDER_MAPPINGS: Mappings = {
  "order.placed": (it) =>
    transactionEvent("ADD", {
      quantityList: [{ epcClass: recordUri("vers", it.version), quantity: it.quantity }],
      ...step("reserving"),
      ...transactions(it),
      ...transfer("ownership", it.maker, it.buyer),
    }),
  // An order that pays for no unit ends the transaction, as a cancellation does.
  "order.settled": (it, facts) =>
    it.units > 0 ? undefined : orderEvent({ ...it, status: "SETTLED" }, ENDED, facts),
  "order.statusChanged": (it, facts) => {
    const fields = ORDER_STEPS[it.status];
    return fields && orderEvent(it, fields, facts);
  },
};
