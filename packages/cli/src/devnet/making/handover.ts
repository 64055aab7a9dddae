import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { bindSeal, type Id, op, proveSeal, provisionSeal } from "@touchmark/client";
import { ChipFile } from "@touchmark/client/native";
import { idsIn, type Stage } from "./stage.ts";

const SLOT = "body";

interface Sealed {
  readonly unit: Id<"unit">;
  readonly seal: Id<"seal">;
  readonly chip: ChipFile;
}

/** Each unit gets a chip: Mia puts it on, Ivo's proof makes it count. */
export async function seal(stage: Stage, units: readonly Id<"unit">[]): Promise<readonly Sealed[]> {
  const { chainId } = stage;
  const directory = join(stage.directory, "chips");
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const kind = { profile: "counter", algorithm: "p256" } as const;
  const chips = await Promise.all(
    units.map((_, i) => ChipFile.create(join(directory, `${Date.now()}-${i + 1}.json`), kind)),
  );
  const issuer = stage.account("sealer");
  const births = await Promise.all(chips.map((it) => provisionSeal(chainId, it, issuer)));
  const provisioned = await stage.act("sealer", ...births);
  const seals = idsIn(provisioned, "seal", "seal.provisioned", "seal");
  const sealed = units.flatMap((unit, i): Sealed[] => {
    const [id, chip] = [seals[i], chips[i]];
    return id === undefined || chip === undefined ? [] : [{ unit, seal: id, chip }];
  });
  const bindings = sealed.map(({ unit, seal: id, chip }) =>
    bindSeal(chainId, chip, { seal: id, unit, slot: SLOT }),
  );
  await stage.act("mia", ...(await Promise.all(bindings)));
  await prove(stage, "ivo", sealed, { kind: "activate" });
  return sealed;
}

type Purpose = Parameters<typeof proveSeal>[2]["purpose"];

/** Whoever has the things in hand asks each chip about a block that nobody knew before. */
async function prove(stage: Stage, who: string, sealed: readonly Sealed[], purpose: Purpose): Promise<void> {
  const { height, blockHash: block } = await stage.newestBlock();
  const by = stage.account(who);
  const proofs = sealed.map(({ seal: id, chip }) =>
    proveSeal(stage.chainId, chip, { seal: id, height, block, by, purpose }),
  );
  await stage.act(who, ...(await Promise.all(proofs)));
}

/** Shipped, taken, and proven to be there: with the last proof everybody is paid. */
export async function handOver(stage: Stage, order: Id<"ordr">, sealed: readonly Sealed[]): Promise<void> {
  await stage.act("mia", op("order.ship", { order }));
  const taken = sealed.map(({ unit }) => op("unit.accept", { unit, what: "custody", price: undefined }));
  await stage.act("cy", ...taken);
  await prove(stage, "cy", sealed, { kind: "receive", order });
}
