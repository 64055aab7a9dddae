/** Connects the custodian and the share relay to the API thread, so that their work never delays consensus. */
import { MILLISECOND, Nanos } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { Custodian, type CustodianOptions } from "../custody/custodian.ts";
import { ShareRelay } from "../custody/share-relay.ts";
import type { FinalityTracker } from "./finality-tracker.ts";
import type { NodeLink } from "./node-link.ts";

/** Below the time for which a relay waits. */
const FINALITY_WAIT_MS = 2_000;

export interface CustodyOptions extends Pick<CustodianOptions, "chainId" | "keys"> {
  readonly chain: Pick<ChainReader, "view" | "height">;
  readonly finality: Pick<FinalityTracker, "waitForHeight" | "horizon">;
  readonly link: Pick<NodeLink, "requestPeer">;
}

export function createShareRelay({ chain, finality, link, ...identity }: CustodyOptions): ShareRelay {
  const state = chain.view;
  const custodian = new Custodian({
    ...identity,
    state,
    whenFinal: () => finality.waitForHeight(chain.height, FINALITY_WAIT_MS),
    now() {
      const clock = Nanos.of(BigInt(Date.now()) * MILLISECOND);
      const { horizon = clock } = finality;
      return horizon > clock ? horizon : clock;
    },
  });
  return new ShareRelay({ state, custodian, request: (to, body) => link.requestPeer(to, "share", body) });
}
