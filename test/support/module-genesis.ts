import { decode, isRejection, type Json, must, toJson } from "@touchmark/core";
import { type CustomModuleEntry, genesisSchema } from "@touchmark/state";
import { channelGenesis } from "../../packages/services/test/api/channel-node.ts";

/** The genesis of the test channel, with one custom module. */
export function genesisWith({ name, version, digest }: CustomModuleEntry): Json {
  const genesis = decode(genesisSchema, channelGenesis());
  if (isRejection(genesis)) throw new Error(`invalid test genesis: ${genesis}`);
  const channel = { ...must(genesis.body.channel, "a channel"), modules: [{ name, version, digest }] };
  return toJson(genesisSchema, { ...genesis, body: { ...genesis.body, channel } });
}
