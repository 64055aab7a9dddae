/** This code decodes a transaction, so it loads only for a tap. */
import { ApiError, ClientError, InputError, LightApi } from "@touchmark/client";
import { type ChipChallenge, LightClient, type TrustPoint } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { checkTap } from "@touchmark/tasks";
import { nodeUrl } from "../network/network.ts";

export async function challengeOfTap(
  trusted: TrustPoint,
  seal: Id<"seal">,
  url: string,
): Promise<ChipChallenge | undefined> {
  const api = new LightApi({ url: nodeUrl() });
  try {
    return await checkTap({ api, light: new LightClient(api, trusted) }, seal, url);
  } catch (error) {
    if (!(error instanceof InputError || error instanceof ClientError || error instanceof ApiError)) {
      throw error;
    }
    // A fake tag chooses the verifier, so the page shows none of its text.
    return { kind: "failed", detail: "the tap was not confirmed" };
  }
}
