/** Starts an HTTP server, and prints the modules that the process has loaded. */
import { Session } from "node:inspector";
import { HttpServer } from "../../src/api/http/http-server.ts";
import { API_LIMITS } from "../../src/api/limits.ts";

const server = await HttpServer.create({ limits: API_LIMITS, onFailure: () => undefined });
server.app.get("/", () => "");
await server.listen({ host: "127.0.0.1", port: 0 });
await server.close();
// Enabling the debugger reports every script that has been loaded.
const session = new Session();
session.connect();
session.on("Debugger.scriptParsed", ({ params }) => process.stdout.write(`${params.url}\n`));
session.post("Debugger.enable");
