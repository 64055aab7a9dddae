/** Converts the lengths and angles of a QIF file to nanometres and millidegrees. */
import { InputError } from "@touchmark/client";
import { childAt, descendants, malformedInput, type XmlElement } from "../xml/xml-document.ts";
import { type Fraction, fraction, multiply, parseDecimal } from "./fraction.ts";

export type Dimension = "length" | "angle";

/** The ledger's finest unit of each dimension. */
export const BASE_UNITS = { length: "nm", angle: "mdeg" } as const;

const METRE = fraction(10n ** 9n);
/** The only factor that is not exact: 180,000 / π, to 20 digits. */
const RADIAN = fraction(57_295_779_513_082_320_877n, 10n ** 15n);

/** Each unit's size in base units, and the pattern of its names. */
const KNOWN_UNITS: readonly (readonly [Dimension, RegExp, Fraction])[] = [
  ["length", /^(?:[uµμ]m|microns?|micromet(?:er|re)s?)$/i, fraction(1_000n)],
  ["length", /^(?:mm|millimet(?:er|re)s?)$/i, fraction(1_000_000n)],
  ["length", /^(?:cm|centimet(?:er|re)s?)$/i, fraction(10_000_000n)],
  ["length", /^(?:m|met(?:er|re)s?)$/i, METRE],
  ["length", /^(?:in|inch|inches)$/i, fraction(25_400_000n)],
  ["angle", /^(?:deg|degrees?)$/i, fraction(1_000n)],
  ["angle", /^(?:rad|radians?)$/i, RADIAN],
];

const DIMENSIONS = {
  length: { element: "LinearUnit", attribute: "linearUnit", si: METRE, assumed: "mm" },
  angle: { element: "AngularUnit", attribute: "angularUnit", si: RADIAN, assumed: "deg" },
} as const;

function knownSize(dimension: Dimension, name: string): Fraction | undefined {
  return KNOWN_UNITS.find(([it, pattern]) => it === dimension && pattern.test(name))?.[2];
}

export class QifUnits {
  /** The units that were used although neither the file nor the user named them. */
  readonly assumed = new Set<string>();
  private readonly source: string;
  private readonly declared: XmlElement | undefined;
  private readonly named: Record<Dimension, ReadonlyMap<string | undefined, readonly XmlElement[]>>;
  private readonly fallbacks: readonly string[];

  /** `fallbacks` apply to a dimension for which the file declares no unit. */
  constructor(source: string, root: XmlElement, fallbacks: readonly string[]) {
    const unknown = fallbacks.find((name) => !KNOWN_UNITS.some(([, pattern]) => pattern.test(name)));
    if (unknown !== undefined) {
      throw new InputError(
        `unknown unit ${JSON.stringify(unknown)}`,
        "Use um, mm, cm, m or in for lengths, and deg or rad for angles, such as in,deg.",
      );
    }
    this.source = source;
    this.declared = childAt(root, "FileUnits");
    const byName = (dimension: Dimension) =>
      Map.groupBy(
        descendants(this.declared, DIMENSIONS[dimension].element),
        (it) => childAt(it, "UnitName")?.text,
      );
    this.named = { length: byName("length"), angle: byName("angle") };
    this.fallbacks = fallbacks;
  }

  /** The number in an element, in the dimension's base unit. */
  read(element: XmlElement, dimension: Dimension): Fraction {
    const name = element.attributes.get(DIMENSIONS[dimension].attribute);
    const size = name === undefined ? this.primarySize(dimension) : this.namedSize(element, dimension, name);
    return multiply(this.number(element), size);
  }

  private number(element: XmlElement): Fraction {
    const text = JSON.stringify(element.text.slice(0, 40));
    return (
      parseDecimal(element.text) ?? this.fail(element, `<${element.name}> is ${text}, which is not a number`)
    );
  }

  private primarySize(dimension: Dimension): Fraction {
    const { element, assumed, si } = DIMENSIONS[dimension];
    const primary = childAt(this.declared, "PrimaryUnits");
    // The PMI units, if there are any, apply to characteristics.
    const unit = childAt(primary, `PMI${element}`) ?? childAt(primary, element);
    if (unit !== undefined) return this.declaredSize(unit, dimension);
    const name = this.fallbacks.find((it) => knownSize(dimension, it) !== undefined);
    if (name === undefined) this.assumed.add(assumed);
    return knownSize(dimension, name ?? assumed) ?? si;
  }

  private namedSize(value: XmlElement, dimension: Dimension, name: string): Fraction {
    const unit = this.named[dimension].get(name)?.[0];
    if (unit !== undefined) return this.declaredSize(unit, dimension);
    return knownSize(dimension, name) ?? this.fail(value, `the unit ${JSON.stringify(name)} is not declared`);
  }

  /** A known name takes precedence, because the factor that a file gives for degrees cannot be exact. */
  private declaredSize(unit: XmlElement, dimension: Dimension): Fraction {
    const name = childAt(unit, "UnitName")?.text ?? "";
    const known = knownSize(dimension, name);
    if (known !== undefined) return known;
    const element = childAt(unit, "UnitConversion", "Factor");
    const factor = element && this.number(element);
    if (factor === undefined || factor.numerator <= 0n) {
      return this.fail(unit, `the unit ${JSON.stringify(name)} needs a positive conversion factor`);
    }
    return multiply(factor, DIMENSIONS[dimension].si);
  }

  private fail({ line }: XmlElement, problem: string): never {
    throw malformedInput(this.source, line, problem, "Export the QIF file again.");
  }
}
