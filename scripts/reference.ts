/** `pnpm reference`: generates docs/reference in this checkout. */
import { join } from "node:path";
import { writeReference } from "./reference/write.ts";

console.log(writeReference(join(import.meta.dirname, "..")).join("\n"));
