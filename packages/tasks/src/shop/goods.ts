/** What a buyer can have made: a design from the catalogue, or its own file. */
import { InputError } from "@touchmark/client";
import {
  type DesignMetadata,
  type FileInput,
  type Geometry,
  inMillimetres,
  type LengthUnit,
  likelyUnit,
  measureModel,
} from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { designVersions, type Version } from "@touchmark/state";
import { readMetadata } from "../records/design-metadata.ts";
import { warningLines } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import type { MarketPart } from "./market.ts";

export interface Goods {
  /** A design's title, or a file's name. */
  readonly title: string;
  readonly part: MarketPart;
}

export interface OwnGoods extends Goods {
  readonly file: FileInput;
  readonly unit: LengthUnit;
  readonly geometry: Geometry;
}

/** The part to price, or the reason why no rate card applies to the design. */
export function designPart(version: Version, metadata: DesignMetadata | undefined): MarketPart | string {
  const { status, policy, hasBill, price: amount, currency, materials } = version;
  if (status === "RETIRED") return "it is retired";
  if (policy === "private") return "only makers that its owner has chosen may make it";
  if (hasBill === true) return "it is assembled from other parts";
  if (metadata?.geometry === undefined) return "its size is not known";
  return {
    size: metadata.geometry,
    royalty: amount === 0 ? undefined : { amount, currency },
    materials: materials.map((it) => it.class),
  };
}

/** Reads a design with proofs. Throws if no rate card applies to it. */
export async function designGoods(client: TaskClient, id: Id<"vers">): Promise<Goods> {
  const [version, metadata] = await Promise.all([
    client.require(designVersions, id),
    readMetadata(client, id),
  ]);
  const title = metadata?.title ?? shortId("vers", id);
  const part = designPart(version, metadata);
  for (const it of await warningLines(client.api, [idToText("vers", id)])) client.warn(it);
  if (typeof part !== "string") return { title, part };
  const fix = version.status === "RETIRED" ? undefined : suggest("trade.rfq.create", idToText("vers", id));
  const advice = fix === undefined ? "" : "A verified business can ask makers for quotes.";
  throw new InputError(`${title} has no price in the shop, because ${part}`, advice, "NO_QUOTE", { fix });
}

/** Measures a file on this computer. The default unit is the file's own, or else millimetres. */
export async function ownGoods(
  client: TaskClient,
  file: FileInput,
  confirmed?: LengthUnit,
): Promise<OwnGoods> {
  const measurements = await measureModel(file, client.readModel);
  const unit = confirmed ?? measurements.unit ?? "mm";
  if (confirmed === undefined && likelyUnit(measurements) !== unit) {
    client.warn(`${file.name} is very small in millimetres. If it has another unit, give that unit.`);
  }
  if ((measurements.bodies ?? 1) > 1) {
    client.warn(
      `${file.name} has ${measurements.bodies} loose bodies. Unless they overlap, they are made as separate pieces.`,
    );
  }
  const geometry = inMillimetres(measurements, unit);
  return { title: file.name, part: { size: geometry }, file, unit, geometry };
}

/** What a buyer should check about its own file before it pays. */
export function describeOwnGoods({ geometry: { dimensions, isWatertight } }: OwnGoods): readonly string[] {
  const size = [dimensions.width, dimensions.depth, dimensions.height].map((it) => Number(it.toFixed(1)));
  return [
    `The part measures ${size.join(" × ")} mm.`,
    ...(isWatertight ? [] : ["Its surface has holes, so its volume is an estimate. A maker may decline it."]),
  ];
}
