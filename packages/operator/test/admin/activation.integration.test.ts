import { importActivationSuite } from "./variable-version.ts";

await importActivationSuite();
