/** Builds, starts and drives the application in `bench/cometbft`, which defines the formats and the ports. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { must, Prng, type Signer } from "@touchmark/core";
import { claimPorts } from "../../test/support/ports.ts";
import { atTurn } from "../figure.ts";
import { drawSigner } from "../micro/signed.ts";
import { bodyOf, HttpClient } from "../net/http-client.ts";
import { NODES, PAYEE_STRIDE } from "../net/load.ts";
import type { Driver, Send, Sizes } from "../net/method.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import type { System } from "./run.ts";

const SOURCES = join(import.meta.dirname, "../cometbft");
const PROGRAM = join(import.meta.dirname, "../../out/bench-builds/cometbft");
const PORTS_PER_NODE = 10;
const [P2P_PORT_OFFSET, RPC_PORT_OFFSET, WAIT_PORT_OFFSET] = [1, 2, 3];
const KEY_BYTES = 32;
const SIGNED_BYTES = 136;

interface RpcResponse {
  readonly result?: { readonly height?: string; readonly tx_result?: { readonly code: number } };
}

function encodeCalls(rpc: HttpClient, method: string, transfers: readonly string[]): Uint8Array {
  const calls = transfers.map((tx, id) => ({ jsonrpc: "2.0", id, method, params: { tx } }));
  return rpc.encodePost("/", "application/json", Buffer.from(JSON.stringify(calls)));
}

class CometDriver implements Driver {
  private readonly clients: readonly { readonly rpc: HttpClient; readonly waits: HttpClient }[];
  private readonly signers: readonly Signer[];
  private batches = 0;

  constructor(ports: readonly number[], senders: number) {
    const prng = new Prng(senders);
    this.signers = Array.from({ length: senders }, () => drawSigner(prng, "ed25519"));
    this.clients = ports.map((it) => ({
      rpc: new HttpClient(it + RPC_PORT_OFFSET),
      waits: new HttpClient(it + WAIT_PORT_OFFSET),
    }));
  }

  async ready(): Promise<void> {
    for (const { waits } of this.clients) bodyOf(await waits.send(waits.encodeGet("/ready")));
  }

  prepareBatch(numbers: readonly number[], turn: number): Send {
    const { rpc, waits } = atTurn(this.clients, turn);
    const batch = ++this.batches;
    const transfers = numbers.map((it) => this.sign(it, batch));
    const submission = encodeCalls(rpc, "broadcast_tx_async", transfers);
    const completion = waits.encodeGet(`/committed?batch=${batch}&count=${numbers.length}`);
    return async () => {
      const body = bodyOf(await rpc.send(submission));
      if (body.includes('"error"')) throw new Error(`CometBFT rejected a transfer: ${body}`);
      bodyOf(await waits.send(completion));
    };
  }

  prepareOne(number: number, wait: "final" | "proof"): Send {
    const { rpc, waits } = atTurn(this.clients, number);
    const submission = encodeCalls(rpc, "broadcast_tx_commit", [this.sign(number, 0)]);
    return async () => {
      const body = bodyOf(await rpc.send(submission));
      const { result }: RpcResponse = JSON.parse(body);
      // The height is 0 if the mempool rejected the transfer.
      if (result?.tx_result?.code !== 0 || result.height === "0")
        throw new Error(`CometBFT rejected a transfer: ${body}`);
      if (wait === "proof") bodyOf(await waits.send(waits.encodeGet(`/proof?height=${result.height}`)));
    };
  }

  private sign(number: number, batch: number): string {
    const sender = atTurn(this.signers, number);
    const payee = atTurn(this.signers, PAYEE_STRIDE * number + 1);
    const message = randomBytes(SIGNED_BYTES);
    message.set(sender.publicKey);
    message.set(payee.publicKey, KEY_BYTES);
    message.writeUInt32BE(batch, 2 * KEY_BYTES);
    return Buffer.concat([message, sender.sign(message)]).toString("base64");
  }
}

interface Validator {
  readonly pid: number;
  stop(): Promise<unknown>;
}

/** Returns when the validator listens. */
async function startValidator(flags: readonly string[]): Promise<Validator> {
  const child = spawn(PROGRAM, ["node", ...flags], { stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  await Promise.race([once(child.stdout, "data"), closed]);
  if (child.exitCode !== null) throw new Error(`A CometBFT validator exited with code ${child.exitCode}.`);
  return {
    pid: must(child.pid, "a process"),
    stop() {
      child.kill("SIGKILL");
      return closed;
    },
  };
}

export function buildCometBft({ senders }: Sizes): System {
  if (spawnSync("go", ["version"]).status !== 0)
    throw new Error("Go is needed to build CometBFT. Install it from https://go.dev/dl and add it to PATH.");
  if (process.platform !== "linux") throw new Error("This benchmark reads /proc. Run it on Linux.");
  console.error("Building CometBFT. The first build downloads its modules, and takes several minutes.");
  execFileSync("go", ["build", "-buildvcs=false", "-o", PROGRAM, "."], { cwd: SOURCES });
  return {
    name: "CometBFT",
    async withNetwork(proxy, measure) {
      const [home, base] = [makeDirectory(), await claimPorts()];
      const portOf = (node: number) => base + PORTS_PER_NODE * node;
      const nodes = Array.from({ length: NODES }, (_, node) => node);
      const flags = [`-home=${home}`, `-port=${base}`, `-dial-offset=${proxy?.port ?? P2P_PORT_OFFSET}`];
      const validators: Validator[] = [];
      try {
        execFileSync(PROGRAM, ["init", ...flags]);
        await proxy?.open({ portOf }, NODES);
        for (const node of nodes) validators.push(await startValidator([...flags, `-index=${node}`]));
        const driver = new CometDriver(nodes.map(portOf), senders);
        await driver.ready();
        return await measure({ driver, pids: validators.map((it) => it.pid) });
      } finally {
        await Promise.all(validators.map((it) => it.stop()));
        removeDirectory(home);
      }
    },
  };
}
