/** Reads one model part of a 3MF file into objects and build items. */
import { type LengthUnit, MILLIMETRES_PER_UNIT } from "./measurements.ts";
import type { Point } from "./mesh.ts";
import { decimalOf, ModelDefect, quote } from "./model-defect.ts";
import { attributeOf, requireAttribute, type XmlElement, type XmlHandler } from "./xml-part.ts";
import { partKey } from "./zip-archive.ts";

const SCHEMAS = "http://schemas.microsoft.com/3dmanufacturing";
const CORE = `${SCHEMAS}/core/2015/02`;
const PRODUCTION = `${SCHEMAS}/production/2015/06`;
const BEAM_LATTICE = `${SCHEMAS}/beamlattice/2017/02`;
/** Extensions under which the vertices still describe the model's size. */
const MEASURABLE_EXTENSIONS: readonly string[] = [
  CORE,
  PRODUCTION,
  BEAM_LATTICE,
  `${SCHEMAS}/beamlattice/balls/2020/07`,
  `${SCHEMAS}/material/2015/02`,
  `${SCHEMAS}/slice/2015/07`,
  `${SCHEMAS}/trianglesets/2021/07`,
];

const UNITS: ReadonlyMap<string, LengthUnit> = new Map([
  ["micron", "um"],
  ["millimeter", "mm"],
  ["centimeter", "cm"],
  ["inch", "in"],
  ["foot", "ft"],
  ["meter", "m"],
]);

/** The core elements that each core element may contain. `document` stands for the top level. */
const CHILDREN: ReadonlyMap<string, readonly string[]> = new Map([
  ["document", ["model"]],
  ["model", ["metadata", "resources", "build"]],
  ["resources", ["object", "basematerials"]],
  ["basematerials", ["base"]],
  ["object", ["metadatagroup", "mesh", "components"]],
  ["metadatagroup", ["metadata"]],
  ["mesh", ["vertices", "triangles"]],
  ["vertices", ["vertex"]],
  ["triangles", ["triangle"]],
  ["components", ["component"]],
  ["build", ["item"]],
  ["item", ["metadatagroup"]],
]);
const EXTENSION = "extension";

/** Vertices and triangles stay in memory, because each transformed copy is measured separately. */
const VERTICES_MAX = 10_000_000;
export const TRIANGLES_MAX = 20_000_000;
/** Objects, components, build items and metadata entries together. */
const RECORDS_MAX = 100_000;
const NAME_LENGTH_MAX = 1_024;
const VERTICES_INITIAL = 8;

/** What all model parts of one file have used of the limits. */
export interface ModelUsage {
  vertices: number;
  records: number;
  triangles: number;
}

/** An affine map, as the images of the three unit vectors and of the origin. */
export type Transform = readonly [x: Point, y: Point, z: Point, origin: Point];

export const IDENTITY: Transform = [
  [1, 0, 0],
  [0, 1, 0],
  [0, 0, 1],
  [0, 0, 0],
];

/** A build item or a component: a transformed copy of an object. */
export interface Placement {
  readonly part: string;
  readonly objectId: number;
  readonly transform: Transform;
}

export class ModelObject {
  readonly type: string;
  readonly components: Placement[] = [];
  /** Three vertex indexes for each triangle. */
  readonly corners: number[] = [];
  vertexCount = 0;
  hasBeams = false;
  private coordinates = new Float32Array(3 * VERTICES_INITIAL);

  constructor(type: string) {
    this.type = type;
  }

  addVertex(point: Point): void {
    if (3 * this.vertexCount === this.coordinates.length) {
      const larger = new Float32Array(Math.min(2 * this.coordinates.length, 3 * VERTICES_MAX));
      larger.set(this.coordinates);
      this.coordinates = larger;
    }
    this.coordinates.set(point, 3 * this.vertexCount++);
  }

  vertex(index: number): Point {
    const { coordinates } = this;
    return [coordinates[3 * index] ?? 0, coordinates[3 * index + 1] ?? 0, coordinates[3 * index + 2] ?? 0];
  }
}

function readIndex(element: XmlElement, name: string): number {
  const text = requireAttribute(element, name).trim();
  if (!/^\+?\d{1,10}$/.test(text)) {
    throw new ModelDefect(`"${name}" must be a whole number, but is ${quote(text)}`);
  }
  return Number(text);
}

function readFinite(text: string): number {
  const value = decimalOf(text.trim());
  if (!Number.isFinite(value)) throw new ModelDefect(`${quote(text)} is not a finite number`);
  return value;
}

export class ModelPart implements XmlHandler {
  readonly objects = new Map<number, ModelObject>();
  readonly items: Placement[] = [];
  /** False if the part requires an extension that changes the shape in a way that this reader does not know. */
  isMeasurable = true;
  /** The unit of the lengths in `objects` and `items`. It is that of the root part. */
  unit: LengthUnit | undefined;
  private readonly key: string;
  private readonly usage: ModelUsage;
  private readonly path: string[] = [];
  /** The elements and metadata names that may occur only once, and have occurred. */
  private readonly seen = new Set<string>();
  private scale = 1;
  private object = new ModelObject("other");

  constructor(key: string, usage: ModelUsage, rootUnit?: LengthUnit) {
    this.unit = rootUnit;
    this.key = key;
    this.usage = usage;
  }

  open(element: XmlElement): void {
    const parent = this.path.at(-1) ?? "document";
    if (parent === EXTENSION || (element.uri !== CORE && parent !== "document")) {
      if (element.uri === BEAM_LATTICE && element.local === "beam") this.object.hasBeams = true;
      this.path.push(EXTENSION);
      return;
    }
    if (element.uri !== CORE) throw new ModelDefect(`the root element is not in the namespace ${CORE}`);
    if (CHILDREN.get(parent)?.includes(element.local) !== true) {
      throw new ModelDefect(`the element ${quote(element.local)} is not allowed in <${parent}>`);
    }
    if (attributeOf(element, "xml:space") !== undefined) throw new ModelDefect("3MF forbids xml:space");
    this.path.push(element.local);
    this.readElement(element, parent);
  }

  close(): void {
    if (this.path.pop() !== "model") return;
    const missing = ["<resources>", "<build>"].find((it) => !this.seen.has(it));
    if (missing !== undefined) throw new ModelDefect(`the model has no ${missing}`);
  }

  private readElement(element: XmlElement, parent: string): void {
    switch (element.local) {
      case "vertex":
        return this.readVertex(element);
      case "triangle":
        return this.readTriangle(element);
      case "model":
        return this.readModel(element);
      case "resources":
      case "build":
        return this.requireFirst(`<${element.local}>`);
      case "metadata": {
        const name = requireAttribute(element, "name");
        if (name.length > NAME_LENGTH_MAX) throw new ModelDefect(`the name ${quote(name)} is too long`);
        if (parent === "model") this.requireFirst(name, `the metadata ${quote(name)}`);
        return;
      }
      case "object":
        return this.readObject(element);
      case "vertices":
      case "triangles":
        // The 3MF schema allows attributes from other namespaces on most elements, but not on these two.
        if (Object.values(element.attributes).some((it) => it.prefix !== "xmlns")) {
          throw new ModelDefect(`<${element.local}> may not have attributes`);
        }
        return;
      case "component":
        this.object.components.push(this.readPlacement(element));
        return;
      case "item":
        this.items.push(this.readPlacement(element));
        return;
    }
  }

  private requireFirst(name: string, description = name): void {
    if (this.seen.has(name)) throw new ModelDefect(`${description} occurs twice`);
    this.countRecord();
    this.seen.add(name);
  }

  private countRecord(): void {
    if (++this.usage.records > RECORDS_MAX) {
      throw new ModelDefect(`the file has more than ${RECORDS_MAX} objects, components and metadata entries`);
    }
  }

  private readModel(element: XmlElement): void {
    this.requireFirst("<model>");
    const name = attributeOf(element, "unit") ?? "millimeter";
    const unit = UNITS.get(name);
    if (unit === undefined) throw new ModelDefect(`the unit ${quote(name)} is unknown`);
    this.unit ??= unit;
    this.scale = MILLIMETRES_PER_UNIT[unit] / MILLIMETRES_PER_UNIT[this.unit];
    const required = attributeOf(element, "requiredextensions")?.match(/\S+/g) ?? [];
    this.isMeasurable = required.every((prefix) => MEASURABLE_EXTENSIONS.includes(element.ns[prefix] ?? ""));
  }

  private readObject(element: XmlElement): void {
    const id = readIndex(element, "id");
    if (this.objects.has(id)) throw new ModelDefect(`two objects have the id ${id}`);
    this.countRecord();
    this.object = new ModelObject(attributeOf(element, "type") ?? "model");
    this.objects.set(id, this.object);
  }

  private readVertex(element: XmlElement): void {
    if (++this.usage.vertices > VERTICES_MAX) {
      throw new ModelDefect(`the file has more than ${VERTICES_MAX} vertices`);
    }
    const length = (name: string) => readFinite(requireAttribute(element, name)) * this.scale;
    this.object.addVertex([length("x"), length("y"), length("z")]);
  }

  private readTriangle(element: XmlElement): void {
    const { object, usage } = this;
    if (++usage.triangles > TRIANGLES_MAX) {
      throw new ModelDefect(`the file has more than ${TRIANGLES_MAX} triangles`);
    }
    for (const name of ["v1", "v2", "v3"]) {
      const index = readIndex(element, name);
      if (index >= object.vertexCount) {
        throw new ModelDefect(
          `a triangle uses vertex ${index}, but the mesh has ${object.vertexCount} vertices`,
        );
      }
      object.corners.push(index);
    }
  }

  private readPlacement(element: XmlElement): Placement {
    this.countRecord();
    const path = Object.values(element.attributes).find((it) => it.uri === PRODUCTION && it.local === "path");
    if (path !== undefined && path.value.length > NAME_LENGTH_MAX) {
      throw new ModelDefect(`the path ${quote(path.value)} is too long`);
    }
    const transform = attributeOf(element, "transform");
    return {
      part: path === undefined ? this.key : partKey(path.value),
      objectId: readIndex(element, "objectid"),
      transform: transform === undefined ? IDENTITY : this.readTransform(transform),
    };
  }

  private readTransform(text: string): Transform {
    const values = text.trim().split(/\s+/).map(readFinite);
    if (values.length !== 12) throw new ModelDefect(`a transform needs 12 numbers, but has ${values.length}`);
    const row = (index: number, scale: number): Point => {
      const [x = 0, y = 0, z = 0] = values.slice(3 * index);
      return [x * scale, y * scale, z * scale];
    };
    return [row(0, 1), row(1, 1), row(2, 1), row(3, this.scale)];
  }
}
