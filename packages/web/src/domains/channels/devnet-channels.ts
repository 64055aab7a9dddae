import { LightApi } from "@touchmark/client";
import { trustChannelNode } from "@touchmark/tasks/internal/channels/trust-node";
import { anonymousClient } from "../../account/connection.ts";
import { mainChain, saveChannel, savedChannel } from "../../network/chains.ts";
import { callDevnet, isDevnet } from "../../network/devnet.ts";
import { parseId } from "../../records/ids.ts";

/** Connects the browser to a devnet's channel, with the same checks as for an address that the user types. */
export async function addDevnetChannels(): Promise<void> {
  const main = mainChain();
  if (main === undefined || !isDevnet()) return;
  for (const { id: text, url } of await callDevnet<{ id: string; url: string }[]>("GET", "/channels")) {
    const id = parseId("chan", text);
    if (savedChannel(id) === undefined) {
      saveChannel(await trustChannelNode(anonymousClient(main), id, new LightApi({ url })));
    }
  }
}
