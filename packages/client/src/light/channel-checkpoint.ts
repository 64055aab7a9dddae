import { isValidatorKey } from "@touchmark/consensus";
import type { Id } from "@touchmark/core";
import type { Checkpoint } from "@touchmark/light";
import { channelAnchors } from "@touchmark/state";
import type { LightClient } from "./light-client.ts";

/** N-157: a channel's validators, as the main chain has anchored them. Undefined for an unregistered channel. @beta */
export async function readAnchoredSet(main: LightClient, id: Id<"chan">): Promise<Checkpoint | undefined> {
  const { value: anchor } = await main.read(channelAnchors, id);
  if (anchor === undefined) return undefined;
  return {
    epoch: anchor.epoch,
    validators: anchor.validators.filter(isValidatorKey),
    confirmedAt: anchor.time,
  };
}
