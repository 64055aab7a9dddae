export { runCliMain } from "./process.ts";
export { run } from "./program.ts";
export { EXIT, type ExitCode } from "./terminal/errors.ts";
export type { Io } from "./terminal/io.ts";
