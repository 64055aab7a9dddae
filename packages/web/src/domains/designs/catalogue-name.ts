import { isEnabled } from "../../declarations/registry.ts";

export function catalogueName(): string {
  return isEnabled("shop") ? "Shop" : "Catalogue";
}
