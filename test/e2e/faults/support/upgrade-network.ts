/** The steps of an upgrade of a network to the releases of `next-release.ts`. */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { getLedgerVersions } from "@touchmark/api";
import { writeKeyFile } from "@touchmark/client/native";
import { Prng } from "@touchmark/core";
import { expect, inject } from "vitest";
import { TestUser } from "../../../../packages/cli/test/support/test-io.ts";
import { losePower } from "../../../../packages/node/test/storage/torn-leveldb.ts";
import { importBundle } from "../../../../scripts/bundle-cache.ts";
import { type NetworkOptions, RAISED_BUDGET, type TestNetwork } from "../../../support/network.ts";
import { prepareNetwork } from "./fault-network.ts";
import { expectNoLoss, type Scenario, WATCHED_DISK_ENV } from "./kills.ts";
import {
  type Archive,
  buildArchive,
  bundleOf,
  KILL_VARIABLE,
  type ReleaseName,
  type Step,
  SWITCH_STEPS,
} from "./next-release.ts";
import { type Business, PARTICIPANTS, prepareBusiness } from "./upgrade-business.ts";

/** A slow handshake counts as FLOOD, and depends only on the host's load. */
const PENALTIES = /^touchmark_(?:peer_faults|bans)_total\{(?!fault="FLOOD").*\} [1-9].*/gm;

export function buildTestArchive(release: ReleaseName, ...others: readonly string[]): Promise<Archive> {
  return buildArchive(release, ["test/e2e/faults/support/test-node.ts", ...others], inject("runDirectory"));
}

export class UpgradeNetwork {
  readonly network: TestNetwork;
  private readonly user: TestUser;

  private constructor(network: TestNetwork) {
    this.network = network;
    this.user = new TestUser(network.directory);
  }

  static async create(options: NetworkOptions = {}): Promise<UpgradeNetwork> {
    // The next version retires `lotWithdrawal`, and must still read this genesis.
    const parameters = { ...RAISED_BUDGET, versionDelay: "1s", lotWithdrawal: "2h" };
    const network = await prepareNetwork({ parameters, others: PARTICIPANTS, ...options });
    const upgrade = new UpgradeNetwork(network);
    const keys = join(upgrade.user.directory, "keys");
    mkdirSync(keys);
    for (const it of network.validators)
      await writeKeyFile(join(keys, `operator${it}.json`), network.operatorKeyOf(it), undefined);
    return upgrade;
  }

  /** Starts the current release, and runs the steps under load. Then checks every acknowledged payment. */
  async run(
    size: Omit<Scenario, "start" | "injectFaults">,
    steps: (business: Business) => Promise<void>,
  ): Promise<void> {
    const { network } = this;
    const sdk = await bundleOf("next", "packages/client/src/submission/transaction.ts", network.directory);
    const { TransactionBuilder: NextBuilder } = await importBundle(sdk);
    await expectNoLoss(network, {
      ...size,
      start: (node) => network.startNodes([node]),
      injectFaults: async () => steps({ network, NextBuilder, certificate: await prepareBusiness(network) }),
    });
    await Promise.all(network.validators.map((it) => this.expectNoPenalty(it)));
  }

  /** Runs a `touchmark-node` command of an archive. Rejects on a non-zero exit code. */
  async command({ directory }: Archive, node: number, ...args: readonly string[]): Promise<string> {
    const line = [...args, "--home", this.network.homeOf(node)];
    return (await promisify(execFile)(join(directory, "bin/touchmark-node"), line)).stdout;
  }

  /** Creates and admits a node, and does not start it. */
  async addFollower(voters: readonly number[]): Promise<number> {
    const { network } = this;
    const node = await network.addNode(network.validators);
    await network.admitFollower(network.signerOf(node).publicKey, voters);
    return node;
  }

  /** Starts an archive's node, and waits until it has finalized a payment. */
  async start(archive: Archive, node: number, ...flags: readonly string[]): Promise<void> {
    this.network.startWith(node, archive, ...flags);
    await this.expectCaughtUp(node);
  }

  async expectCaughtUp(node: number): Promise<void> {
    const { network } = this;
    await network.healthy(node);
    await network.healthy(0);
    // A new node may start from a snapshot above this height, so the roots are compared at a later one.
    const height = await network.heightOf(0);
    await network.until(`node ${node} to catch up`, async () => (await network.heightOf(node)) >= height);
    await network.pay(node);
    await network.expectAtHead([node]);
  }

  async stop(node: number): Promise<void> {
    await this.expectNoPenalty(node);
    expect(await this.network.kill(node, "SIGTERM")).toBe(0);
  }

  /** Installs an archive on one node at a time. */
  async install(archive: Archive, nodes: readonly number[]): Promise<void> {
    for (const node of nodes) {
      await this.stop(node);
      await this.start(archive, node);
    }
  }

  startUntilKilled({ main }: Archive, node: number, step: Step): void {
    // The watched disk does not support the writes of a migration.
    const env = { ...(step !== "migration" && WATCHED_DISK_ENV), [KILL_VARIABLE]: step };
    this.network.startWith(node, { main, env });
  }

  /** The node must be running with `startUntilKilled` for the first step. Returns once it has passed all steps. */
  async killAtEachStep(archive: Archive, node: number, losesPower: boolean): Promise<void> {
    const { network } = this;
    for (const [index, step] of SWITCH_STEPS.entries()) {
      if (index > 0) this.startUntilKilled(archive, node, step);
      expect(await network.exitCodeOf(node), `${step}: ${network.outputOf(node)}`).toBeNull();
      if (losesPower) losePower(join(network.homeOf(node), "data", "chain"), new Prng(index));
    }
    await this.start(archive, node);
  }

  /** The first operator proposes with the command line, and a quorum agrees. A waiver needs every vote. */
  async vote(proposal: string, program?: Archive): Promise<void> {
    const { network, user } = this;
    const env = { TOUCHMARK_HOME: user.directory, TOUCHMARK_NODE: network.urlOf(0) };
    const run = async (operator: number, line: string) => {
      const words = `governance proposal ${line} --as operator${operator} --yes --json`.split(" ");
      const args = [...words, "--trust", network.genesisFile];
      if (program !== undefined)
        return (await promisify(execFile)(join(program.directory, "bin/touchmark"), args, { env })).stdout;
      const { code, out, err } = await user.runIn({ env }, ...args);
      expect(code, err).toBe(0);
      return out;
    };
    const { proposal: id } = JSON.parse(await run(0, `create ${proposal}`));
    const quorum = Math.floor((2 * network.validators.length) / 3) + 1;
    const voters = network.validators.slice(1, proposal.includes("--waive-delay") ? undefined : quorum);
    for (const voter of voters) await run(voter, `vote ${id} yes`);
  }

  /** The output of `touchmark chain status`. */
  async status(): Promise<string> {
    const { network, user } = this;
    const env = { TOUCHMARK_HOME: user.directory, TOUCHMARK_NODE: network.urlOf(0) };
    return (await user.runIn({ env }, "chain", "status")).out;
  }

  /** Also waits for the version's rules of consensus. */
  untilActive(version: number): Promise<void> {
    const isActive = async () => (await this.network.api(0).status()).consensus?.version === version;
    return this.network.until(`ledger version ${version}`, isActive);
  }

  versions() {
    return this.network.api(0).call(getLedgerVersions);
  }

  private async expectNoPenalty(node: number): Promise<void> {
    expect((await this.network.metricsOf(node)).match(PENALTIES)).toBeNull();
  }
}
