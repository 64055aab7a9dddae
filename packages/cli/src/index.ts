export { runCliMain } from "./process.ts";
export { run } from "./run.ts";
export { EXIT } from "./terminal/errors.ts";
export type { Io } from "./terminal/io.ts";
