/** Starts an HTTP server, and prints the modules that the process has loaded. */
import { createRequire } from "node:module";
import { HttpServer } from "../../src/api/http/http-server.ts";
import { API_LIMITS } from "../../src/api/limits.ts";

const server = await HttpServer.create({ limits: API_LIMITS, onFailure: () => undefined });
server.app.get("/", () => "");
await server.listen({ host: "127.0.0.1", port: 0 });
await server.close();
const builtIn: unknown = Reflect.get(process, "moduleLoadList");
process.stdout.write(JSON.stringify([builtIn, Object.keys(createRequire(import.meta.url).cache)]));
