export { EXIT, type ExitCode } from "./common/errors.ts";
export type { Io } from "./common/io.ts";
export { run } from "./program.ts";
