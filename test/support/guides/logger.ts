/** Simulates the data logger of a guide's shipment. */
import { writeFileSync } from "node:fs";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf } from "@touchmark/client/native";
import type { Actors } from "@touchmark/devnet";
import { loggerReadingDigest, shipments } from "@touchmark/state";
import { resolve } from "@touchmark/tasks/internal";

const LOGGER = nativeSignerOf(newKey());
export const LOGGER_KEY = LOGGER.publicKey.toHex();

/** If the command reports a breach, this writes its file: 14 °C at the time of the despatch. */
export async function writeBreachReading(actors: Actors, words: readonly string[]): Promise<void> {
  const [verb, reference = "", file = ""] = words.slice(2);
  if (verb !== "report-breach") return;
  const client = await actors.as(words[words.indexOf("--as") + 1] ?? "");
  const { id: shipment, record } = await resolve(client, shipments, reference);
  const reading = { measure: "temperature C", value: 14_000, at: record.despatchedAt };
  const signature = Buffer.from(LOGGER.sign(loggerReadingDigest(client, { ...reading, shipment })));
  writeFileSync(
    file,
    JSON.stringify({ ...reading, at: `${reading.at}`, signature: signature.toString("hex") }),
  );
}
