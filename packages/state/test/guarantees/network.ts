/** The prepared network on which every episode starts. It is in members mode, with default limits. */
import { DAY, must, toId } from "@touchmark/core";
import { type Named, viewOf } from "@touchmark/engine";
import { claimDigest, firstKeyBinding, keys, possessionDigest } from "../../src/index.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { cachedInitialState, chainOf } from "../support/ledger.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";
import { State } from "./state.ts";
import { bytesOf, digest, nameParticipant } from "./values.ts";
import { eventsOf, OK, World } from "./world.ts";

/** Each has every trading role, a machine, an instrument and a part of its own. */
export const TRADERS: readonly string[] = ["Supplier", "Maker", "Reseller", "Buyer", "Rival"];
/** `Customer` is always honest, and receives the goods when an oracle tries to sell them. */
export const COMPANIES = [...TRADERS, "Financier", "Lab", "Designer", "Customer"];
export const CARRIER = "Reseller";
export const STAFF = "Clerk";
/** An honest certifier. Only hostile companies appoint it, so it has no rights through the maker or the supplier. */
export const ASSESSOR = "Cert2";
export const MATERIAL = { class: "PA12", unit: "mg" } as const;
export const MATERIAL_PER_PIECE = 10;
export const PRICE = 100;
export const STARTING_CASH = 20_000;
export const DOCUMENT = digest("document");
export const currency = "EUR";
/** Side deals have a currency of their own, so that they cannot hide a loss in the sale. */
export const SIDE_CURRENCY = "USD";
/** Longer than any episode. */
const ACCREDITATION_DAYS = 1_800;

interface Workshop {
  readonly machine: string;
  readonly instrument: string;
  /** A part without a bill. */
  readonly part: string;
}

interface Network {
  readonly world: World;
  readonly standard: string;
  readonly programme: string;
  /** The maker's part and the designer's design have the same bill. */
  readonly part: string;
  readonly design: string;
  /** A design without a bill, whose units need no machine. */
  readonly sketch: string;
  readonly workshops: ReadonlyMap<string, Workshop>;
}

const BILL = [
  {
    item: { kind: "class", ...MATERIAL },
    min: MATERIAL_PER_PIECE,
    max: MATERIAL_PER_PIECE + 2,
    per: 1,
    isOptional: false,
    isInstalled: false,
  },
];

export function machineKeyOf(company: string): string {
  return `${company}'s machine`;
}

/** The owner of a company's key or of its machine's key. */
export function companyOf(key: string): string {
  return key.replace(machineKeyOf(""), "");
}

function run(world: World, by: string, ...ops: readonly Named[]): World {
  const code = world.send(by, ...ops);
  if (code !== OK)
    throw new Error(`The setup failed: ${by} sent ${ops.map((it) => it.kind)} and got ${code}`);
  return world;
}

function possession(world: World, type: "participant" | "machine", name: string, binding: Uint8Array) {
  const key = keyOf(name);
  return { key, proof: signerOf(name).sign(possessionDigest(world.chain, type, key, binding)) };
}

function registerCompanies(): World {
  const participants = genesisBodyOf().participants.map((it) =>
    it.name === "Ivo" ? { ...it, roles: ["sealVerifier" as const] } : it,
  );
  const currencies = genesisBodyOf().currencies.flatMap((it) => [it, { ...it, code: SIDE_CURRENCY }]);
  const { chainId, writes, time } = cachedInitialState({ participants, currencies });
  const world = new World(chainOf(chainId), new State().with(writes), time);
  const learnId = (name: string) =>
    nameParticipant(name, must(viewOf(world.view.state).get(keys, keyOf(name))?.id, name));
  for (const { name = "" } of participants) learnId(name);
  const names = [...COMPANIES, STAFF];
  run(
    world,
    "Reg",
    ...names.map((name) => {
      const profile = { legalDigest: digestOf(name), name: `${name} Ltd`, country: "DE" };
      const binding = firstKeyBinding(profile, toId("acct", bytesOf("Reg")));
      return { kind: "participant.register", ...profile, ...possession(world, "participant", name, binding) };
    }),
  );
  names.forEach(learnId);
  const roles = ["maker", "supplier", "carrier", "financier", "designer"];
  run(
    world,
    "Reg",
    ...COMPANIES.flatMap((participant) =>
      roles.map((role) => ({ kind: "participant.grant", participant, role })),
    ),
  );
  for (const { code } of currencies) {
    run(world, "Att", {
      kind: "currency.attest",
      currency: code,
      amount: STARTING_CASH * COMPANIES.length,
      until: world.inDays(30),
      digest: DOCUMENT,
    });
    run(
      world,
      "Iss",
      ...COMPANIES.map((to) => ({ kind: "currency.mint", currency: code, to, amount: STARTING_CASH })),
    );
  }
  return world;
}

function partOp(number: string): Named {
  return { kind: "part.register", currency, parts: [{ number, revision: "", name: "", unit: "pcs" }] };
}

function equip(world: World, company: string): Workshop {
  const register = (type: string, key: string) => ({
    kind: "machine.register",
    type,
    model: type,
    serial: key,
    site: "",
    region: "DE",
    tags: [],
    ...possession(world, "machine", key, bytesOf(company)),
  });
  run(
    world,
    company,
    partOp("OWN"),
    register("fabricator", machineKeyOf(company)),
    register("instrument", `${company}'s instrument`),
    {
      kind: "partner.record",
      fingerprint: DOCUMENT,
      partners: [{ reference: DOCUMENT, details: DOCUMENT }],
      copies: [],
    },
  );
  const [machine = "", instrument = ""] = eventsOf(world.steps.slice(-1), "machine.registered").map(
    (it) => it.machine,
  );
  return { machine, instrument, part: must(world.last("part.registered"), "a part").version };
}

function certifySupplier(world: World) {
  run(world, "Std", {
    kind: "standard.publish",
    code: "ISO 9001",
    version: 1,
    digest: DOCUMENT,
    auditMaxAge: 180n * DAY,
  });
  const { standard } = must(world.last("standard.published"), "a standard");
  const offices = Object.entries({ Cert: "certifier", Aud: "auditor", Lab: "lab" });
  run(
    world,
    "Std",
    ...[...offices, [ASSESSOR, "certifier"]].map(([holder, office]) => ({
      kind: "accreditation.grant",
      standard,
      holder,
      office,
      until: world.inDays(ACCREDITATION_DAYS),
    })),
  );
  for (const company of ["Supplier", "Maker"])
    run(world, company, ...offices.map(([assessor]) => ({ kind: "assessor.appoint", assessor })));
  run(world, "Supplier", {
    kind: "programme.apply",
    standard,
    ...MATERIAL,
    capacity: 1_000,
    from: world.inDays(1),
    to: world.inDays(700),
  });
  const { programme } = must(world.last("programme.applied"), "a programme");
  run(world, "Aud", { kind: "audit.record", programme, verdict: "PASS", digest: DOCUMENT });
  run(world, "Cert", { kind: "programme.certify", programme, audit: world.last("audit.recorded")?.audit });
  return { standard, programme };
}

function publishDesign(world: World, file: string, bill?: typeof BILL): string {
  const content = { contentDigest: digestOf(file), salt: digestOf("salt") };
  run(world, "Designer", {
    kind: "design.claim",
    claim: claimDigest(world.chain, toId("acct", bytesOf("Designer")), content),
  }).wait(DAY);
  run(world, "Designer", {
    kind: "design.register",
    ...content,
    mediaType: "model/3mf",
    metaDigest: DOCUMENT,
    requiredSteps: [],
    policy: "open",
    termsCode: "TM-1",
    termsDigest: DOCUMENT,
    authors: [{ payee: "Designer", bps: 10_000 }],
    parents: [],
    remix: "none",
    remixBps: 0,
    remixFloor: 0,
    currency,
    price: 1,
    characteristics: [],
    bill,
  });
  return must(world.last("design.registered"), "a design").version;
}

function prepare(): Network {
  const world = registerCompanies();
  const { standard, programme } = certifySupplier(world);
  const workshops = new Map([...TRADERS, "Lab"].map((company) => [company, equip(world, company)]));
  run(
    world,
    "Aud",
    ...[...workshops.values()].map((it) => ({
      kind: "machine.calibrate",
      machine: it.instrument,
      standard,
      until: world.inDays(700),
      digest: DOCUMENT,
    })),
  );
  const part = must(run(world, "Maker", partOp("PRODUCT")).last("part.registered"), "a part").version;
  run(
    world,
    "Maker",
    { kind: "part.setBill", version: part, lines: BILL },
    ...["Reseller", "Buyer"].map((company) => ({
      kind: "part.share",
      versions: [part],
      with: company,
      mayMake: false,
    })),
  );
  const design = publishDesign(world, "document", BILL);
  const sketch = publishDesign(world, "sketch");
  world.wait(DAY);
  world.steps = [];
  return { world, standard, programme, part, design, sketch, workshops };
}

export const NETWORK: Network = prepare();

export function workshopOf(company: string): Workshop {
  return must(NETWORK.workshops.get(company) ?? NETWORK.workshops.get("Rival"), "a workshop");
}
