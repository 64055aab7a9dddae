import type { AuthenticitySubject, PassportSource, Product, TrustPoint } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import type { ComponentType } from "preact";

/** What differs between the passport that a node serves and the static passport. */
export interface Site {
  readonly kind: "node" | "static";
  /** The page that shows a unit's parties all of its passport. */
  readonly partyHrefOf?: (subject: AuthenticitySubject) => string;
  readonly trusted: TrustPoint;
  /** The address of a unit's passport, for links. */
  hrefOf(unit: Id<"unit">): string;
  /** The address for a QR code. Undefined if the page has none that another device could open. */
  publicUrlOf(product: Product): string | undefined;
  /** Absent from the static passport, which is one small file. */
  readonly Model?: ComponentType<{ readonly product: Product; readonly source: PassportSource }>;
}
