/** The steps of docs/guide/split-recovery.md, as the operators of four validators follow them. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { listValidators } from "@touchmark/api";
import { op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { bytesToHex, Height, must } from "@touchmark/core";
import { expect } from "vitest";
import type { TestNetwork } from "../../../support/network.ts";

/** These validators run the program that the operators abandon. */
export const FAULTY: readonly number[] = [2, 3];
const ROTATED = 3;
const PLAIN_KEYS = "--insecure-plain-keys";
const RECOVERY_PAUSE_MS = 20_000;
/** The pauses between these rounds outlast the five minutes for which a recovery waits. */
const RECOVERY_ROUNDS_MAX = 30;

interface Finding {
  readonly check: string;
  readonly code?: string;
  readonly message: string;
  readonly fix?: { readonly advice: string; readonly commands: readonly string[] };
}

export class SplitRunbook {
  private readonly network: TestNetwork;
  /** The script of the program that the operators choose. */
  private readonly main: string;
  private finalBlocks: readonly string[] = [];

  constructor(network: TestNetwork, main: string) {
    this.network = network;
    this.main = main;
  }

  /** Returns the flags with which the node registers its new recovery key. */
  async createRecoveryKey(node: number): Promise<readonly string[]> {
    const { key } = await this.run(node, "recover", "new-key", "--to", this.recoveryKeyOf(node), PLAIN_KEYS);
    return ["--recovery-key", key];
  }

  async splitFindings(node: number): Promise<readonly Finding[]> {
    const { results } = await this.run(node, "doctor");
    return results.filter((it: Finding) => it.check === "split" && it.code !== undefined);
  }

  /** Step 1. Waits until the doctor shows every validator's root and program, and returns the last final height. */
  async diagnose(): Promise<number> {
    const { network } = this;
    const hasHalted = (node: number) => network.outputOf(node).includes("State divergence");
    await network.until("a halt", () => network.validators.some(hasHalted));

    const groups = async () => {
      const [, ...roots] = await this.splitFindings(0);
      const runs = (node: number) => new RegExp(`${network.keyOf(node).slice(0, 8)}\\)? runs `);
      return roots.map(({ message }) => network.validators.filter((it) => runs(it).test(message)).join());
    };
    await expect.poll(groups, { timeout: 120_000 }).toEqual(["0,1", FAULTY.join()]);

    const height = await network.heightOf(0);
    this.finalBlocks = await this.blocksUpTo(height);
    return height;
  }

  /** Steps 3 and 4. */
  async rollBackAndStart(finalHeight: number): Promise<void> {
    const { network, main } = this;
    await this.stopAll();

    for (const node of network.validators) {
      const { from, to, executed } = await this.run(node, "rollback");
      expect({ to, executed }).toEqual({ to: finalHeight, executed: undefined });
      expect(from).toBeGreaterThan(finalHeight);
    }

    for (const node of network.validators) network.startWith(node, { main });
    for (const node of network.validators) await network.healthy(node);
  }

  /** Step 5. */
  async recoverQuorum(): Promise<void> {
    const { network, main } = this;
    const shared = join(network.directory, "shared");
    const vote = (node: number, ...flags: readonly string[]) =>
      this.run(node, "recover", "quorum", "--dir", shared, "--key", this.recoveryKeyOf(node), ...flags);

    await this.stopAll();
    for (const node of network.validators) await vote(node);
    for (const node of network.validators) await vote(node, "--retire-key", PLAIN_KEYS);

    let statuses: string[] = [];
    for (let round = 0; round < RECOVERY_ROUNDS_MAX; round++) {
      statuses = [];
      for (const node of network.validators) statuses.push((await vote(node)).status);

      if (statuses.every((it) => it === "complete")) break;
      if (statuses.includes("expiry")) await sleep(RECOVERY_PAUSE_MS);
    }
    expect(statuses).toEqual(network.validators.map(() => "complete"));

    for (const node of network.validators) network.startWith(node, { main });
    for (const node of network.validators) await network.healthy(node);
  }

  /** Step 6. */
  async rotateKey(): Promise<void> {
    const { network, main } = this;
    const successor = await network.addNode(network.validators);
    network.startWith(successor, { main });

    const signer = network.signerOf(successor);
    const keys = { key: network.signerOf(ROTATED).publicKey, newKey: signer.publicKey };
    const proof = new ProofBuilder(network.genesis.chainId).validatorKey(signer, network.operatorOf(ROTATED));
    const operator = must(network.registrars[ROTATED], "an operator");
    expect(await network.send(operator, op("validator.rotate", { ...keys, proof }), 0)).toBe("ok");

    await network.until("the new key", async () => {
      await network.pay(0);
      const { items } = await network.api(0).call(listValidators);
      return items.some((it) => it.isInSet && bytesToHex(it.key) === network.keyOf(successor));
    });
  }

  /** The chain takes a payment, every block that was final is unchanged, and the doctor reports no split. */
  async expectResumed(): Promise<void> {
    const { network, finalBlocks } = this;
    await network.pay(0);
    await network.expectOneChain();

    expect(await this.blocksUpTo(finalBlocks.length)).toEqual(finalBlocks);
    expect(await this.splitFindings(0)).toEqual([]);
    for (const node of network.validators) expect(network.outputOf(node)).not.toContain("halted");
  }

  private async blocksUpTo(last: number): Promise<readonly string[]> {
    const blocks: string[] = [];
    for (let height = 1; height <= last; height++) {
      const { blockHash, stateRoot } = await this.network.api(0).block(Height.of(height));
      blocks.push(`${bytesToHex(blockHash)} ${bytesToHex(stateRoot)}`);
    }
    return blocks;
  }

  private async stopAll(): Promise<void> {
    await Promise.all(this.network.validators.map((it) => this.network.kill(it, "SIGTERM")));
  }

  private recoveryKeyOf(node: number): string {
    return join(this.network.directory, `recovery-${node}.json`);
  }

  /** Returns the JSON result. The doctor prints one with every exit code. */
  private async run(node: number, ...words: readonly string[]) {
    const args = [this.main, ...words, "--home", this.network.homeOf(node), "--json"];
    const output = await new Promise<string>((resolve, reject) => {
      execFile(process.execPath, args, (error, stdout) => {
        if (error === null || words[0] === "doctor") resolve(stdout);
        else reject(new Error(`${error.message}${stdout}`));
      });
    });
    return JSON.parse(output);
  }
}
