/** A devnet in the test's process, with the devnet's participants and setup, and a clock that the test controls. */
import { AsyncLocalStorage } from "node:async_hooks";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { genesisParameter, systemTimer } from "@touchmark/client";
import { signerOf } from "@touchmark/client/keys";
import { encryptionKeyPathOf, readEncryptionKeys, readKeyFile } from "@touchmark/client/native";
import { MILLISECOND } from "@touchmark/core";
import { Actors, apiUrl, createDevnet, type Devnet, setUp } from "@touchmark/devnet";
import { CLAIM_AGE_MIN } from "@touchmark/state";
import { onTestFinished, vi } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import { type ChainPlan, InProcessChain } from "../../../packages/node/test/in-process-chain.ts";
import { claimPorts } from "../../support/ports.ts";

/** L-54: a story skips days with one block. With this parameter, the gap is not an outage that extends deadlines. */
const NO_OUTAGES = genesisParameter("outageGap", "36500d");

/** A client subtracts real time from its wait for a design claim, but the chain's clock has not moved in that time. */
const SLEEP_MS_MIN = Number(CLAIM_AGE_MIN / MILLISECOND);

/** Set for the code that a story runs. */
export const storyScope = new AsyncLocalStorage<true>();

/** The stories of a worker run one after another, so they can use the same ports. */
let claimedPorts: Promise<number> | undefined;

async function chainPlanOf(devnet: Devnet): Promise<ChainPlan> {
  const { directory, keys } = devnet;
  const validators = keys.map(async (_, index) => {
    const keyFile = join(directory, "validators", `${index}.json`);
    return {
      signer: signerOf(await readKeyFile(keyFile, () => Promise.resolve(""))),
      encryptionKeys: await readEncryptionKeys(encryptionKeyPathOf(keyFile)),
      port: Number(new URL(apiUrl(devnet, index)).port),
    };
  });
  const [genesisFile, secretFile] = [join(directory, "genesis.json"), join(directory, "genesis.secret")];
  return { directory, genesisFile, secretFile, validators: await Promise.all(validators) };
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
    claimedPorts ??= claimPorts();
    const plan = {
      directory: temporaryDirectory(),
      validators,
      portBase: await claimedPorts,
      access: "members",
    } as const;
    // The in-process chain needs no home directories for its nodes.
    const devnet = await createDevnet(plan, () => undefined, [NO_OUTAGES]);
    const chain = await InProcessChain.start(await chainPlanOf(devnet), onTestFinished);
    const stopped = new AbortController();
    onTestFinished(() => stopped.abort());
    const network = new InProcessNetwork(chain, new Actors(devnet, stopped.signal));
    network.skipSleeps();
    await storyScope.run(true, () => setUp(network.actors));
    return network;
  }

  advance(ms: number): void {
    vi.setSystemTime(Date.now() + ms);
    this.chain.runTimers();
  }

  /** A client that waits for a delay of the ledger, such as a proposal's, moves the clock instead. */
  private skipSleeps(): void {
    const { sleep } = systemTimer;
    const spy = vi.spyOn(systemTimer, "sleep").mockImplementation(async (ms, signal) => {
      // The worker's shared devnet runs in this process too, and its waits must not move the story's clock.
      if (storyScope.getStore() === undefined) return await sleep(ms, signal);
      if (!signal.aborted) this.advance(Math.max(Math.ceil(ms), SLEEP_MS_MIN));
      await setImmediate();
    });
    onTestFinished(() => spy.mockRestore());
  }
}
