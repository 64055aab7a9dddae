/** The GS1 EPCIS 2.0 repository: ledger events and captured events behind the REST interface. */
import type { ConfigSection } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import type { Integration } from "../server/integration.ts";
import { CaptureJobs } from "./capture-jobs.ts";
import { captureEndpoints } from "./capture-routes.ts";
import { CaptureWorker } from "./capture-worker.ts";
import { CorrectableEvents } from "./correctable-events.ts";
import { EventStore } from "./event-store.ts";
import { addEndpoints, CAPTURE_SCOPE, READ_SCOPE } from "./http.ts";
import { addMappedEvent, indexLedger, retainUnindexedEvents } from "./indexer.ts";
import { StoredFacts } from "./ledger-facts.ts";
import { namedQueryEndpoints } from "./named-queries.ts";
import { PackingQueue } from "./packing-queue.ts";
import { withPool } from "./pool.ts";
import { queryEndpoints } from "./query-routes.ts";

function readTrustedKeys(config: ConfigSection): readonly Uint8Array[] {
  return (config.texts("trusted-keys") ?? []).map((it) =>
    /^[\da-f]{64}$/.test(it)
      ? Buffer.from(it, "hex")
      : config.fail("trusted-keys", "expected public keys of 64 hexadecimal digits"),
  );
}

export const epcis: Integration = {
  name: "epcis",
  scopes: {
    [READ_SCOPE]: "Query all EPCIS events that the organisation may read, including captured ones",
    [CAPTURE_SCOPE]: "Capture EPCIS documents, and see the key's own capture jobs",
  },
  configure(config, settings) {
    // Without the earlier GTIN assignments, events would get other ids than on other servers.
    const hasHistory = settings.history === "all";
    const isEnabled = config.boolean("enabled") ?? hasHistory;
    const isEncrypted = config.boolean("encrypt-captures") ?? true;
    const otherKeys = readTrustedKeys(config);
    if (isEnabled && !hasHistory) {
      config.fail(
        "enabled",
        "EPCIS needs the whole history of the ledger",
        "Remove `history: none`, and use a new data directory.",
      );
    }
    return async (server) => {
      if (!isEnabled) return;
      retainUnindexedEvents(server);
      const { db } = server;
      const repository = {
        store: new EventStore(db),
        facts: new StoredFacts(db),
        correctable: new CorrectableEvents(db),
        jobs: new CaptureJobs(db),
        packing: new PackingQueue(db),
      };
      const context = withPool(server);
      const ownKey = await server.client.publicKey();
      server.log.info(`The server signs EPCIS captures with the key ${bytesToHex(ownKey)}.`);
      const worker = new CaptureWorker(context, repository, {
        isEncrypted,
        trustedKeys: [ownKey, ...otherKeys],
      });
      // The operator may have added the key that a postponed capture needs.
      repository.jobs.retryAllAnchors();
      addEndpoints(server, [
        ...queryEndpoints(context),
        ...namedQueryEndpoints(context),
        ...captureEndpoints(context, repository),
      ]);
      server.background("EPCIS index", (signal) => indexLedger(server, repository, signal));
      server.background("EPCIS packing", (signal) =>
        repository.packing.run(server, (event) => addMappedEvent(repository, event), signal),
      );
      server.background("EPCIS capture", (signal) => worker.run(signal));
    };
  },
};
