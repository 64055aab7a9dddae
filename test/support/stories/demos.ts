/** Checks which demos of the devnet can run on a story's chain. */
import { publishRateCards, requireDemoDomains } from "@touchmark/devnet";
import { expect } from "vitest";
import type { Story } from "./story.ts";

export async function expectShopDemoRefused({ actors }: Story): Promise<void> {
  await expect(requireDemoDomains(actors, ["shop"])).rejects.toThrow("needs the domain shop");
  // The default demo calls this on every network.
  await publishRateCards(actors);
}

export async function expectShopDemoAllowed({ actors }: Story): Promise<void> {
  await requireDemoDomains(actors, ["shop"]);
}
