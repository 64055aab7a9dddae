/** What an agent needs on a devnet: its key, its loop, and a supplier of material. */

import { randomBytes } from "node:crypto";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, bytesToHex, DAY, Duration, type Id } from "@touchmark/core";
import { memoryStore, TaskClient } from "@touchmark/tasks";
import { Agent, type AgentEvent, readPolicy } from "@touchmark/tasks/agent";
import { appointStaff } from "@touchmark/tasks/identity";
import { shareOrderMessages } from "@touchmark/tasks/messages";
import { createPart, sharePart } from "@touchmark/tasks/parts";
import { createBatch } from "@touchmark/tasks/production";
import type { Actors } from "../actors.ts";
import { type Demo, mismatchError } from "../demos/demo.ts";
import { CURRENCY } from "../devnet-home.ts";
import { setUpProgramme, setUpStandard } from "../equipment.ts";

const POLL_MS = 250;
const BATCH_NUMBER_BYTES = 3;

/** A client with the key `MAKER-agent`, which the ledger limits to `dailyCents`. */
export async function appointAgent(actors: Actors, maker: string, dailyCents: number) {
  const name = `${maker}-agent`;
  const { member } = await appointStaff(await actors.once(maker, name), {
    ...{ roles: ["integration"], signer: await actors.signer(name) },
    ...{ limit: Amount.of(dailyCents), currency: CURRENCY, period: Duration.of(DAY) },
  });
  await shareOrderMessages(await actors.as(maker), { people: [member] });
  return {
    member,
    client: new TaskClient({ ...(await actors.as(name)).options, for: actors.account(maker) }),
  };
}

/** Lets the maker order Sue's part `number`. Returns a new batch of 1 kg, which is recorded under her programme. */
export async function offerMaterial(
  actors: Actors,
  maker: string,
  material: string,
  number: string,
): Promise<Id<"lot">> {
  const sue = await actors.as("sue");
  const programme = await setUpProgramme(actors, await setUpStandard(actors), material);
  const { part } = await createPart(await actors.once("sue", number), { number, unit: "kg" });
  await sharePart(sue, { parts: [part], with: actors.account(maker) });
  const batchNumber = `B-${bytesToHex(randomBytes(BATCH_NUMBER_BYTES)).toUpperCase()}`;
  return (await createBatch(sue, { part, batchNumber, programme, quantity: parseMeasurement("1kg") })).lot;
}

interface DemoAgent {
  readonly maker: string;
  readonly client: TaskClient;
  readonly policy: string;
}

/** Runs the agents and prints their events until `play` ends. `play` can read the events so far. */
export async function withAgents<T>(
  { actors, out }: Demo,
  makers: readonly DemoAgent[],
  play: (events: readonly AgentEvent[]) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, actors.signal]);
  const events: AgentEvent[] = [];
  const open = async ({ maker, client, policy }: DemoAgent) =>
    await Agent.open(
      { ...client.options, signal },
      {
        policy: await readPolicy(client, `${maker}.yaml`, policy),
        store: memoryStore(),
        machineKeys: () => actors.signer(`${maker}-printer`),
        onEvent(event) {
          events.push(event);
          if (!["skip", "wait", "alert", "start"].includes(event.kind)) {
            out.note(`  ${maker.padEnd(4)}  ${event.message}`);
          }
        },
      },
    );
  const running = Promise.all((await Promise.all(makers.map(open))).map((it) => it.run(POLL_MS)));
  try {
    return await play(events);
  } finally {
    stop.abort();
    await running;
  }
}

export async function waitFor<T>(
  client: TaskClient,
  { deadline, goal }: { readonly deadline: number; readonly goal: string },
  read: () => Promise<T | false | undefined>,
): Promise<T> {
  for (; performance.now() < deadline; await client.sleep(POLL_MS)) {
    const found = await read();
    if (found !== undefined && found !== false) return found;
  }
  throw mismatchError(`the agents did not ${goal} in time`);
}
