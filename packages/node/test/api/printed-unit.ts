import { Amount, DAY, Height, type Id, must, Nanos, toId } from "@touchmark/core";
import { claimDigest, type Op, possessionDigest } from "@touchmark/state";
import { digestOf, keyOf, type Maker, signerOf } from "../execution/world.ts";
import { pass, type TestNode } from "./node.ts";

const [contentDigest, salt] = [digestOf("bracket"), digestOf("salt")];

function versionOf(maker: Maker): Op {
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
    ...{ authors: [{ payee: maker.idOf("Ada"), bps: 10_000 }], parents: [], remix: "none", remixBps: 0 },
    ...{ remixFloor: Amount.of(0), currency: "EUR", price: Amount.of(5), materials: [], characteristics: [] },
  };
}

function printerOf(maker: Maker): Op {
  const owner = maker.idOf("Ben");
  const key = keyOf("printer");
  const proof = signerOf("printer").sign(possessionDigest(maker.start.chain, "machine", key, owner));
  const name = { model: "P400", serial: "A1", site: "", region: "", tags: [] };
  return { kind: "machine.register", type: "fabricator", ...name, key, proof, parent: undefined };
}

/** Ada designs, Ben prints one for stock, and notes something about it now and then. */
export async function printUnit({ loop, chain }: TestNode, notes: number): Promise<Id<"unit">> {
  const { maker } = loop;
  const send = async (by: string, ...ops: readonly Op[]) => {
    const height = await loop.seal([maker.transaction(by, ops, maker.nextTime)]);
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
    { participant: maker.idOf("Ada"), role: "designer", until: undefined },
    { participant: maker.idOf("Ben"), role: "maker", until: undefined },
  ] as const;
  await send("Reg", ...roles.map((it) => ({ kind: "participant.grant", ...it }) as const));
  const claim = claimDigest(maker.start.chain, maker.idOf("Ada"), { contentDigest, salt });
  await send("Ada", { kind: "design.claim", claim });
  await pass(loop, 2);
  const version = toId("vers", idIn(await send("Ada", versionOf(maker)), "version"));
  const machine = toId("mach", idIn(await send("Ben", printerOf(maker)), "machine"));
  const purpose = { kind: "stock", version, kit: undefined, licence: undefined } as const;
  const dueBy = Nanos.of(maker.nextTime + DAY);
  const plan = { purpose, machine, lots: [], qty: 1, settingsDigest: digestOf("settings"), dueBy };
  const job = toId("job", idIn(await send("Ben", { kind: "job.open", ...plan }), "job"));
  const units = [{ serial: "B-1", fingerprints: [], bestBefore: undefined }];
  const made = await send(
    "printer",
    { kind: "job.start", job, content: contentDigest },
    { kind: "job.produce", job, units, scrap: 0, consumed: [] },
  );
  const unit = toId("unit", idIn(made, "unit"));
  for (let i = 0; i < notes; i++) {
    const digest = digestOf(`note ${i}`);
    await send("Ben", { kind: "unit.note", unit, digest, corrects: undefined });
  }
  return unit;
}
