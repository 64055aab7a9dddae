import { Amount, DAY, Height, type Id, must, Nanos, toId } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { claimDigest, type Op, possessionDigest } from "@touchmark/state";
import { type ChainBuilder, digestOf, keyOf, signerOf } from "../test-chain.ts";
import { advanceTime, type TestLoop } from "./node.ts";

const [contentDigest, salt] = [digestOf("bracket"), digestOf("salt")];

function versionOf(builder: ChainBuilder): Op {
  return {
    kind: "design.register",
    ...{
      contentDigest,
      salt,
      mediaType: "model/3mf",
      metaDigest: digestOf("meta"),
      processDigest: undefined,
    },
    ...{ requiredSteps: [], policy: "open", termsCode: "TM-1", termsDigest: digestOf("terms") },
    ...{ authors: [{ payee: builder.idOf("Ada"), bps: 10_000 }], parents: [], remix: "none", remixBps: 0 },
    ...{ remixFloor: Amount.of(0), currency: "EUR", price: Amount.of(5), characteristics: [] },
  };
}

function printerOf(builder: ChainBuilder): Op {
  const owner = builder.idOf("Ben");
  const key = keyOf("printer");
  const proof = signerOf("printer").sign(possessionDigest(builder.start.chain, "machine", key, owner));
  const name = { model: "P400", serial: "A1", site: "", region: "", tags: [] };
  return { kind: "machine.register", type: "fabricator", ...name, key, proof, parent: undefined };
}

interface Ledger {
  readonly loop: Pick<TestLoop, "builder" | "commit" | "commitBlock">;
  readonly chain: Pick<ChainReader, "events">;
}

/** Ada registers a design. Ben prints one unit for stock and adds `notes` notes to it. */
export async function printUnit(
  { loop, chain }: Ledger,
  notes: number,
  passport?: "restricted",
): Promise<Id<"unit">> {
  const { builder } = loop;
  const send = async (sender: string, ...ops: readonly Op[]) => {
    const height = await loop.commit([builder.transaction(sender, ops, builder.nextTime)]);
    return [...chain.events(Height.of(height))].map((it) => it.event);
  };
  const idIn = (events: Awaited<ReturnType<typeof send>>, field: string) => {
    const found = must(
      events.map((it) => it[field]).find((it) => it instanceof Uint8Array),
      field,
    );
    return found;
  };
  const roles = [
    { participant: builder.idOf("Ada"), role: "designer", until: undefined },
    { participant: builder.idOf("Ben"), role: "maker", until: undefined },
  ] as const;
  await send("Reg", ...roles.map((it) => ({ kind: "participant.grant", ...it }) as const));
  const claim = claimDigest(builder.start.chain, builder.idOf("Ada"), { contentDigest, salt });
  await send("Ada", { kind: "design.claim", claim });
  await advanceTime(loop, 2);
  const version = toId("vers", idIn(await send("Ada", versionOf(builder)), "version"));
  const machine = toId("mach", idIn(await send("Ben", printerOf(builder)), "machine"));
  const purpose = {
    kind: "stock",
    version,
    kit: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  } as const;
  const dueBy = Nanos.of(builder.nextTime + DAY);
  const plan = { purpose, machine, lots: [], quantity: 1, settingsDigest: digestOf("settings"), dueBy };
  const job = toId("job", idIn(await send("Ben", { kind: "job.open", ...plan, passport }), "job"));
  const output = [{ serial: "B-1", fingerprints: [], bestBefore: undefined }];
  const produced = await send(
    "printer",
    { kind: "job.start", job, content: contentDigest },
    { kind: "job.produce", job, units: output, scrap: 0, consumed: [] },
  );
  const unit = toId("unit", idIn(produced, "unit"));
  for (let i = 0; i < notes; i++) {
    const digest = digestOf(`note ${i}`);
    await send("Ben", { kind: "unit.note", unit, digest, corrects: undefined });
  }
  return unit;
}
