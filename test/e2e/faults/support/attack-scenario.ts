import { listPeers } from "@touchmark/api";
import { sendAdminRequest } from "@touchmark/client/native";
import { Committee } from "@touchmark/consensus";
import { bytesToHex, compareBytes, Epoch, must } from "@touchmark/core";
import { expect } from "vitest";
import { PARTIES, type TestNetwork } from "../../../support/network.ts";
import { Attacker } from "./attacker.ts";

/** The validator whose key the attacker holds. Its own node is stopped. */
const COMPROMISED = 3;
const VICTIM = 0;
const HONEST = 3;

/**
 * A compromised fourth validator attacks the first. The three honest validators are all needed for a quorum.
 */
export class AttackScenario {
  private readonly network: TestNetwork;
  readonly attacker: Attacker;
  readonly key: string;

  private constructor(network: TestNetwork, attacker: Attacker, key: string) {
    this.network = network;
    this.attacker = attacker;
    this.key = key;
  }

  /** Stops the fourth validator of a running network, and takes over its key. */
  static async start(network: TestNetwork): Promise<AttackScenario> {
    await network.kill(COMPROMISED, "SIGTERM");
    const signer = network.signerOf(COMPROMISED);
    // The keys of followers come after those of the validators.
    const keys = network.validatorKeys.slice(0, network.validators.length).toSorted(compareBytes);
    const attacker = await Attacker.open({
      chainId: network.genesis.chainId,
      port: network.portOf(VICTIM) + 1,
      signer,
      validators: new Committee(Epoch.of(0), keys),
    });
    return new AttackScenario(network, attacker, bytesToHex(signer.publicKey));
  }

  async stop(): Promise<void> {
    await this.attacker.close();
  }

  /** Makes payments one at a time through the honest nodes. */
  async pay(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const payment = this.network.payment(i % PARTIES, (i + 1) % PARTIES, 1);
      expect(await this.network.submit(payment, i % HONEST)).toBe("ok");
    }
  }

  /** Payments whose last byte was changed after signing. */
  forgedPayments(count: number): readonly Uint8Array[] {
    return Array.from({ length: count }, (_, i) => {
      const bytes = this.network.payment(0, 1, 1 + i).bytes.slice();
      bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
      return bytes;
    });
  }

  /** The peers that the victim has banned. */
  async bans(): Promise<readonly string[]> {
    const { bans } = await must(this.network.apis[VICTIM], "the victim").call(listPeers);
    return bans.map(({ target }) => target);
  }

  /** Lifts the ban through the victim's admin socket. */
  async unban(): Promise<void> {
    await sendAdminRequest(this.network.homeOf(VICTIM), { kind: "unban", target: this.key });
  }

  async memoryOfVictim(): Promise<number> {
    const text = await this.network.metricsOf(VICTIM);
    return Number(must(/^touchmark_resident_memory_bytes (\d+)/m.exec(text)?.[1], "the memory metric"));
  }
}
