/** The proof files that clients save during a run. They must still verify after every fault. */
import { ClientError } from "@touchmark/client";
import { fetchProof, openProofFile, verifyProofFile } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { assert, fromJson, isRejection, type Json, type Prng } from "@touchmark/core";
import { balances, storeKey } from "@touchmark/state";
import { CURRENCY } from "./genesis.ts";
import type { SavedProof } from "./history.ts";
import type { Network } from "./network.ts";

/** How the error names a witness that was too slow. */
const TIMED_OUT = /ABORTED|NODE_TIMEOUT/;

export class SavedProofs {
  private readonly network: Network;
  private readonly random: Prng;
  private readonly files: (Omit<SavedProof, "result"> & { readonly json: Json })[] = [];

  constructor(network: Network, random: Prng) {
    this.network = network;
    this.random = random;
  }

  /** Saves the proof of a random balance from a random node. Throws if the node does not prove it. */
  async save(): Promise<true> {
    const { network, random } = this;
    const { trusted, accounts, idOf } = network.genesis.main;
    const account = random.pick(accounts);
    const api = network.api(random.pick(network.nodes("main")));

    const key = storeKey(balances, { account: idOf(account), currency: CURRENCY });
    const json = await fetchProof(api, trusted.chainId, key);
    const { height } = verifyProofFile(trusted, json, NATIVE_CRYPTO);
    this.files.push({ account, height, json });
    return true;
  }

  /** Verifies every file again, and records the results for the checker. */
  async verifyAll(): Promise<void> {
    const { network, files } = this;
    for (const { account, height, json } of files) {
      const result = await network.until("the witnesses to answer", () => this.verify(json));
      network.history.proofs.push({ account, height, result });
    }

    const retired = files.filter((it) => this.needsWitnesses(it.json));
    network.log(`${files.length} proof files were checked, of which ${retired.length} needed witnesses`);
  }

  /** Returns false if the attempt must be repeated, because the speed of the host must not decide the result. */
  private async verify(json: Json): Promise<SavedProof["result"] | false> {
    const { network } = this;
    const urls = network.nodes("main").map((it) => it.url);
    const witnesses = { urls, quorum: Math.floor(urls.length / 2) + 1 };

    try {
      const { record } = await openProofFile(
        { ...network.genesis.main.trusted, witnesses },
        json,
        NATIVE_CRYPTO,
      );
      if (record === undefined) return { free: 0, held: 0 };

      const balance = fromJson(balances.value, record);
      assert(!isRejection(balance), "the proven record is not a balance");
      return { free: balance.free, held: balance.held };
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return TIMED_OUT.test(error.message) ? false : `${error.code}: ${error.message}`;
    }
  }

  private needsWitnesses(json: Json): boolean {
    try {
      verifyProofFile(this.network.genesis.main.trusted, json, NATIVE_CRYPTO);
      return false;
    } catch (error) {
      return error instanceof ClientError && error.code === "SIGNERS_RETIRED";
    }
  }
}
