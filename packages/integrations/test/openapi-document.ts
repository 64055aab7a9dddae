import { taskAndReadRoutes } from "../src/tasks/integration.ts";
import { openApiDocument } from "../src/tasks/openapi.ts";
import { uploadOperations } from "../src/tasks/uploads.ts";
import { requestOperation } from "../src/tasks/writes.ts";

function notServed(): never {
  throw new Error("these routes are only described, not served");
}

/** Asking the server would change its counters and rate limits, and needs its node. */
export async function fullDocument() {
  const others = [
    requestOperation({ find: notServed }, [""]),
    ...uploadOperations({ add: notServed, get: notServed }, [""]),
  ];
  return openApiDocument([...(await taskAndReadRoutes()), ...others], "", []);
}
