/** A devnet in the test's process, with the devnet's participants and setup, and a clock that the test controls. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import {
  buildGenesis,
  genesisParameter,
  newEncryptionKeyPair,
  newKey,
  newLedgerSecret,
  signerOf,
  systemTimer,
} from "@touchmark/client";
import {
  addEncryptionKey,
  createDirectory,
  encryptionKeyPathOf,
  writeKeyFile,
} from "@touchmark/client/native";
import { bytesToHex, idToText, MILLISECOND, must, Nanos } from "@touchmark/core";
import { onTestFinished, vi } from "vitest";
import { Actors } from "../../../packages/cli/src/devnet/actors.ts";
import {
  apiUrl,
  CURRENCY,
  CURRENCY_DECIMALS,
  type Devnet,
  devnetParameters,
} from "../../../packages/cli/src/devnet/devnet-home.ts";
import { PARTICIPANTS } from "../../../packages/cli/src/devnet/participants.ts";
import { setUp } from "../../../packages/cli/src/devnet/setup.ts";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import { claimPorts } from "../../support/ports.ts";
import { type ChainPlan, InProcessChain } from "../../../packages/node/test/in-process-chain.ts";

/** L-54: a story skips days with one block. With this parameter, the gap is not an outage that extends deadlines. */
const NO_OUTAGES = genesisParameter("outageGap", "36500d");

/** The stories of a worker run one after another, so they can use the same ports. */
let claimedPorts: Promise<number> | undefined;

/** Writes the keys and the genesis, as `touchmark devnet` does. */
async function createHome(directory: string, count: number): Promise<{ devnet: Devnet; plan: ChainPlan }> {
  claimedPorts ??= claimPorts();
  const portBase = await claimedPorts;
  const keyIn = async (subdirectory: string, name: string) => {
    const secret = newKey();
    createDirectory(join(directory, subdirectory));
    await writeKeyFile(join(directory, subdirectory, `${name}.json`), secret, undefined);
    return signerOf(secret);
  };
  const operators = Array.from({ length: count }, (_, at) => [`operator-${at}`, { roles: [] }] as const);
  const participants = await Promise.all(
    [...Object.entries(PARTICIPANTS), ...operators].map(async ([name, { roles }]) => ({
      name,
      roles,
      signer: await keyIn("keys", name),
    })),
  );
  const named = (name: string) =>
    must(
      participants.find((it) => it.name === name),
      name,
    ).signer;
  const validators = await Promise.all(
    operators.map(async ([name], at) => {
      const [signer, pair] = [await keyIn("validators", `${at}`), newEncryptionKeyPair()];
      await addEncryptionKey(encryptionKeyPathOf(join(directory, "validators", `${at}.json`)), pair);
      const port = Number(new URL(apiUrl({ portBase }, at)).port);
      return {
        signer,
        participant: named(name),
        encryptionKey: pair.publicKey,
        encryptionKeys: [pair],
        port,
      };
    }),
  );
  const secret = newLedgerSecret();
  const genesis = buildGenesis({
    name: "devnet",
    secret,
    time: Nanos.of(BigInt(Date.now()) * MILLISECOND),
    participants,
    validators,
    currencies: [
      { code: CURRENCY, decimals: CURRENCY_DECIMALS, issuer: named("bank"), attestor: named("attestor") },
    ],
    arbiters: [named("arbiter"), named("backup")],
    fund: named("fund"),
    parameters: [...devnetParameters(), NO_OUTAGES],
  });
  const devnet = {
    directory,
    chainId: genesis.chainId,
    portBase,
    validators: count,
    access: "members",
    keys: validators.map((it) => bytesToHex(it.signer.publicKey)),
    followerKey: bytesToHex((await keyIn("validators", "follower")).publicKey),
    accounts: Object.fromEntries(
      participants.map((it) => [it.name, idToText("acct", genesis.idOf(it.signer))]),
    ),
  } as const;
  const genesisFile = join(directory, "genesis.json");
  writeFileSync(genesisFile, JSON.stringify(genesis.json));
  writeFileSync(join(directory, "devnet.json"), JSON.stringify(devnet));
  return { devnet, plan: { directory, genesisFile, secret, validators } };
}

export class InProcessNetwork {
  readonly chain: InProcessChain;
  readonly actors: Actors;

  private constructor(chain: InProcessChain, actors: Actors) {
    this.chain = chain;
    this.actors = actors;
  }

  /** Runs until the test ends. Until then, `Date.now()` is the chain's time, and it does not pass by itself. */
  static async start(validators: number): Promise<InProcessNetwork> {
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    const { devnet, plan } = await createHome(temporaryDirectory(), validators);
    const chain = await InProcessChain.start(plan, onTestFinished);
    const stopped = new AbortController();
    onTestFinished(() => stopped.abort());
    const network = new InProcessNetwork(chain, new Actors(devnet, stopped.signal));
    network.skipSleeps();
    await setUp(network.actors);
    return network;
  }

  advance(ms: number): void {
    vi.setSystemTime(Date.now() + ms);
    this.chain.runTimers();
  }

  /** A client that waits for a delay of the ledger, such as a proposal's, moves the clock instead. */
  private skipSleeps(): void {
    const spy = vi.spyOn(systemTimer, "sleep").mockImplementation(async (ms, signal) => {
      // A client may have subtracted the real time that has passed since the last block.
      if (!signal.aborted) this.advance(Math.ceil(ms + this.chain.idleMs));
      await setImmediate();
    });
    onTestFinished(() => spy.mockRestore());
  }
}
