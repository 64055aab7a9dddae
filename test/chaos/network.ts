/** The hosts of both chains, and the history that a run records about them. */

import { rmSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Api, ApiError, ClientError } from "@touchmark/client";
import { writeKeyFile } from "@touchmark/client/native";
import { bytesToHex, must, Prng } from "@touchmark/core";
import { createHome, parsePeerFlag } from "@touchmark/node";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { keyNamed, signerNamed } from "../support/memory-chain.ts";
import { type Genesis, operatorOf, TRADERS, writeGenesis } from "./genesis.ts";
import { type ChainName, emptyHistory, type Incident } from "./history.ts";
import { Host } from "./host.ts";
import { addressOf, createLinks } from "./links.ts";
import type { Plan, PowerCut } from "./plan.ts";

/** The only time limit that can fail a run. It is generous, so that the speed of the host decides nothing. */
const LIVENESS_LIMIT_MS = 240_000;
const POLL_INTERVAL_MS = 250;
/** On a quiet host with two cores, the nodes are running within this time. */
const QUIET_START_SECONDS = 20;
const SLOWDOWN_MAX = 10;
/** Shorter than the defaults, so that a client soon leaves a node that is paused or cut off. */
const REQUEST_TIMEOUTS = { timeoutMs: 8_000, waitTimeoutMs: 8_000 };

const SETTINGS = {
  "api.allow-insecure": "true",
  // All clients have one address.
  "api.client-time-percent": "100",
  "web.enabled": "false",
  // The default exceeds the size of the disk.
  "files.min-free-mib": "0",
  // Every block then reads its pages from disk, as in a large state.
  "storage.tree-cache-mib": "0",
};

class LivenessError extends Error {}

/** Turns the failure of a request into `undefined`. Faults make requests fail. */
export function ignoreRequestError(error: unknown): undefined {
  if (error instanceof ApiError || error instanceof ClientError) return undefined;
  throw error;
}

export function hexKeyOf(keyName: string): string {
  return bytesToHex(signerNamed(keyName).publicKey);
}

export class Network {
  readonly history = emptyHistory();
  readonly plan: Plan;
  readonly genesis: Genesis;
  readonly hosts: readonly Host[];
  /** The factor by which clients pause longer on a slow host. At full speed, they would leave it no time to recover. */
  slowdown = 1;
  private readonly failure = new AbortController();
  private readonly apis = new Map<string, Api>();

  constructor(plan: Plan, program: string, logDirectory: string) {
    const { validators, followers, spares, channelValidators } = plan;
    this.plan = plan;
    this.genesis = writeGenesis(plan);
    const onCrash = (message: string) => this.report({ kind: "crash", message });
    this.hosts = [...validators, ...followers, ...spares, ...channelValidators].map((name, i) => {
      const chain = channelValidators.includes(name) ? "channel" : "main";
      return new Host({ name, address: addressOf(i), chain, program, logDirectory, onCrash });
    });
    for (const name of validators) this.host(name).operator = operatorOf(name);
    for (const [i, name] of channelValidators.entries()) this.host(name).operator = TRADERS[i];
  }

  /** Aborted by the first incident, which ends the faults and the clients. */
  get failed(): AbortSignal {
    return this.failure.signal;
  }

  report(incident: Incident): void {
    this.history.incidents.push(incident);
    this.failure.abort();
  }

  /** Ignores the errors that follow from the first incident. */
  reportError(error: unknown): void {
    if (this.failed.aborted) return;
    if (error instanceof LivenessError) this.report({ kind: "liveness", message: error.message });
    else this.report({ kind: "error", message: error instanceof Error ? `${error.stack}` : `${error}` });
  }

  log(message: string): void {
    console.log(`${process.uptime().toFixed(1).padStart(6)} s  ${message}`);
  }

  host(name: string): Host {
    return must(
      this.hosts.find((it) => it.name === name),
      `the host ${name}`,
    );
  }

  nodes(chain?: ChainName): readonly Host[] {
    return this.hosts.filter((it) => it.isInService && (chain === undefined || it.chain === chain));
  }

  validators(chain: ChainName): readonly Host[] {
    return this.hosts.filter((it) => it.chain === chain && it.operator !== undefined);
  }

  /** A channel's node serves only members, so its client signs in as `member`. */
  api({ url, chain }: Host, member: string = TRADERS[0]): Api {
    const key = chain === "main" ? url : `${url} ${member}`;
    const credentials = chain === "main" ? undefined : { signer: signerNamed(member) };
    const api = this.apis.get(key) ?? new Api({ url, credentials, ...REQUEST_TIMEOUTS });
    this.apis.set(key, api);
    return api;
  }

  async start(): Promise<void> {
    await Promise.all([createLinks(this.hosts), ...this.hosts.map((it) => it.mountDisk())]);
    for (const host of this.hosts.filter((it) => !this.plan.spares.includes(it.name)))
      await this.install(host);
    await this.untilReady(this.nodes());
    this.slowdown = Math.min(SLOWDOWN_MAX, Math.max(1, process.uptime() / QUIET_START_SECONDS) ** 2);
  }

  /** Creates a new home with the host's current key, and starts its node. */
  async install(host: Host): Promise<void> {
    const { chain, home, address } = host;
    const { followers } = this.plan;
    const [bridge = ""] = followers;
    const usesGossip = followers.includes(host.name) && host.name !== bridge;
    const peers = usesGossip ? [this.host(bridge)] : this.validators(chain).filter((it) => it !== host);
    const validatorKeyFile = join("/run", `${host.keyName}.key.json`);
    await writeKeyFile(validatorKeyFile, keyNamed(host.keyName), undefined);
    rmSync(home, { recursive: true, force: true });
    await createHome(nodeLedger, {
      ...this.genesis[chain].files,
      ...{ home, validatorKeyFile, passphrase: undefined },
      peers: peers.map((it) => parsePeerFlag(`${hexKeyOf(it.keyName)}@${it.peerAddress}`)),
      settings: {
        ...SETTINGS,
        "p2p.host": address,
        "p2p.dial-validators": `${!usesGossip}`,
        "p2p.max-followers": `${chain === "main" ? this.hosts.length : 0}`,
        "api.host": address,
        "api.access": chain === "main" ? "public" : "members",
        // An index on every node would nearly double the load.
        "index.enabled": `${host.name === bridge || host.name === this.plan.validators[0]}`,
      },
    });
    host.isInService = true;
    host.start();
  }

  /** The hosts share a power supply, which fails when the first of them reaches the planned sync. */
  async cutPower(hosts: readonly Host[], cut: PowerCut): Promise<void> {
    let stopped: Promise<unknown> | undefined;
    for (const host of hosts)
      host.schedulePowerCut(cut, () => {
        stopped = Promise.all(hosts.map((it) => it.stop("SIGKILL")));
      });
    await this.until(
      `a ${cut.during} on ${hosts.map((it) => it.name).join(" or ")}`,
      () => stopped !== undefined,
    );
    await stopped;
    const random = new Prng(this.plan.seed + this.history.faults.length);
    for (const { name, disk, home } of hosts) {
      const files = disk.losePower(random, cut.survival).map((it) => relative(home, it));
      this.log(`${name} lost unsynced writes to: ${files.join(" ") || "no file"}`);
    }
  }

  /** Repeats `attempt` until it returns a value other than false. A failed request counts as false. */
  async until<T>(what: string, attempt: () => Promise<T | false> | T | false): Promise<T> {
    const deadline = performance.now() + LIVENESS_LIMIT_MS;
    for (;;) {
      let lastError = "";
      this.failed.throwIfAborted();
      const result = await Promise.resolve(attempt()).catch((error: unknown) => {
        lastError = ` The last error was: ${error}`;
        return ignoreRequestError(error);
      });
      if (result !== undefined && result !== false) return result;
      if (performance.now() > deadline)
        throw new LivenessError(`Waited ${LIVENESS_LIMIT_MS / 1_000} s for ${what}.${lastError}`);
      await sleep(POLL_INTERVAL_MS * this.slowdown);
    }
  }

  async heightOf(host: Host): Promise<number> {
    return (await this.api(host).status()).finalHeight;
  }

  /** Waits until the nodes respond and have at least this height. Each new height restarts the time limit. */
  async untilReady(hosts: readonly Host[], height = 0): Promise<void> {
    for (const host of hosts) {
      for (let reached = -1; reached < height;) {
        const what = reached < 0 ? "to respond" : `to get from height ${reached} to ${height}`;
        reached = await this.until(`${host.name} ${what}`, async () => {
          const current = await this.heightOf(host);
          return current > reached && current;
        });
      }
    }
  }
}
