/** I-5: a suspension must not decide a dispute by silencing one party. */

import { equalBytes } from "@touchmark/core";
import { addToCounter, check, operation, participants, requireActing, withoutId } from "@touchmark/engine";
import { evidenceCounts, evidenceFiles } from "../../records/files.ts";
import {
  currentArbiter,
  financierOf,
  orderDocuments,
  orderId,
  orders,
  PARTY_DOCUMENTS_MAX,
} from "../../records/orders.ts";
import { addGrant, granted } from "../../shared/file-access/grants.ts";
import { addDocument } from "../../shared/file-access/order-documents.ts";
import { CUSTODY_CODES } from "./custody.ts";
import { addFile, chargeStorage, registered, registrationFields } from "./storage.ts";

const EVIDENCE_FILE_BYTES_MAX = 16 * 1024 * 1024;

export const registerEvidence = operation({
  name: "file.registerEvidence",
  number: 3148,
  fields: { order: orderId, ...registrationFields },
  who: "The buyer, maker or financier of a disputed order",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Register a file, even while suspended. The file becomes a document of the order, which the buyer, the maker and the arbiter can read. Each party can store 16 encrypted files of 16 MiB per order.",
  codes: ["STORAGE_QUOTA", "CUSTOMER_STORAGE_FULL", "NOT_ENCRYPTED", "LIST_FULL", ...CUSTODY_CODES],
  events: [registered, granted],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, ...fields }) {
    const order = ctx.require(orders, id);
    const party = ctx.acting;
    const { size, encryption } = fields;
    const { buyer, maker } = order.terms;
    requireActing(ctx, buyer, maker, financierOf(ctx, order));
    check(order.status === "DISPUTED" || order.status === "RULED", "WRONG_STATUS", {
      expected: "DISPUTED or RULED",
    });
    check(encryption !== undefined, "NOT_ENCRYPTED");
    check(size <= EVIDENCE_FILE_BYTES_MAX, "STORAGE_QUOTA", { size, quota: EVIDENCE_FILE_BYTES_MAX });
    check(addToCounter(ctx, evidenceCounts, { order: id, party }, 1) <= PARTY_DOCUMENTS_MAX, "LIST_FULL", {
      max: PARTY_DOCUMENTS_MAX,
    });
    chargeStorage(ctx, ctx.require(participants, party), size);
    const file = addFile(ctx, fields);
    ctx.put(evidenceFiles, file, true);
    for (const reader of withoutId([buyer, maker, currentArbiter(order)], party)) {
      addGrant(ctx, file, party, reader);
    }
    const { plainDigest } = encryption;
    const isListed = ctx
      .get(orderDocuments, id)
      ?.some((it) => equalBytes(it.by, party) && equalBytes(it.digest, plainDigest));
    if (!isListed) addDocument(ctx, id, "note", plainDigest);
  },
});
