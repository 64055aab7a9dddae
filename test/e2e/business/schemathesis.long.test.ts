/** Schemathesis generates valid and invalid requests from the OpenAPI document of a node with data. */
import { getOpenApi, streamEvents } from "@touchmark/api";
import { bytesToHex } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { casesOf } from "../../support/access-cases.ts";
import { ANONYMOUS, World } from "../../support/access-world.ts";
import { privateDevnet, scratchFile } from "../../support/devnet.ts";
import { installSchemathesis, runSchemathesis } from "../integrations/support/schemathesis.ts";

const { EXAMPLES = "25" } = process.env;

interface Document {
  readonly paths: Record<string, Record<string, { parameters?: { name: string; schema: unknown }[] }>>;
}

const devnet = await privateDevnet("manufacturing");
const world = new World(devnet);
let documentPath = "";

/** An id has a checksum, so a generated one never reaches a handler. This adds existing ids as alternatives. */
async function documentWithIds(): Promise<Document> {
  const document = (await world.get(ANONYMOUS, getOpenApi.path)).json as Document;
  for (const [name, { path, more }] of await casesOf(world)) {
    const [method = "", template = ""] = name.split(" ");
    const urls = [path, ...more].map((it) => new URL(it, devnet.url));
    for (const parameter of document.paths[template]?.[method.toLowerCase()]?.parameters ?? []) {
      const at = template.split("/").indexOf(`{${parameter.name}}`);
      const known = urls.flatMap(
        (it) => it.pathname.split("/")[at] ?? it.searchParams.getAll(parameter.name),
      );
      if (known.length > 0)
        parameter.schema = { anyOf: [{ enum: [...new Set(known)].slice(0, 3) }, parameter.schema] };
    }
  }
  return document;
}

beforeAll(async () => {
  await installSchemathesis();
  await world.prepare();
  documentPath = scratchFile("openapi.json", JSON.stringify(await documentWithIds()));
});

afterAll(() => devnet.stop());

async function signIn(name: string): Promise<string> {
  const { api } = await devnet.actors.as(name);
  return `Bearer ${bytesToHex((await api.signIn(await devnet.actors.signer(name))).token)}`;
}

test.each(["cy", ANONYMOUS])(
  "generated requests from %s cause no 5xx response and no restart",
  async (caller) => {
    const headers = caller === ANONYMOUS ? {} : { authorization: await signIn(caller) };
    const args = [
      ...[documentPath, "--url", devnet.url, "--checks", "not_a_server_error"],
      ...["--phases", "coverage,fuzzing", "--max-examples", EXAMPLES],
      // The response to a valid subscription never ends.
      ...["--exclude-path", streamEvents.path],
      ...Object.entries(headers).flatMap((it) => ["--header", it.join(":")]),
    ];
    await runSchemathesis(args);
    const metrics = await (
      await fetch(`http://127.0.0.1:${devnet.actors.devnet.portBase + 3}/metrics`)
    ).text();
    expect(metrics).toContain("touchmark_service_restarts_total");
    expect(metrics).not.toMatch(/^touchmark_service_restarts_total\S* [1-9]/m);
    expect(metrics).not.toContain('touchmark_api_responses_total{status="5');
    const { status } = await fetch(`${devnet.url}/v1/status`, { headers });
    expect(status, "The token must outlast the run. Lower EXAMPLES, and vary SEED.").toBe(200);
  },
);
