export { callRunningNode } from "./admin/admin-server.ts";
export { nodeCommands, runNode, runNodeMain } from "./program/program.ts";
