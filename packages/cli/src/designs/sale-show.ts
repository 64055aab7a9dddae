import { designOffers, storeKey } from "@touchmark/state";
import { showEntry } from "../chain/nouns.ts";
import { command } from "../session/command.ts";
import { fullId } from "../session/ids.ts";
import { parseId } from "../terminal/flags.ts";

export const addShowOffer = command("design sale show <design>", {
  summary: "Show the pending offer to transfer a design",
  examples: ['design sale show "Wheel hub" --as ada'],
}).onSession(async (session, text: string) => {
  const id = await fullId(session, "dsgn", text);
  await showEntry(session, id, storeKey(designOffers, parseId("dsgn", id)), `${text} has no pending offer`);
});
