import { parseMeasurement } from "@touchmark/client/text";
import { Amount, must, Quantity } from "@touchmark/core";
import type { Actors } from "@touchmark/devnet";
import { createPart, sharePart } from "@touchmark/tasks/parts";
import { createBatch } from "@touchmark/tasks/production";
import { confirmPurchase, createPurchase, despatchShipment } from "@touchmark/tasks/purchasing";
import { confirmCompanyPrefix } from "@touchmark/tasks/units";

/** Max sends Mia 300 serialised pieces on three pallets. The part, the order and the shipment have the same name. */
export async function despatchPallets(actors: Actors, ssccs?: readonly string[]) {
  const [mia, max, registrar] = await Promise.all([
    actors.as("mia"),
    actors.as("max"),
    actors.as("registrar"),
  ]);
  const [name, prefix, supplier] = [`P${crypto.randomUUID().slice(0, 5)}`, "9527777", await max.me()];
  await confirmCompanyPrefix(registrar, { prefix, holder: supplier });
  const { part: version } = await createPart(max, { number: name });
  await sharePart(max, { parts: [version], with: await mia.me() });
  await createBatch(max, {
    part: version,
    quantity: parseMeasurement("300"),
    batchNumber: name,
    serials: [`${name}-001..${name}-300`],
  });
  const lines = [{ version, quantity: Quantity.of(300), price: { amount: Amount.of(2), per: 1 } }];
  const { purchase } = await createPurchase(mia, { reference: name, supplier, lines, currency: "EUR" });
  await confirmPurchase(max, { purchase });
  const packing = { perPallet: parseMeasurement("100"), perCase: parseMeasurement("25"), prefix, ssccs };
  const despatched = await despatchShipment(max, { reference: name, purchase, ...packing });
  return { name, purchase, ssccs: despatched.ssccs, id: must(despatched.id, "the shipment") };
}
