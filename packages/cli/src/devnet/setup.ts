/** N-231: gives a new devnet's participants their money, machines, material and seals. */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, type Api, type Id, idToText, newKey, op, provisionSeal, Quantity } from "@touchmark/client";
import { ChipFile, createDirectory, writeKeyFile } from "@touchmark/client/native";
import type { Output } from "../common/output.ts";
import { Demo, days, digestOf, idFromEvent, idsFromEvents, inDays, inSeconds } from "./demo/demo.ts";
import { CURRENCY, type Devnet } from "./devnet-home.ts";
import { withOperatorApis } from "./operator-apis.ts";

const DONE_FILE = "setup.done";
const FUNDED = ["ada", "ben", "mia", "max", "ivo", "cy", "sue"];
const STARTING_BALANCE = Amount.of(1_000_000);
const RESERVES = Amount.of(1_000_000_000);
const MATERIAL = { class: "PLA", unit: "mg" } as const;
const LOT_QUANTITY = Quantity.of(100_000_000);
const BLANK_SEALS = 24;
const MACHINES = {
  mia: { type: "fabricator", model: "MK4", serial: "mia-printer", region: "DE-BY" },
  max: { type: "fabricator", model: "MK4", serial: "max-printer", region: "NL" },
  ivo: { type: "instrument", model: "CMM 7", serial: "ivo-gauge", region: "DE-BY" },
} as const;

export async function setUp(devnet: Devnet, nodes: readonly Api[], out: Output, signal: AbortSignal) {
  const done = join(devnet.directory, DONE_FILE);
  if (existsSync(done)) return;
  await withOperatorApis(devnet, nodes, async (apis) => {
    const demo = new Demo(devnet, apis, out, signal);
    await Promise.all([fund(demo), issueSeals(demo), equip(demo)]);
  });
  writeFileSync(done, "");
}

async function fund(demo: Demo): Promise<void> {
  const reserves = { currency: CURRENCY, amount: RESERVES, until: inDays(89), digest: digestOf("reserves") };
  await demo.execute("attestor", op("currency.attest", reserves));
  const mint = (name: string) =>
    op("currency.mint", { currency: CURRENCY, to: demo.account(name), amount: STARTING_BALANCE });
  await demo.execute("bank", ...FUNDED.map(mint));
}

async function issueSeals(demo: Demo): Promise<void> {
  const directory = join(demo.devnet.directory, "chips");
  createDirectory(directory);
  const paths = Array.from({ length: BLANK_SEALS }, (_, i) => join(directory, `new-${i}.json`));
  const provision = async (path: string) => {
    const chip = await ChipFile.create(path, { profile: "counter", algorithm: "p256" });
    return await provisionSeal(demo.devnet.chainId, chip, demo.account("sealer"));
  };
  const events = await demo.execute("sealer", ...(await Promise.all(paths.map(provision))));
  for (const [i, seal] of idsFromEvents(events, "seal", "seal.provisioned", "seal").entries())
    renameSync(paths[i] ?? "", join(directory, `${idToText("seal", seal)}.json`));
}

async function addMachine(demo: Demo, owner: keyof typeof MACHINES): Promise<Id<"mach">> {
  const machine = MACHINES[owner];
  const secret = newKey();
  await writeKeyFile(join(demo.devnet.directory, "keys", `${machine.serial}.json`), secret, undefined);
  const signer = demo.newSigner(machine.serial, secret);
  const tags = machine.type === "fabricator" ? ["process:fdm", "material:PLA"] : [];
  const proof = demo.statements.machineKey(signer, demo.account(owner));
  const fields = { ...machine, site: "Hall 1", tags, key: signer.publicKey, proof, parent: undefined };
  const events = await demo.execute(owner, op("machine.register", fields));
  return idFromEvent(events, "mach", "machine.registered", "machine");
}

async function equip(demo: Demo): Promise<void> {
  const [published, gauge] = await Promise.all([
    demo.execute(
      "bureau",
      op("standard.publish", {
        code: "DEV-1",
        version: 1,
        digest: digestOf("DEV-1"),
        auditMaxAge: days(365),
      }),
    ),
    addMachine(demo, "ivo"),
    addMachine(demo, "mia"),
    addMachine(demo, "max"),
  ]);
  const standard = idFromEvent(published, "stnd", "standard.published", "standard");
  const until = inDays(365);
  const capacity = Quantity.of(10 * LOT_QUANTITY);
  const [applied] = await Promise.all([
    demo.execute(
      "sue",
      op("programme.apply", { standard, ...MATERIAL, capacity, from: inSeconds(-60), to: until }),
    ),
    demo.execute(
      "bureau",
      op("accreditation.grant", { standard, holder: demo.account("certifier"), office: "certifier", until }),
      op("accreditation.grant", { standard, holder: demo.account("auditor"), office: "auditor", until }),
      op("accreditation.grant", { standard, holder: demo.account("ivo"), office: "lab", until }),
    ),
  ]);
  const programme = idFromEvent(applied, "prog", "programme.applied", "programme");
  const audited = await demo.execute(
    "auditor",
    op("audit.record", { programme, verdict: "PASS", digest: digestOf("audit") }),
    op("machine.calibrate", { machine: gauge, standard, until, digest: digestOf("calibration") }),
  );
  const audit = idFromEvent(audited, "audt", "audit.recorded", "audit");
  await demo.execute("certifier", op("programme.certify", { programme, audit }));
  const supply = async (maker: string) => {
    const fields = { ...MATERIAL, programme, producedAt: inSeconds(-30), bestBefore: undefined };
    const registered = await demo.execute(
      "sue",
      op("lot.register", { ...fields, quantity: LOT_QUANTITY, digest: digestOf(`lot for ${maker}`) }),
    );
    const lot = idFromEvent(registered, "lot", "lot.registered", "lot");
    await demo.execute(
      "sue",
      op("lot.offer", { lot, to: demo.account(maker), price: undefined, until: inDays(1) }),
    );
    await demo.execute(maker, op("lot.accept", { lot, quantity: LOT_QUANTITY, price: undefined }));
  };
  await Promise.all([supply("mia"), supply("max")]);
}
