/** Reads the characteristics of a QIF 2 or QIF 3 file, and its results per serial number. */

import { InputError } from "@touchmark/client";
import { type FileInput, readAllBytes } from "@touchmark/client/files";
import { childAt, descendants, malformedInput, parseXml, type XmlElement } from "../xml/xml-document.ts";
import { add, type Fraction, fraction, multiply, negate } from "./fraction.ts";
import { type Dimension, QifUnits } from "./qif-units.ts";

const MIB = 1024 * 1024;
const QIF_BYTES_MAX = 32 * MIB;

const ANGLE_TYPE = /^(?:Angle|AngleFrom|AngleBetween|AngularCoordinate|UserDefinedAngular)$/;
/** These types have no number, or one that is neither a length nor an angle. */
const UNSUPPORTED_TYPE = /^(?:UserDefined(?!Linear$|Angular$)|Thread|SurfaceTexture|Weld)/;

/** All values are in the base unit of their dimension. */
interface QifLimits {
  readonly nominal: Fraction;
  readonly lower: Fraction;
  readonly upper: Fraction;
}

export interface QifCharacteristic {
  readonly name: string;
  /** Undefined for a type that is not supported. */
  readonly dimension: Dimension | undefined;
  /** Undefined if the characteristic has no tolerance, or only one limit. */
  readonly limits: QifLimits | undefined;
  /** Whether a material condition can widen the tolerance. */
  readonly hasBonus: boolean;
}

export interface QifResult {
  readonly serial: string;
  /** The file's own verdict, if it has one. */
  readonly verdict: "PASS" | "FAIL" | undefined;
  /** By the characteristic's name. A characteristic can be measured more than once. */
  readonly values: ReadonlyMap<string, readonly Fraction[]>;
}

export interface QifDocument {
  readonly characteristics: readonly QifCharacteristic[];
  /** One for each serial number. */
  readonly results: readonly QifResult[];
  /** The lines of the results that do not name exactly one serial number. */
  readonly unidentifiedLines: readonly number[];
  readonly warnings: readonly string[];
}

/** `units` apply if the file declares none, for example `["in", "deg"]`. */
export async function readQif(
  { name, source }: FileInput,
  units: readonly string[] = [],
): Promise<QifDocument> {
  if (source.size > QIF_BYTES_MAX) {
    throw new InputError(
      `${name} is larger than ${QIF_BYTES_MAX / MIB} MiB`,
      "Export the results without point clouds, or in several files.",
    );
  }
  return new QifReader(name, parseXml(name, await readAllBytes(source.stream(0))), units).read();
}

interface PartialResult extends QifResult {
  verdict: QifResult["verdict"];
  readonly values: Map<string, Fraction[]>;
}

class QifReader {
  private readonly source: string;
  private readonly root: XmlElement;
  private readonly units: QifUnits;
  private readonly byId = new Map<string, XmlElement>();
  private readonly characteristics = new Map<XmlElement, QifCharacteristic>();

  constructor(source: string, root: XmlElement, units: readonly string[]) {
    this.source = source;
    this.root = root;
    this.units = new QifUnits(source, root, units);
  }

  read(): QifDocument {
    const { root, source } = this;
    if (root.name !== "QIFDocument") this.fail(root, `expected <QIFDocument>, found <${root.name}>`);
    const section = (name: string) => childAt(root, "Characteristics", name)?.children ?? [];
    const items = section("CharacteristicItems");
    // QIF 3 renamed several elements.
    const measured = childAt(root, "MeasurementsResults") ?? childAt(root, "Results");
    const components = descendants(measured, "ActualComponent");
    this.index([
      ...section("CharacteristicDefinitions"),
      ...section("CharacteristicNominals"),
      ...items,
      ...components,
    ]);
    this.readCharacteristics(items);
    const results = new Map<string, PartialResult>();
    const unidentifiedLines: number[] = [];
    for (const element of descendants(measured, "MeasurementResults")) {
      const serial = this.serialOf(element);
      if (serial === undefined) unidentifiedLines.push(element.line);
      else {
        const result = results.get(serial) ?? { serial, verdict: undefined, values: new Map() };
        results.set(serial, result);
        this.addResults(result, element);
      }
    }
    const assumed = [...this.units.assumed].join(" and ");
    const warning = `${source} does not state its units, so its values are read as ${assumed}. If that is wrong, give the QIF units.`;
    const characteristics = [...this.characteristics.values()];
    return {
      characteristics,
      results: [...results.values()],
      unidentifiedLines,
      warnings: assumed === "" ? [] : [warning],
    };
  }

  private index(elements: readonly XmlElement[]): void {
    for (const element of elements) {
      const id = element.attributes.get("id") ?? this.fail(element, `<${element.name}> has no id`);
      if (this.byId.has(id)) this.fail(element, `the id ${id} is used twice`);
      this.byId.set(id, element);
    }
  }

  private readCharacteristics(items: readonly XmlElement[]): void {
    const uses = new Map<string, number>();
    for (const item of items) {
      const type = item.name.replace(/CharacteristicItem$/, "");
      const given = childAt(item, "Name")?.text || descendants(item, "Designator")[0]?.text || type;
      // Names need not be unique. Unlike ids, the order of the items is the same in each run of a program.
      const use = (uses.get(given) ?? 0) + 1;
      uses.set(given, use);
      const nominal = this.follow(item, "CharacteristicNominalId");
      const definition = this.follow(nominal, "CharacteristicDefinitionId");
      const supported = ANGLE_TYPE.test(type) ? "angle" : "length";
      const dimension = UNSUPPORTED_TYPE.test(type) ? undefined : supported;
      this.characteristics.set(item, {
        name: use === 1 ? given : `${given} (${use})`,
        dimension,
        limits: dimension && (this.zoneOf(definition) ?? this.limitsOf(definition, nominal, dimension)),
        hasBonus: /^(?:MAXIMUM|LEAST)/.test(childAt(definition, "MaterialCondition")?.text ?? ""),
      });
    }
  }

  /** A geometric tolerance. A point's deviation from a profile has a sign, and all other deviations are positive. */
  private zoneOf(definition: XmlElement): QifLimits | undefined {
    const width = this.value(definition, "ToleranceValue", "length");
    if (width === undefined) return undefined;
    const nominal = fraction(0n);
    if (!definition.name.startsWith("PointProfile")) return { nominal, lower: nominal, upper: width };
    const upper = this.value(definition, "OuterDisposition", "length") ?? multiply(width, fraction(1n, 2n));
    return { nominal, lower: add(upper, negate(width)), upper };
  }

  private limitsOf(definition: XmlElement, nominal: XmlElement, dimension: Dimension): QifLimits | undefined {
    const tolerance = childAt(definition, "Tolerance");
    const min = this.value(tolerance, "MinValue", dimension);
    const max = this.value(tolerance, "MaxValue", dimension);
    if (min === undefined || max === undefined) return undefined;
    const target = this.value(nominal, "TargetValue", dimension);
    if (["true", "1"].includes(childAt(tolerance, "DefinedAsLimit")?.text ?? "")) {
      return { nominal: target ?? multiply(add(min, max), fraction(1n, 2n)), lower: min, upper: max };
    }
    return target && { nominal: target, lower: add(target, min), upper: add(target, max) };
  }

  /** Some exporters list an extra component without a serial number. */
  private serialOf(results: XmlElement): string | undefined {
    const ids = childAt(results, "ActualComponentIds")?.children ?? [];
    const [serial, other] = new Set(
      ids.flatMap((it) => childAt(this.target(it), "SerialNumber")?.text || []),
    );
    return other === undefined ? serial : undefined;
  }

  private addResults(result: PartialResult, element: XmlElement): void {
    const status = childAt(element, "InspectionStatus", "InspectionStatusEnum")?.text;
    if (status === "FAIL" || (status === "PASS" && result.verdict === undefined)) result.verdict = status;
    const parent = childAt(element, "MeasuredCharacteristics");
    const list = childAt(parent, "CharacteristicActuals") ?? childAt(parent, "CharacteristicMeasurements");
    for (const measurement of list?.children ?? []) {
      const { name, dimension } =
        this.characteristics.get(this.follow(measurement, "CharacteristicItemId")) ??
        this.fail(measurement, "<CharacteristicItemId> does not refer to a characteristic item");
      if (childAt(measurement, "Status", "CharacteristicStatusEnum")?.text === "FAIL") {
        result.verdict = "FAIL";
      }
      const value = dimension && this.value(measurement, "Value", dimension);
      if (value === undefined) continue;
      const values = result.values.get(name) ?? [];
      values.push(value);
      result.values.set(name, values);
    }
  }

  private value(parent: XmlElement | undefined, name: string, dimension: Dimension): Fraction | undefined {
    const element = childAt(parent, name);
    return element && this.units.read(element, dimension);
  }

  private follow(parent: XmlElement, name: string): XmlElement {
    return this.target(childAt(parent, name) ?? this.fail(parent, `<${parent.name}> has no <${name}>`));
  }

  private target(reference: XmlElement): XmlElement {
    const { name, text, attributes } = reference;
    if (attributes.has("xId")) {
      this.fail(reference, `<${name}> refers to another file, which is not supported`);
    }
    return (
      this.byId.get(text) ?? this.fail(reference, `<${name}> refers to the id ${text}, which does not exist`)
    );
  }

  private fail({ line }: XmlElement, problem: string): never {
    throw malformedInput(this.source, line, problem, "Export the plan and the results as one QIF file.");
  }
}
