import { InputError, isSafeToSignAgain, op, TransactionError } from "@touchmark/client";
import {
  assert,
  binary,
  DIGEST_BYTES,
  decode,
  digestSchema,
  encode,
  hexToBytes,
  type Id,
  idToText,
  isRejection,
  list,
  must,
  optional,
  toDigest,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  askingPrice,
  DELIVERY_REFERENCE_BYTES_MAX,
  despatchItem,
  LOGGER_DECIMALS,
  type PurchaseOrder,
  purchaseOrders,
  SHIPMENT_ITEMS_MAX,
  shipments,
  toSsccBlocks,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { measurementField, wantedField } from "../../fields/production.ts";
import { LOT_QUANTITY, NAMED_VALUE, PART_QUANTITY } from "../../fields/structures.ts";
import { priceField } from "../../fields/transfer.ts";
import { unitField } from "../../fields/units.ts";
import { partField } from "../../fields/version.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { participantName } from "../../records/names.ts";
import { findOutsideDelivery } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { refuseFields, type Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { storeDocument } from "../../shared/files/documents.ts";
import {
  checkPackingList,
  contentsOf,
  decodePackingList,
  encodePackingList,
  encryptPackingList,
  PACKING_BYTES_MAX,
  type Pallet,
} from "../../shared/purchasing/packing-list.ts";
import { partnerField } from "../files/partner-field.ts";
import { serialsField } from "../production/pieces.ts";
import { despatchOutside, referenceUsedError, SUBCONTRACT_BYTES_MAX } from "./deliveries.ts";
import { dividePrice } from "./divide-price.ts";
import { describeContent, type Goods, packByRows, packBySize, parsePackingFile } from "./packing.ts";
import { lotToSendField, pickGoods } from "./picking.ts";
import { openPartEntries, purchaseField } from "./purchase-fields.ts";
import { newSsccs, parseSscc } from "./sscc.ts";

function parseLimit(text: string) {
  const [, measure, from, to] =
    /^(.+)=(-?\d{1,9}(?:\.\d{1,3})?)\.\.(-?\d{1,9}(?:\.\d{1,3})?)$/.exec(text) ?? [];
  const scaled = (it: string | undefined) => Math.round(Number(it) * 10 ** LOGGER_DECIMALS);
  if (measure !== undefined && scaled(from) <= scaled(to)) {
    return { measure, min: scaled(from), max: scaled(to) };
  }
  throw new InputError(
    `invalid limit ${JSON.stringify(text)}`,
    'Write MEASURE=MIN..MAX, as in "temperature C=2..8".',
  );
}

function parseLoggerKey(text: string): Uint8Array {
  const key = /^[0-9a-f]{64}$/i.test(text) ? hexToBytes(text.toLowerCase()) : undefined;
  if (key !== undefined) return key;
  throw new InputError("invalid logger key", "Write its Ed25519 public key as 64 hexadecimal digits.");
}

const FIELDS = {
  reference: field
    .text("Reference", "Your number for the shipment, such as that of the delivery note")
    .positional(),
  to: partnerField("Receiver").optional().hiddenBy("purchase"),
  purchase: purchaseField((it, { isMe }) => isMe(it.supplier) && it.status === "CONFIRMED", {
    label: "Member's order",
    hint: "A member's purchase order that you fill. It replaces the receiver",
  }).optional(),
  parts: wantedField(
    "Parts",
    "For example PIN-8=500. Add each part that you send, unless you fill a member's whole order",
    partField(),
  ).structured(PART_QUANTITY),
  customerOrder: field
    .text("Customer's order number", "For an outside customer's delivery note", {
      bytesMax: DELIVERY_REFERENCE_BYTES_MAX,
    })
    .optional()
    .hiddenBy("purchase"),
  subcontract: field
    .text("Subcontracted step", "If an outside subcontractor will send the goods back, such as Plating", {
      bytesMax: SUBCONTRACT_BYTES_MAX,
    })
    .optional()
    .hiddenBy("purchase"),
  lots: wantedField(
    "Lots",
    "A batch number or lot id, with or without a quantity, as in B200=500",
    lotToSendField(),
  )
    .structured(LOT_QUANTITY)
    .under("Specific goods"),
  serials: serialsField("Items of one batch, such as SN-001..SN-500").optional().under("Specific goods"),
  units: unitField({ label: "Units" }).list().optional().flag("unit").under("Specific goods"),
  price: priceField(
    "Price",
    "What the receiver pays for all the goods, including VAT, if there is no purchase order",
  )
    .hiddenBy("purchase")
    .under("Sale to a member"),
  currency: field.currency().optional().hiddenBy("purchase").under("Sale to a member"),
  until: field
    .deadline("Deadline", "If the member has not received it by then, you can take it back")
    .default("30d")
    .under("Sale to a member"),
  perPallet: measurementField("Quantity per pallet", "For example 1000 or 500kg").optional().under("Packing"),
  perCase: measurementField("Quantity per case", "For example 50").optional().under("Packing"),
  packing: field
    .textFile(
      "Packing file",
      "CSV with the columns pallet, case, part, quantity and serial",
      parsePackingFile,
    )
    .optional()
    .under("Packing"),
  prefix: field
    .text("GS1 Company Prefix", "For new SSCCs. The default comes from an earlier shipment")
    .optional()
    .under("Packing"),
  ssccs: field
    .parsed<string>("SSCCs", "Your own codes, first for the pallets and then for the cases", {
      parse: parseSscc,
    })
    .list()
    .optional()
    .flag("sscc")
    .under("Packing"),
  logger: field
    .parsed<Uint8Array>("Logger key", "The data logger's public key, in hexadecimal", {
      argument: "key",
      parse: parseLoggerKey,
    })
    .optional()
    .under("Data logger"),
  limits: field
    .parsed<ReturnType<typeof parseLimit>>("Limits", 'For example "temperature C=2..8"', {
      argument: "range",
      parse: parseLimit,
    })
    .structured(NAMED_VALUE)
    .list()
    .optional()
    .flag("limit")
    .under("Data logger"),
  acknowledgeWarnings: despiteWarningsField,
};
type DespatchInput = Values<typeof FIELDS>;

function pack(
  goods: readonly Goods[],
  { packing, perPallet, perCase, ssccs }: DespatchInput,
): readonly Pallet[] {
  const outerSize = perPallet ?? perCase;
  if (packing && outerSize) {
    throw new InputError(
      "the packing is given twice",
      "Give a packing file, or quantities per pallet and case.",
    );
  }
  if (packing) return packByRows(goods, packing);
  if (outerSize) return packBySize(goods, outerSize, perPallet && perCase);
  return ssccs ? [{ sscc: "", contents: contentsOf(goods), cases: [] }] : [];
}

async function withCodes(
  client: TaskClient,
  pallets: readonly Pallet[],
  { ssccs = [], prefix }: DespatchInput,
): Promise<readonly Pallet[]> {
  const packages = [...pallets, ...pallets.flatMap((it) => it.cases)];
  const blank = packages.filter((it) => it.sscc === "");
  if (ssccs.length > blank.length) {
    throw new InputError(`got ${ssccs.length} SSCCs, but need only ${blank.length}`, "Check the packing.");
  }

  const given = [...packages.map((it) => it.sscc), ...ssccs].sort((a, b) => a.localeCompare(b));
  const repeated = given.find((it, at) => it !== "" && it === given[at + 1]);
  if (repeated) {
    throw new InputError(
      `the SSCC ${repeated} occurs twice`,
      "Give each pallet and case its own.",
      "SSCC_USED",
    );
  }

  const codes = [...ssccs, ...(await newSsccs(client, blank.length - ssccs.length, prefix))];
  const assigned = new Map(blank.map((it, at) => [it, must(codes[at], "a code")]));
  const coded = (it: Pallet["cases"][number]) => ({ ...it, sscc: assigned.get(it) ?? it.sscc });
  return pallets.map((it) => ({ ...coded(it), cases: it.cases.map(coded) }));
}

/** A resumed run must despatch the goods that its stored packing list describes. */
const planSchema = tuple({
  key: digestSchema,
  items: list(despatchItem, 1, SHIPMENT_ITEMS_MAX),
  encoded: binary(1, PACKING_BYTES_MAX),
  price: optional(askingPrice),
});

async function planDespatch(
  client: TaskClient,
  input: DespatchInput,
  order: PurchaseOrder | undefined,
  receiver: Id<"acct">,
): Promise<ValueOf<typeof planSchema>> {
  const { items, goods } = await pickGoods(client, input, order);
  const price = input.price?.amount ? dividePrice(input.price, goods) : undefined;
  const payment = input.price?.amount
    ? `The receiver pays ${await client.money(input.price.amount, input.price.currency)} if it accepts everything.`
    : "Without a purchase order or a price, the receiver owes nothing on the ledger.";

  const pallets = await withCodes(client, pack(goods, input), input);
  const packing = { items: goods, pallets };
  checkPackingList(packing, { items: goods, ssccs: pallets.map((it) => it.sscc) });

  await client.confirm({
    title: `Despatch ${input.reference} to ${await participantName(client, receiver)}`,
    lines: contentsOf(goods).map((it) => ({
      label: `Item ${it.item + 1}`,
      value: describeContent(goods, it),
    })),
    notes: order === undefined ? [payment] : [],
  });

  return {
    key: toDigest(crypto.getRandomValues(new Uint8Array(DIGEST_BYTES))),
    items,
    encoded: encodePackingList(packing),
    price,
  };
}

const STEP = "despatch";

async function buildDespatch(client: TaskClient, input: DespatchInput, run: Run, to: Id<"acct"> | undefined) {
  const { reference, purchase, logger, limits } = input;
  const order = purchase && (await client.require(purchaseOrders, purchase));
  const receiver = to ?? order?.buyer;
  if (receiver === undefined) {
    throw new InputError("the shipment has no receiver", "Name a purchase order or a receiver.");
  }
  if ((logger === undefined) !== (limits === undefined)) {
    throw new InputError("a logger needs a key and limits", "Give both, or neither.");
  }
  if (await findOutsideDelivery(client, reference)) throw referenceUsedError(reference);

  const saved = await run.remember("plan", async () =>
    encode(planSchema, await planDespatch(client, input, order, receiver)),
  );
  const plan = decode(planSchema, saved);
  assert(!isRejection(plan), "a saved plan is valid");
  const { key, items, encoded, price } = plan;
  const packing = decodePackingList(encoded);

  const despatch = (packingList?: Id<"file">) =>
    op("shipment.despatch", {
      reference,
      receiver,
      order: purchase,
      items,
      price,
      packingList,
      packingKey: packingList && key,
      ssccs: packing.pallets.map((it) => it.sscc),
      caseCodes: toSsccBlocks(packing.pallets.flatMap((it) => it.cases).map((it) => it.sscc)),
      logger: logger && limits && { key: logger, limits },
      until: client.after(input.until),
    });

  // Without pallets and batches, a packing list would add nothing to the shipment's record.
  if (packing.pallets.length === 0 && packing.items.every((it) => it.batchId === undefined)) {
    return () => despatch();
  }

  await client.checkBeforeUpload([despatch()], () => run.isSigned(STEP));
  const file = await storeDocument(client, run, await encryptPackingList(encoded, key), "public");
  return () => despatch(file);
}

const FOR_MEMBERS = [
  "purchase",
  "price",
  "units",
  "perPallet",
  "perCase",
  "packing",
  "prefix",
  "ssccs",
  "logger",
  "limits",
] as const;

/** A member's shipment has an id. An outside customer's delivery has a link. */
interface Despatched {
  readonly id?: Id<"ship">;
  readonly ssccs: readonly string[];
  readonly link?: string | undefined;
}

export const despatchShipment = task({
  name: "shipment.despatch",
  operations: ["shipment.despatch", "delivery.send"],
  title: "Despatch goods",
  summary: "Ship goods to a customer or a subcontractor",
  details:
    "Parts come from the lots that expire first, and then from the oldest. Goods for a member stay yours until they are received, but cannot be used. An outside customer gets a link that shows their certificates and recalls.",
  examples: [
    "DN-1 --purchase PO1001 --per-pallet 400 --per-case 100 --prefix 9529999 --as max",
    "DN-2 --to mia --lot B200=50 --as max",
    'DN-71 --to "Nord Pumps" --part VALVE=10 --customer-order 4500017 --as mia',
    "DN-3 --to max --lot ABS=5kg --price 9.00 --as sue",
  ],
  input: FIELDS,
  inbox: ["purchase.despatch"],
  initial: {
    from: "purchase",
    alwaysSent: ["parts"],
    omitted(entriesOf) {
      const specificGoods = [...entriesOf("lots"), ...entriesOf("serials"), ...entriesOf("units")];
      return specificGoods.length > 0 ? ["parts"] : [];
    },
    read: async (client, id) => ({
      parts: await openPartEntries(client, await client.require(purchaseOrders, id)),
    }),
  },
  async execute(client, input, run): Promise<Despatched> {
    const { to } = input;
    if (typeof to === "string") {
      refuseFields(
        FIELDS,
        input,
        FOR_MEMBERS,
        `${to}, which is not a member`,
        "Check the name, or leave it out.",
      );
      return { ssccs: [], ...(await despatchOutside(client, run, to, input)) };
    }
    refuseFields(FIELDS, input, ["customerOrder", "subcontract"], "a member");
    const receipt = await run
      .submit(STEP, () => buildDespatch(client, input, run, to))
      .catch((error: unknown) => {
        // The stock may have changed since the plan was saved, so a repeat must make a new plan.
        throw error instanceof TransactionError && isSafeToSignAgain(error.outcome)
          ? run.endWith(error)
          : error;
      });
    const id = receipt.event("shipment.despatched").shipment;
    return { id, ssccs: (await client.require(shipments, id)).ssccs };
  },
  report: ({ input: { reference }, shown, result: { id } }) => ({
    message: id ? `Despatched ${reference}.` : `Despatched ${reference} to ${shown.to}, outside the network.`,
    next: [suggest("shipment.show", id ? idToText("ship", id) : reference)],
  }),
  output: (out) => ({
    shipment: out.optional.id("Shipment", "ship", (it) => it.result.id),
    link: out.optional.text("Receiver's link", (it) => it.result.link),
    palletCount: out.optional.integer("Pallets", (it) => it.result.ssccs.length || undefined).only("text"),
    pallets: out.texts("Pallets", (it) => it.result.ssccs).only("json"),
  }),
});
