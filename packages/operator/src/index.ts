export { callRunningNode } from "./admin/admin-server.ts";
export { runNode, runNodeMain } from "./program/program.ts";
