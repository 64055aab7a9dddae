/** Builds and starts the applications in `bench/cometbft`. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { must, Prng } from "@touchmark/core";
import { claimPorts } from "../../test/support/ports.ts";
import { drawSigner } from "../micro/signed.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import type { Application } from "./applications.ts";
import { type Account, CometDriver } from "./comet-driver.ts";
import type { NetworkSize, System } from "./run.ts";

const SOURCES = join(import.meta.dirname, "../cometbft");
const PROGRAMS = join(import.meta.dirname, "../../out/bench-builds");
const PORTS_PER_NODE = 10;
const P2P_PORT_OFFSET = 1;

interface Validator {
  readonly pid: number;
  stop(): Promise<unknown>;
}

/** Returns when the validator listens. */
async function startValidator(program: string, flags: readonly string[]): Promise<Validator> {
  const child = spawn(program, ["node", ...flags]);
  // A library of the Cosmos SDK warns at each start, so the output is shown only after a failure.
  const errors = text(child.stderr);
  child.on("exit", async () => {
    if (!child.killed) console.error(await errors);
  });
  const closed = once(child, "close");
  await Promise.race([once(child.stdout, "data"), closed]);
  if (child.exitCode !== null)
    throw new Error(`The validator ${program} exited with code ${child.exitCode}.`);
  return {
    pid: must(child.pid, "a process"),
    stop() {
      child.kill("SIGKILL");
      return closed;
    },
  };
}

/** Writes the validators' keys and a genesis with the senders. */
function initNetwork(program: string, flags: readonly string[], senders: number): readonly Account[] {
  const prng = new Prng(senders);
  const signers = Array.from({ length: senders }, () => drawSigner(prng, "ed25519"));
  const input = JSON.stringify(signers.map((it) => it.publicKey.toBase64()));
  const addresses = execFileSync(program, ["init", ...flags], {
    input,
    stdio: "pipe",
    encoding: "utf8",
  }).split("\n");
  return signers.map((signer, at) => ({ signer, address: must(addresses[at], "an address") }));
}

export function buildPeer({ name, directory }: Application): void {
  if (spawnSync("go", ["version"]).status !== 0)
    throw new Error(`Go is needed to build ${name}. Install it from https://go.dev/dl and add it to PATH.`);
  if (process.platform !== "linux") throw new Error("This benchmark reads /proc. Run it on Linux.");
  console.error(`Building ${name}. The first build downloads Go modules, and takes several minutes.`);
  const program = join(PROGRAMS, directory);
  // CometBFT supports PebbleDB only with this tag.
  execFileSync("go", ["build", "-buildvcs=false", "-tags=pebbledb", "-o", program, `./${directory}`], {
    cwd: SOURCES,
  });
}

/** Call `buildPeer` first. */
export function peerOf(application: Application, { senders, nodes: length }: NetworkSize): System {
  const program = join(PROGRAMS, application.directory);
  return {
    name: application.name,
    async withNetwork(proxy, measure) {
      const [home, base] = [makeDirectory(), await claimPorts()];
      const portOf = (node: number) => base + PORTS_PER_NODE * node;
      const nodes = Array.from({ length }, (_, node) => node);
      const flags = [`-home=${home}`, `-port=${base}`, `-dial-offset=${proxy?.port ?? P2P_PORT_OFFSET}`];
      const validators: Validator[] = [];
      try {
        const driver = new CometDriver(
          application,
          nodes.map(portOf),
          initNetwork(program, [...flags, `-validators=${length}`], senders),
        );
        await proxy?.open({ portOf }, length);
        for (const node of nodes)
          validators.push(await startValidator(program, [...flags, `-index=${node}`]));
        await driver.ready();

        return await measure({
          driver,
          pids: validators.map((it) => it.pid),
          p2pPorts: nodes.map((it) => portOf(it) + P2P_PORT_OFFSET),
          readBalances: () => driver.readBalances(),
          readLeader: () => driver.readProposer(),
          readTimeouts: () => driver.readTimeouts(),
          viewChanges: () => driver.readFailedRounds(),
          async kill(node) {
            driver.noteKilled(node);
            await must(validators[node], "a validator").stop();
          },
        });
      } finally {
        await Promise.all(validators.map((it) => it.stop()));
        removeDirectory(home);
      }
    },
  };
}
