/** Checks the Python example with a client for only the routes that it imports. A long test generates all of them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { startQuickStart } from "./quick-start.ts";

const TOOLS = process.env["PYTHON_CLIENT_TOOLS"];
const EXAMPLES = join(import.meta.dirname, "../../../../examples/integrations/clients");
const SCRIPT = readFileSync(join(EXAMPLES, "order.py"), "utf8");

interface Document {
  readonly paths: Record<string, Record<string, { readonly operationId: string }>>;
  readonly components: { readonly schemas: Record<string, unknown> };
}

function withUsedRoutes(document: Document): Document {
  const isUsed = (id: string) => SCRIPT.includes(`${id.replaceAll(/[A-Z]/g, "_$&").toLowerCase()}.sync`);
  const paths = Object.entries(document.paths).filter(([, methods]) =>
    Object.values(methods).some((it) => isUsed(it.operationId)),
  );
  const schemas: Record<string, unknown> = {};
  const addSchemasOf = (value: unknown): void => {
    for (const [, name = ""] of JSON.stringify(value).matchAll(/#\/components\/schemas\/(\w+)/g)) {
      schemas[name] = document.components.schemas[name];
      addSchemasOf(schemas[name]);
    }
  };
  addSchemasOf(paths);
  return { ...document, paths: Object.fromEntries(paths), components: { ...document.components, schemas } };
}

export async function expectTypedPythonClient({
  directory,
  shell,
}: Awaited<ReturnType<typeof startQuickStart>>): Promise<void> {
  const files = {
    "openapi.json": JSON.stringify(withUsedRoutes(JSON.parse(await shell("curl -s $MIA/v1/openapi.json")))),
    "order.py": SCRIPT,
    "wrong.py": SCRIPT.replace("sent.shipment", "sent.lot").replace("received.lots[0]", "received.lots"),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const run = (line: string) => shell(TOOLS === undefined ? line : `PATH="${TOOLS}/bin:$PATH" ${line}`);
  await run(
    `openapi-python-client generate --path openapi.json --meta none --output-path touchmark --fail-on-warning --config "${EXAMPLES}/python.yaml"`,
  );
  expect((await run("mypy --strict order.py wrong.py || true")).match(/^.*error:.*$/gm)).toEqual([
    expect.stringMatching(/^wrong.py.*"ShipmentDespatchResult" has no attribute "lot"/),
    expect.stringMatching(/^wrong.py.*incompatible type "list\[str\]"; expected "str"/),
  ]);
  expect(await run("python order.py")).toContain("PO2001: received 500 pcs");
}
