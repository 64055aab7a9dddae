/** Small designs and inspected stock units, for demos that begin where manufacturing ends. */
import { randomBytes } from "node:crypto";
import { digestOfSource, type FileInput, parseMaterial, parseTolerances } from "@touchmark/client/files";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, type Id } from "@touchmark/core";
import type { Input } from "@touchmark/tasks";
import {
  createDesign,
  createKit,
  type DesignOptions,
  type PublishedDesign,
} from "@touchmark/tasks/internal/designs";
import {
  closeJob,
  finishJob,
  inspectUnits,
  serialPrefixOf,
  startJob,
} from "@touchmark/tasks/internal/production";
import { type Actors, sampleFile } from "../actors.ts";
import { CURRENCY } from "../devnet-home.ts";
import {
  addGauge,
  addPrinter,
  MATERIAL,
  setUpProgramme,
  setUpStandard,
  supplyMaterial,
} from "../equipment.ts";
import { modelFiles } from "./models.ts";
import { type Solid, tube } from "./solids.ts";

/** The setup has already registered the printers of Mia and Max in these regions. */
const REGIONS = { mia: "DE-BY", max: "NL", otto: "DE-BY", moe: "GB-SHF" } as const;
export type MakerName = keyof typeof REGIONS;

/** Passes the default tolerance of a product. */
export const PRODUCT_MEASUREMENTS = [{ name: "mass", measurement: parseMeasurement("20g") }];

export interface Equipment {
  /** DEV-1. `certifier`, `auditor` and `ivo` are accredited under it. */
  readonly standard: Id<"stnd">;
  /** Its key is named `MAKER-printer`. */
  readonly machine: Id<"mach">;
  readonly gauge: Id<"mach">;
  /** Certified PLA from Sue. All demos share it, so a demo that recalls a lot must register its own. */
  readonly lot: Id<"lot">;
}

const equipped = new WeakMap<Actors, Map<MakerName, Promise<Equipment>>>();

/** Gives a maker a printer, a calibrated gauge and material, once in the devnet's life. */
export function equipMaker(actors: Actors, maker: MakerName): Promise<Equipment> {
  const makers = equipped.getOrInsertComputed(actors, () => new Map());
  return makers.getOrInsertComputed(maker, () => addEquipment(actors, maker));
}

async function addEquipment(actors: Actors, maker: MakerName): Promise<Equipment> {
  const standard = await setUpStandard(actors);
  const [machine, gauge, lot] = await Promise.all([
    addPrinter(actors, maker, REGIONS[maker]),
    addGauge(actors, maker, standard),
    setUpProgramme(actors, standard).then((programme) => supplyMaterial(actors, maker, programme)),
  ]);
  return { standard, machine, gauge, lot };
}

function uniqueTag(): string {
  return randomBytes(3).toHex().toUpperCase();
}

export interface ProductInput extends DesignOptions {
  readonly title: string;
  /** The default is Ada. */
  readonly designer?: string;
  /** The default is a short tube. */
  readonly shape?: Solid;
}

/**
 * Publishes a new design on every call, so that repeated demos share no state. By default it is open and free,
 * and each unit consumes 20 g of PLA.
 */
export async function publishProduct(actors: Actors, input: ProductInput): Promise<PublishedDesign> {
  const { designer = "ada", shape = tube(12, 8, 20), ...options } = input;
  const name = serialPrefixOf(input.title).toLowerCase();
  return await createDesign(await actors.as(designer), {
    ...(await modelFiles(name, shape, [], `${uniqueTag()}${uniqueTag()} ${name}`)),
    currency: CURRENCY,
    policy: "open",
    price: Amount.of(0),
    materials: [parseMaterial(`${MATERIAL}=18g..22g`)],
    tolerances: parseTolerances("mass=18g..22g"),
    ...options,
  });
}

export interface StockInput {
  /** The default is 1, and the maximum is 256. */
  readonly quantity?: number;
  /** The default is Mia. */
  readonly maker?: MakerName;
  /** The default is the maker's shared lot. */
  readonly lots?: readonly Id<"lot">[];
}

export interface Stock {
  readonly job: Id<"job">;
  readonly machine: Id<"mach">;
  readonly units: readonly Id<"unit">[];
  /** In the order of `units`, such as `FAN-3FA9C1-1`. */
  readonly serials: readonly string[];
}

/** Makes LIVE units that have passed inspection. The maker owns and holds them. Calls may run in parallel. */
export async function makeStock(
  actors: Actors,
  { version, metadata }: Pick<PublishedDesign, "version" | "metadata">,
  { quantity = 1, maker = "mia", lots }: StockInput = {},
): Promise<Stock> {
  const [client, { machine, gauge, lot }] = await Promise.all([actors.as(maker), equipMaker(actors, maker)]);
  const prefix = `${serialPrefixOf(metadata.title)}-${uniqueTag()}`;
  const serials = Array.from({ length: quantity }, (_, at) => `${prefix}-${at + 1}`);

  const { job } = await startJob(client, {
    target: { version },
    type: "stock",
    quantity,
    machine,
    lots: lots ?? [lot],
    // Identical requests would share one run, and so one job.
    settings: await digestOfSource(sampleFile("settings.ini", prefix).source),
  });

  const units = (await finishJob(client, { job, serials })).units.map((it) => it.unit);
  await inspectUnits(client, { units, instrument: gauge, measurements: PRODUCT_MEASUREMENTS });
  return { job, machine, units, serials };
}

type KitInput = Pick<Input<typeof startJob.input>, "licence"> &
  Pick<Input<typeof inspectUnits.input>, "measurements"> & {
    readonly settings: FileInput;
    readonly fee: Amount;
  };

/** Publishes Otto's kit (tested print settings). He must first make and inspect a test unit. */
export async function publishKit(actors: Actors, version: Id<"vers">, input: KitInput): Promise<Id<"kit">> {
  const { settings, fee, licence, measurements } = input;
  const [otto, { machine, gauge, lot }] = await Promise.all([actors.as("otto"), equipMaker(actors, "otto")]);
  const test = { target: { version }, type: "test", machine, lots: [lot], licence } as const;
  const { job } = await startJob(otto, { ...test, settings: await digestOfSource(settings.source) });
  const units = (await finishJob(otto, { job })).units.map((it) => it.unit);
  await inspectUnits(otto, { units, instrument: gauge, measurements });
  await closeJob(otto, { job });
  return (await createKit(otto, { job, settings, fee })).kit;
}
