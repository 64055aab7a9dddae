/** What operators do on the main chain, following the guides. */
import { listValidators } from "@touchmark/api";
import { createdId, op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { bytesToHex, HOUR, hexToBytes, must, SECOND, toDigest } from "@touchmark/core";
import type { Action } from "@touchmark/state";
import {
  buildArchive,
  NEXT_VERSION,
  NODE_SOURCE,
  rulesDigestOf,
} from "../e2e/faults/support/next-release.ts";
import { signerNamed } from "../support/memory-chain.ts";
import { backUp, restore } from "./backup.ts";
import { type Clients, fromNow } from "./clients.ts";
import { collectBlocks } from "./collect.ts";
import { operatorOf } from "./genesis.ts";
import type { Host } from "./host.ts";
import { hexKeyOf, type Network } from "./network.ts";
import { type PowerCut, quorumSize, specialNodeOf, toleratedFaults } from "./plan.ts";

const UPGRADE_NOTICE = 5n * SECOND;

export class Procedures {
  private readonly network: Network;
  private readonly clients: Clients;

  constructor(network: Network, clients: Clients) {
    this.network = network;
    this.clients = clients;
  }

  async loseDisk(host: Host, newKey: string): Promise<void> {
    const oldKey = host.keyName;
    await this.erase(host, "SIGKILL");
    host.keyName = newKey;
    await this.join(host);
    await this.replaceKey(oldKey, host);
  }

  async restoreFromBackup(host: Host, newKey: string): Promise<void> {
    const { network, clients } = this;
    const oldKey = host.keyName;
    const backup = await backUp(host);

    // The validator signs further blocks, which its backup lacks.
    await clients.probe("main");
    await network.untilReady([host], clients.heights.main);
    await this.erase(host, "SIGKILL");

    host.keyName = newKey;
    await restore(host, backup);
    host.isInService = true;
    host.start();
    await this.replaceKey(oldKey, host);
  }

  async rotateKey(host: Host, successor: Host): Promise<void> {
    await this.join(successor);
    [successor.operator, host.operator] = [host.operator, undefined];
    await this.replaceKey(host.keyName, successor);
    await this.erase(host, "SIGTERM");
  }

  async addValidator(host: Host): Promise<void> {
    const operator = operatorOf(host.name);
    await this.join(host);
    const participant = this.network.genesis.main.idOf(operator);
    await this.enact({ kind: "validator.add", participant, ...this.possession(host, operator) });
    host.operator = operator;
    await this.untilSetIsCurrent();
  }

  async removeValidator(host: Host): Promise<void> {
    const participant = this.network.genesis.main.idOf(must(host.operator, "an operator"));
    await this.enact({ kind: "validator.remove", participant });
    host.operator = undefined;
    await this.untilSetIsCurrent();
    await this.erase(host, "SIGTERM");
  }

  async upgrade(cutHost: Host, cut: PowerCut): Promise<void> {
    const { network, clients } = this;
    const validators = network.validators("main");
    const followers = network.nodes("main").filter((it) => !validators.includes(it));
    const { main } = await buildArchive("next", [specialNodeOf(network.plan) ?? NODE_SOURCE], "/run");
    for (const host of network.hosts.filter((it) => it.chain === "main")) host.program = main;
    const restart = async (host: Host) => {
      await host.stop("SIGTERM");
      host.start();
      if (host !== cutHost) return;
      await network.cutPower([host], cut);
      host.start();
    };
    const step = toleratedFaults(validators.length);
    for (let i = 0; i < validators.length; i += step) {
      const batch = [...validators.slice(i, i + step), ...(i === 0 ? followers : [])];
      await Promise.all(batch.map(restart));
      await network.untilReady(batch, clients.heights.main);
    }
    const digest = toDigest(must(hexToBytes(rulesDigestOf("next")), "a digest"));
    const time = fromNow(UPGRADE_NOTICE);
    await this.enact(
      { kind: "version.activate", version: NEXT_VERSION, time, waivesDelay: true, digest },
      validators.length,
    );
    await network.until("the consensus rules of the next version", async () => {
      await clients.probe("main");
      return (await this.anyValidator().status()).consensus?.version === NEXT_VERSION;
    });
  }

  private anyValidator() {
    return this.network.api(this.clients.random.pick(this.network.validators("main")));
  }

  /** Starts a node with an empty disk, and lets it catch up as a follower. */
  private async join(host: Host): Promise<void> {
    await this.network.install(host);
    await this.network.untilReady([host], this.clients.heights.main);
  }

  private async erase(host: Host, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    await collectBlocks(this.network, host);
    host.isInService = false;
    await host.stop(signal);
    this.network.history.erasures.push({ node: host.name, at: Date.now() });
  }

  private possession({ keyName }: Host, operator: string) {
    const [{ trusted, idOf }, signer] = [this.network.genesis.main, signerNamed(keyName)];
    return {
      key: signer.publicKey,
      proof: new ProofBuilder(trusted.chainId).validatorKey(signer, idOf(operator)),
    };
  }

  private async replaceKey(oldKey: string, host: Host): Promise<void> {
    const signer = must(host.operator, "an operator");
    const { key: newKey, proof } = this.possession(host, signer);
    const ops = [op("validator.rotate", { key: signerNamed(oldKey).publicKey, newKey, proof })];
    await this.clients.run({ chain: "main", signer, ops, isUrgent: true });
    await this.untilSetIsCurrent();
  }

  /** Opens a proposal, and passes it with this many votes. The default is a quorum. */
  private async enact(action: Action, votes?: number): Promise<void> {
    const operators = this.network.validators("main").flatMap((it) => it.operator ?? []);
    const [proposer = "", ...voters] = operators.slice(0, votes ?? quorumSize(operators.length));
    const request = { chain: "main", isUrgent: true } as const;
    const opening = [op("proposal.open", { action, closesAt: fromNow(HOUR) })];
    const opened = await this.clients.run({ ...request, signer: proposer, ops: opening });
    const ops = [op("proposal.vote", { proposal: createdId("prop", opened), approves: true })];
    await Promise.all(voters.map((signer) => this.clients.run({ ...request, signer, ops })));
  }

  private async untilSetIsCurrent(): Promise<void> {
    const validators = this.network.validators("main");
    const expected = validators.map((it) => hexKeyOf(it.keyName)).toSorted();
    await this.network.until(`the validator set ${validators.map((it) => it.name).join(", ")}`, async () => {
      // A change takes several blocks, and the clients of a slow host make few.
      await this.clients.probe("main");
      const { items } = await this.anyValidator().call(listValidators);
      const actual = items.filter((it) => it.isInSet).map((it) => bytesToHex(it.key));
      return actual.toSorted().join() === expected.join();
    });
  }
}
