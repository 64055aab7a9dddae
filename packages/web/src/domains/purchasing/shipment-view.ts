import { type Id, idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { isUnderway, readPacking, readShipmentPage } from "@touchmark/tasks/internal/purchasing";
import type { Me } from "../../account/account.ts";
import { cached } from "../../records/cache.ts";
import { isMe } from "../../records/own-records.tsx";

/** A packing list never changes, so it is downloaded once. */
export async function readShipmentView(client: TaskClient, id: Id<"ship">, me: Me | undefined) {
  const page = await readShipmentPage(client, id);
  const { shipment } = page;
  const packing = await cached(client, `packing ${idToText("ship", id)}`, () =>
    readPacking(client, shipment),
  );
  return { ...page, packing, isIncoming: isMe(me, shipment.receiver) && isUnderway(shipment) };
}
