import type { Module } from "@touchmark/engine";
import { correctPart, mapParts, registerParts, setBill, shareParts, unmapPart } from "./parts.ts";

/** A company's parts, their bills and its suppliers' numbers. */
export const partsModule = {
  name: "parts",
  operations: {
    "part.register": registerParts,
    "part.correct": correctPart,
    "part.setBill": setBill,
    "part.share": shareParts,
    "part.map": mapParts,
    "part.unmap": unmapPart,
  },
  timers: [],
} as const satisfies Module;
