/** Reads a 3MF file, and measures the objects that its build places. */

import type { FileSource } from "../file-source.ts";
import { type MeasuredModel, Measurer } from "./geometry.ts";
import type { Point } from "./mesh.ts";
import { ModelDefect, quote } from "./model-defect.ts";
import {
  IDENTITY,
  type ModelObject,
  ModelPart,
  type Placement,
  TRIANGLES_MAX,
  type Transform,
} from "./three-mf-model.ts";
import { attributeOf, parseXmlPart, requireAttribute } from "./xml-part.ts";
import { partKey, ZipArchive } from "./zip-archive.ts";

const MODEL_RELATIONSHIP = "http://schemas.microsoft.com/3dmanufacturing/2013/01/3dmodel";
const PRINT_TICKET_RELATIONSHIP = "http://schemas.microsoft.com/3dmanufacturing/2013/01/printticket";
const CONTENT_TYPES = "/[content_types].xml";

const NESTING_MAX = 32;
/** A few nested components can multiply into billions of copies. These limits bound the work. */
const COPIES_MAX = 200_000;
const PLACED_VERTICES_MAX = 100_000_000;
/** Beyond the allowance, the work must be in proportion to the size of the file. */
const PLACED_ALLOWANCE = 500_000;
const PLACED_PER_BYTE_MAX = 100;

/**
 * Reads and measures a 3MF file. Returns undefined for a well-formed file that requires an extension that
 * this reader cannot measure.
 */
export async function readThreeMf(source: FileSource): Promise<MeasuredModel | undefined> {
  const archive = await ZipArchive.open(source);
  await parseXmlPart(archive, CONTENT_TYPES, { open: () => undefined });
  const rootKey = await readRelationships(archive, "/", MODEL_RELATIONSHIP);
  if (rootKey === undefined) throw new ModelDefect("the archive names no 3D model");
  if (archive.has(relationshipsKeyOf(rootKey))) {
    await readRelationships(archive, rootKey, PRINT_TICKET_RELATIONSHIP);
  }

  const usage = { vertices: 0, records: 0, triangles: 0 };
  const root = new ModelPart(rootKey, usage);
  await parseXmlPart(archive, rootKey, root);
  const parts = new Map([[rootKey, root]]);

  // The production extension lets the root part, and no other, place objects from other parts.
  const placements = [...root.items, ...[...root.objects.values()].flatMap((it) => it.components)];
  for (const { part: key } of root.isMeasurable ? placements : []) {
    if (parts.has(key)) continue;
    const part = new ModelPart(key, usage, root.unit);
    parts.set(key, part);
    await parseXmlPart(archive, key, part);
  }

  await archive.checkUnread();
  if (![...parts.values()].every((it) => it.isMeasurable)) return undefined;
  return measureBuild(parts, root.items, source.size).finish(root.unit);
}

function relationshipsKeyOf(key: string): string {
  const name = key.lastIndexOf("/") + 1;
  return `${key.slice(0, name)}_rels/${key.slice(name)}.rels`;
}

/** Checks that a part's relationships stay inside the archive. Returns the only target of the given type. */
async function readRelationships(
  archive: ZipArchive,
  key: string,
  type: string,
): Promise<string | undefined> {
  const root = "https://archive.invalid";
  let found: string | undefined;
  await parseXmlPart(archive, relationshipsKeyOf(key), {
    open(element) {
      if (element.local !== "Relationship") return;
      const target = requireAttribute(element, "Target");
      const url = URL.parse(target, root + key);
      if (url?.origin !== root || attributeOf(element, "TargetMode") === "External") {
        throw new ModelDefect(`${quote(target)} is outside the archive`);
      }
      const targetKey = partKey(url.pathname);
      if (!archive.has(targetKey)) throw new ModelDefect(`the archive has no part ${quote(target)}`);
      if (attributeOf(element, "Type") !== type) return;
      if (found !== undefined) throw new ModelDefect(`only one relationship may have the type ${type}`);
      found = targetKey;
    },
  });
  return found;
}

type Parts = ReadonlyMap<string, ModelPart>;

/** Visits every copy of an object that the placements produce. */
function visitCopies(
  parts: Parts,
  items: readonly Placement[],
  visit: (object: ModelObject, transform: Transform) => void,
): void {
  let copies = 0;
  const place = ({ part, objectId, transform: local }: Placement, outer: Transform, depth: number) => {
    if (depth > NESTING_MAX) {
      throw new ModelDefect(`components contain themselves or are nested more than ${NESTING_MAX} deep`);
    }
    if (++copies > COPIES_MAX) throw new ModelDefect(`components expand to more than ${COPIES_MAX} copies`);

    const object = parts.get(part)?.objects.get(objectId);
    if (object === undefined) {
      throw new ModelDefect(`the build uses object ${objectId}, which is not defined`);
    }
    if (object.type === "other") {
      throw new ModelDefect(`the build uses object ${objectId}, whose type is "other"`);
    }

    // Supports are removed after printing, so they are not part of the product.
    if (object.type === "support" || object.type === "solidsupport") return;
    const transform = compose(local, outer);
    if (object.corners.length > 0 || object.hasBeams) visit(object, transform);
    for (const component of object.components) place(component, transform, depth + 1);
  };
  for (const item of items) place(item, IDENTITY, 0);
}

function checkBuildSize(parts: Parts, items: readonly Placement[], fileBytes: number): void {
  let vertices = 0;
  let triangles = 0;
  let beamPoints = 0;
  visitCopies(parts, items, (object) => {
    vertices += object.vertexCount;
    triangles += object.corners.length / 3;
    if (object.hasBeams) beamPoints += object.vertexCount;
    if (vertices > PLACED_VERTICES_MAX) {
      throw new ModelDefect(`components expand to more than ${PLACED_VERTICES_MAX} vertices`);
    }
    if (triangles > TRIANGLES_MAX) {
      throw new ModelDefect(`components expand to more than ${TRIANGLES_MAX} triangles`);
    }
  });

  if (vertices === 0) throw new ModelDefect("the build has no triangles");
  const placed = triangles + beamPoints;
  const placedMax = PLACED_ALLOWANCE + PLACED_PER_BYTE_MAX * fileBytes;
  if (placed > placedMax) {
    throw new ModelDefect(
      `components expand to ${placed} triangles and points, but a file of this size may have ${placedMax}. Use fewer copies`,
    );
  }
}

function measureBuild(parts: Parts, items: readonly Placement[], fileBytes: number): Measurer {
  // Count first, so that an oversized build is rejected before any vertex is transformed.
  checkBuildSize(parts, items, fileBytes);

  const measurer = new Measurer();
  visitCopies(parts, items, (object, transform) => {
    const vertex = (index = 0) => apply(transform, object.vertex(index), 1);
    const { corners } = object;
    for (let at = 0; at < corners.length; at += 3) {
      measurer.add(vertex(corners[at]), vertex(corners[at + 1]), vertex(corners[at + 2]));
    }
    if (object.hasBeams) {
      for (let at = 0; at < object.vertexCount; at++) measurer.addLoosePoint(vertex(at));
    }
    measurer.endBody();
  });
  return measurer;
}

/** `weight` is 1 for a position, and 0 for a direction, which is not translated. */
function apply([i, j, k, origin]: Transform, [x, y, z]: Point, weight: 0 | 1): Point {
  return [
    x * i[0] + y * j[0] + z * k[0] + weight * origin[0],
    x * i[1] + y * j[1] + z * k[1] + weight * origin[1],
    x * i[2] + y * j[2] + z * k[2] + weight * origin[2],
  ];
}

function compose([i, j, k, origin]: Transform, outer: Transform): Transform {
  return [apply(outer, i, 0), apply(outer, j, 0), apply(outer, k, 0), apply(outer, origin, 1)];
}
