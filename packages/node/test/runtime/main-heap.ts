import { getHeapStatistics } from "node:v8";
import { limitMainHeap } from "../../src/runtime/heaps.ts";

limitMainHeap();
process.stdout.write(`${getHeapStatistics().heap_size_limit}\n`);
