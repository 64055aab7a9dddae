import type { EventDefinition, RefusalCode, Registry } from "@touchmark/engine";
import * as chain from "../../../engine/test/support/probe.ts";
import { MODULES } from "../../src/ledger/ledger.ts";

export { probe } from "../../../engine/test/support/probe.ts";

export function probeRegistry(codes: readonly RefusalCode[], events?: readonly EventDefinition[]): Registry {
  return chain.probeRegistry(codes, events, MODULES);
}
