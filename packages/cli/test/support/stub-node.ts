import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";

/** A fake node binary for command tests. It has the real command line and serves the stub API. */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    home: { type: "string" },
    "unsafe-storage": { type: "boolean" },
    "web-devnet-service": { type: "string" },
    genesis: { type: "string" },
    "ledger-secret": { type: "string" },
    "validator-key": { type: "string" },
    peer: { type: "string", multiple: true },
    "port-base": { type: "string" },
    "api-access": { type: "string" },
    "p2p-max-followers": { type: "string" },
    "log-level": { type: "string" },
    from: { type: "string" },
    to: { type: "string" },
    json: { type: "boolean" },
  },
});
const {
  home = "",
  genesis = "",
  "validator-key": key = "",
  "port-base": portBase = "7700",
  peer = [],
} = values;
const verb = positionals.join(" ");

if (verb === "init") {
  if (existsSync(home)) {
    process.stderr.write(`HOME_EXISTS: ${home}\n`);
    process.exit(3);
  }
  mkdirSync(join(home, "config"), { recursive: true });
  copyFileSync(genesis, join(home, "config/genesis.json"));
  copyFileSync(key, join(home, "config/validator_key.json"));
  writeFileSync(join(home, "config/stub.json"), JSON.stringify({ portBase, peers: peer.length }));
  process.stdout.write(`${JSON.stringify({ home, chainId: "stub", key: "" })}\n`);
} else if (verb === "audit order") {
  const { from, to, json } = values;
  process.stdout.write(`${JSON.stringify({ home, from, to, json })}\n`);
  process.exitCode = from === undefined ? 0 : 1;
} else if (process.env["STUB_FAILS"] !== undefined) {
  process.stderr.write("STORE_IO: the disk is full\n");
  process.exit(4);
} else {
  // This loads the ledger from source, which takes seconds. The other verbs do not need it.
  const { stubApi } = await import("./stub-api.ts");
  const config = JSON.parse(readFileSync(join(home, "config/stub.json"), "utf8"));
  const directory = dirname(home);
  const { chainId } = JSON.parse(readFileSync(join(directory, "devnet.json"), "utf8"));
  const halted = process.env["STUB_HALTED"];
  const server = stubApi({ directory, chainId, peers: config.peers, halted }).listen(
    Number(config.portBase) + 2,
    "127.0.0.1",
  );
  const metrics = createServer((_, response) => {
    response.end(
      'touchmark_stage_seconds_sum{stage="cut"} 0.5\ntouchmark_stage_seconds_count{stage="cut"} 9\n',
    );
  }).listen(Number(config.portBase) + 3, "127.0.0.1");
  process.stdout.write("started\n");
  const stop = () => {
    server.closeAllConnections();
    server.close();
    metrics.closeAllConnections();
    metrics.close();
  };
  process.once("SIGTERM", stop);
  process.once("SIGINT", stop);
}
