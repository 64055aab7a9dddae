import { setTimeout } from "node:timers/promises";
import { bytesToHex, type Height } from "@touchmark/core";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import type { Admission } from "../p2p/admission.ts";
import type { Transport } from "../p2p/transport.ts";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";
import { StateFetch } from "./state-fetch.ts";
import { STATE_REQUEST } from "./state-wire.ts";

/** For an archive, which takes no state for its blocks. */
export const UNSERVED =
  "no member gives the next block; with storage.archive = false this node would go on from the newest state";

/** How long a peer may take for a piece of a state. */
const WITHIN_MS = 10_000;

export interface PeersStateParts {
  readonly transport: Pick<Transport, "peers" | "request">;
  readonly executor: Pick<ExecutorThread, "give">;
  readonly metrics: Pick<NodeMetrics, "stateFetched">;
  readonly log: Pick<Log, "warn">;
  readonly admission: Pick<Admission, "fault">;
}

/** N-47: the state of this height, from whoever is connected into the executor. */
export function fetchFromPeers(height: Height, parts: PeersStateParts): StateFetch {
  const { transport, executor, metrics, log, admission } = parts;
  return new StateFetch(height, {
    peers: () => transport.peers.map((it) => it.key),
    ask: (peer, body) => transport.request(peer, STATE_REQUEST, body, WITHIN_MS),
    give: (chunk) => executor.give(chunk),
    pause: (ms) => setTimeout(ms),
    listener: {
      progress: (share) => metrics.stateFetched(share),
      refused: (from, code) => {
        log.warn("a peer gave a wrong piece of the state", { from: bytesToHex(from), code });
        admission.fault(from, "CHUNK");
      },
    },
  });
}
