import { importWithVariableVersion } from "./variable-version.ts";

await importWithVariableVersion("./activation-suite.ts");
