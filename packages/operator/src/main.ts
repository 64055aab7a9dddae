#!/usr/bin/env node
/** The entry point from which `touchmark-node` is bundled. */
import { limitMainHeap } from "@touchmark/node/runtime/heaps";

if (process.argv.includes("start")) limitMainHeap();
// Imported only now, so that the program is not loaded twice.
const { runNodeMain } = await import("./program/program.ts");
await runNodeMain();
