import { type Id, op, Quantity } from "@touchmark/client";
import { type Demo, days, digestOf, idFromEvent, idsFromEvents, inDays, inSeconds } from "./demo.ts";

/** The demo's prerequisites: a standard, machines and certified material. */
export interface Workshop {
  readonly standard: Id<"stnd">;
  readonly miasPrinter: Id<"mach">;
  readonly ottosPrinter: Id<"mach">;
  readonly ivosGauge: Id<"mach">;
  readonly ottosGauge: Id<"mach">;
  readonly miasLot: Id<"lot">;
  readonly ottosLot: Id<"lot">;
}

const MODEL = "P400";
export const MATERIAL = { class: "PA12", unit: "mg" } as const;
const CAPACITY = Quantity.of(20_000_000);
const LOTS = [Quantity.of(5_000_000), Quantity.of(500_000)];

export async function setUpWorkshop(demo: Demo, run: string): Promise<Workshop> {
  const standard = await publishStandard(demo, run);
  const miasPrinter = await addMachine(demo, "mia", "fabricator", run);
  const ottosPrinter = await addMachine(demo, "otto", "fabricator", run);
  const ivosGauge = await addMachine(demo, "ivo", "instrument", run);
  const ottosGauge = await addMachine(demo, "otto", "instrument", run);
  const calibration = { standard, until: inDays(365), digest: digestOf(`calibration ${run}`) };
  await demo.execute(
    "auditor",
    op("machine.calibrate", { machine: ivosGauge, ...calibration }),
    op("machine.calibrate", { machine: ottosGauge, ...calibration }),
  );
  const lots = await registerLots(demo, standard, run);
  return { standard, miasPrinter, ottosPrinter, ivosGauge, ottosGauge, ...lots };
}

async function publishStandard(demo: Demo, run: string): Promise<Id<"stnd">> {
  const published = await demo.execute(
    "bureau",
    op("standard.publish", {
      code: `TM ${run}`,
      version: 1,
      digest: digestOf(`standard ${run}`),
      auditMaxAge: days(365),
    }),
  );
  const standard = idFromEvent(published, "stnd", "standard.published", "standard");
  const until = inDays(365);
  await demo.execute(
    "bureau",
    op("accreditation.grant", { standard, holder: demo.account("certifier"), office: "certifier", until }),
    op("accreditation.grant", { standard, holder: demo.account("auditor"), office: "auditor", until }),
  );
  return standard;
}

async function addMachine(demo: Demo, owner: string, type: "fabricator" | "instrument", run: string) {
  const name = `${owner}'s ${type === "fabricator" ? "printer" : "gauge"}`;
  const signer = demo.newSigner(name);
  const registered = await demo.execute(
    owner,
    op("machine.register", {
      type,
      model: type === "fabricator" ? MODEL : "CMM 7",
      serial: `${name} ${run}`,
      site: "Hall 2",
      region: "DE-BY",
      tags: [],
      key: signer.publicKey,
      proof: demo.statements.machineKey(signer, demo.account(owner)),
      parent: undefined,
    }),
  );
  return idFromEvent(registered, "mach", "machine.registered", "machine");
}

/** Certifies Sue, the supplier. She then registers two lots and transfers them to the makers. */
async function registerLots(demo: Demo, standard: Id<"stnd">, run: string) {
  const applied = await demo.execute(
    "sue",
    op("programme.apply", {
      standard,
      ...MATERIAL,
      capacity: CAPACITY,
      from: inSeconds(-60),
      to: inDays(365),
    }),
  );
  const programme = idFromEvent(applied, "prog", "programme.applied", "programme");
  const audited = await demo.execute(
    "auditor",
    op("audit.record", { programme, verdict: "PASS", digest: digestOf(`audit ${run}`) }),
  );
  const audit = idFromEvent(audited, "audt", "audit.recorded", "audit");
  await demo.execute("certifier", op("programme.certify", { programme, audit }));
  const lot = { ...MATERIAL, programme, producedAt: inSeconds(-3_600), bestBefore: undefined };
  const registered = await demo.execute(
    "sue",
    ...LOTS.map((quantity, i) =>
      op("lot.register", { ...lot, quantity, digest: digestOf(`lot ${i} of ${run}`) }),
    ),
  );
  const [miasLot, ottosLot] = idsFromEvents(registered, "lot", "lot.registered", "lot");
  if (miasLot === undefined || ottosLot === undefined) throw new Error("expected two registered lots");
  const until = inDays(1);
  await demo.execute(
    "sue",
    op("lot.offer", { lot: miasLot, to: demo.account("mia"), price: undefined, until }),
    op("lot.offer", { lot: ottosLot, to: demo.account("otto"), price: undefined, until }),
  );
  const [miasQuantity = Quantity.of(0), ottosQuantity = Quantity.of(0)] = LOTS;
  await demo.execute("mia", op("lot.accept", { lot: miasLot, quantity: miasQuantity, price: undefined }));
  await demo.execute("otto", op("lot.accept", { lot: ottosLot, quantity: ottosQuantity, price: undefined }));
  return { miasLot, ottosLot };
}
