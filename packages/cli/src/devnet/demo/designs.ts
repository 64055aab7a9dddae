/** The manufacturing demo's designs. Ada and Ben are designers, and Otto is a maker. */
import { Amount, type Digest, type Id, op, portableHasher, Quantity } from "@touchmark/client";
import { CURRENCY } from "../devnet-home.ts";
import { type Demo, digestOf, idFromEvent, inDays, inSeconds, randomBytes } from "./demo.ts";
import { MATERIAL, type Workshop } from "./workshop.ts";

/** The design version and kit that the order uses. */
export interface Product {
  readonly version: Id<"vers">;
  readonly content: Digest;
  readonly kit: Id<"kit">;
  readonly settings: Digest;
  /** Licence ids by maker. */
  readonly licences: ReadonlyMap<string, Id<"licn">>;
}

/** A claim must be more than a second old before its design can be registered. */
const CLAIM_AGE_MS = 1_200;
const MAKERS = ["mia", "max", "moe"] as const;
const STEP = "print";

/** The dimension that inspection measures, in micrometres. */
const CHARACTERISTICS = [{ code: "bore", nominal: 10_000, lower: 9_950, upper: 10_050, unit: "um" }];
export const PASSING_VALUES = [{ code: "bore", value: 10_012 }];

interface Draft {
  readonly by: "ada" | "ben";
  readonly name: string;
  readonly price: number;
  readonly remixFloor: number;
  readonly parent?: Id<"vers">;
}

const REMIX_BPS = 3_333;

/** Registers Ada's design and Ben's remix, publishes Otto's kit, and licenses the makers. */
export async function setUpDesigns(demo: Demo, workshop: Workshop, run: string): Promise<Product> {
  const first = await registerDesign(demo, { by: "ada", name: `hinge ${run}`, price: 199, remixFloor: 50 });
  const remix = { by: "ben", name: `hinge with a stop ${run}`, price: 349, remixFloor: 0 } as const;
  const { version, content } = await registerDesign(demo, { ...remix, parent: first.version });
  const settings = digestOf(`settings ${run}`);
  const kit = await publishKit(demo, workshop, { version, content, settings });
  const { standard } = workshop;
  await demo.execute(
    "certifier",
    op("certificate.issue", {
      subject: { kind: "version", id: version },
      standard,
      verdict: "PASS",
      values: [],
      digest: digestOf(`type approval ${run}`),
      until: undefined,
      encryptionKey: undefined,
    }),
  );
  const licences = new Map<string, Id<"licn">>();
  for (const maker of MAKERS)
    licences.set(maker, await grantLicence(demo, version, { to: maker, quota: 10, tests: 0 }));
  return { version, content, kit, settings, licences };
}

async function registerDesign(demo: Demo, { by, name, price, remixFloor, parent }: Draft) {
  const contentDigest = digestOf(`content of ${name}`);
  const content = { contentDigest, salt: portableHasher.sha256(randomBytes(32)) };
  const designer = demo.account(by);
  await demo.execute(by, op("design.claim", { claim: demo.statements.claim(designer, content) }));
  await new Promise((resolve) => setTimeout(resolve, CLAIM_AGE_MS));
  const registered = await demo.execute(
    by,
    op("design.register", {
      ...content,
      mediaType: "model/3mf",
      metaDigest: digestOf(`description of ${name}`),
      processDigest: undefined,
      requiredSteps: [STEP],
      policy: "licensed",
      termsCode: "TM-1",
      termsDigest: digestOf("licence terms"),
      authors: [{ payee: designer, bps: 10_000 }],
      parents: parent === undefined ? [] : [{ version: parent, bps: REMIX_BPS }],
      remix: "open",
      remixBps: REMIX_BPS,
      remixFloor: Amount.of(remixFloor),
      currency: CURRENCY,
      price: Amount.of(price),
      materials: [{ ...MATERIAL, min: Quantity.of(400_000), max: Quantity.of(600_000) }],
      characteristics: CHARACTERISTICS,
    }),
  );
  return { version: idFromEvent(registered, "vers", "design.registered", "version"), content: contentDigest };
}

interface Grant {
  readonly to: string;
  readonly quota: number;
  readonly tests: number;
}

async function grantLicence(
  demo: Demo,
  version: Id<"vers">,
  { to, quota, tests }: Grant,
): Promise<Id<"licn">> {
  const granted = await demo.execute(
    "ben",
    op("licence.grant", {
      subject: { kind: "version", id: version },
      grantee: demo.account(to),
      machine: undefined,
      order: undefined,
      quota,
      scrap: 0,
      tests,
      until: inDays(90),
    }),
  );
  return idFromEvent(granted, "licn", "licence.granted", "licence");
}

interface KitSpec {
  readonly version: Id<"vers">;
  readonly content: Digest;
  readonly settings: Digest;
}

/** Publishes Otto's kit (tested print settings). He must first make and inspect a test unit. */
async function publishKit(
  demo: Demo,
  workshop: Workshop,
  { version, content, settings }: KitSpec,
): Promise<Id<"kit">> {
  const licence = await grantLicence(demo, version, { to: "otto", quota: 0, tests: 1 });
  const { ottosPrinter: machine, ottosGauge: instrument, ottosLot: lot } = workshop;
  const quantity = Quantity.of(450_000);
  const opened = await demo.execute(
    "otto",
    op("job.open", {
      purpose: { kind: "test", version, licence },
      machine,
      lots: [{ lot, quantity }],
      qty: 1,
      settingsDigest: settings,
      dueBy: inDays(1),
    }),
  );
  const job = idFromEvent(opened, "job", "job.opened", "job");
  const unit = { serial: `test ${Date.now()}`, fingerprints: [], bestBefore: undefined };
  const produced = await demo.execute(
    "otto's printer",
    op("job.start", { job, content }),
    op("job.step", stepOf(job)),
    op("job.produce", { job, units: [unit], scrap: 0, consumed: [{ lot, quantity }] }),
  );
  const testUnit = idFromEvent(produced, "unit", "unit.made", "unit");
  const report = digestOf("test report");
  await demo.execute(
    "otto",
    op("job.inspect", {
      unit: testUnit,
      instrument,
      values: PASSING_VALUES,
      digest: report,
      standard: undefined,
    }),
    op("job.close", { job }),
  );
  const published = await demo.execute(
    "otto",
    op("kit.publish", { job, reportDigest: report, fee: Amount.of(80) }),
  );
  return idFromEvent(published, "kit", "kit.published", "kit");
}

export function stepOf(job: Id<"job">) {
  const [paramsDigest, telemetryRoot] = [digestOf("parameters"), digestOf("telemetry")];
  return { job, step: STEP, paramsDigest, telemetryRoot, from: inSeconds(-1), to: inSeconds(0) };
}
