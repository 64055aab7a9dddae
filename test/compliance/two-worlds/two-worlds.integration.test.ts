/** Two chains differ only in Mia's confidential facts. An outsider must get the same answers from both. */
import { DatabaseSync } from "node:sqlite";
import { reputationPairs } from "@touchmark/state";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { type OnFinished, onFileFinished } from "../../../packages/node/test/execution/threads.ts";
import { Viewer } from "../../../packages/services/test/api/member-viewer.ts";
import { compare } from "./compare.ts";
import { NEIGHBOURS, type Reader } from "./outsider.ts";
import { World } from "./world.ts";

const afterFile = onFileFinished();
let worlds: readonly World[] = [];

async function buildWorlds(onFinished: OnFinished): Promise<readonly World[]> {
  return [await World.build(1, onFinished), await World.build(2, onFinished)];
}

beforeAll(async () => {
  worlds = await buildWorlds(afterFile);
});

/** Changes a declaration or a method until the test ends. */
function plant<T extends object, K extends keyof T>(target: T, name: K, value: T[K]): void {
  const original = target[name];
  target[name] = value;
  onTestFinished(() => void Object.assign(target, { [name]: original }));
}

async function leaksTo(reader: Reader, only: RegExp, compared = worlds): Promise<string> {
  return (await compare(compared, reader, only)).differences.join("\n");
}

const ON_LABELS = ["boards", "open", "openJob", "powder", "restricted"];

test.each([
  ["stranger", []],
  ["customer", ON_LABELS],
  // The rival names these shipments and this order in its own refused transactions.
  ["rival", [...ON_LABELS, "inbound", "outbound", "outsideSupply"].sort((a, b) => (a < b ? -1 : 1))],
] as const)(
  "N-870 a %s gets the same answers in both worlds, and no id beyond its labels",
  async (reader, ids) => {
    const { differences, known } = await compare(worlds, reader);
    expect.soft(differences).toEqual([]);
    const isConfidential = (name: string) =>
      name.startsWith("secret") ||
      /^(?:unit|lot|job|seal|ordr|licn|cert|pord|ship)1/.test(worlds[1]?.id(name) ?? "");
    expect(known.filter(isConfidential)).toEqual(ids);
  },
);

test("the comparison finds the customer if the pairs of companies have guessable positions", async () => {
  plant(reputationPairs, "position", "plain");
  const leaks = await leaksTo("stranger", new RegExp(NEIGHBOURS), await buildWorlds(onTestFinished));
  expect(leaks).toMatch(/reputationPairs {"who":"Cy","side":"buyer".*exists = true/);
});

test("the comparison finds the output and the defects if the feed has the events of production", async () => {
  const { canSeeEvent } = Viewer.prototype;
  plant(Viewer.prototype, "canSeeEvent", function (this: Viewer, event) {
    return ["unit.made", "job.inspected"].includes(event.kind) || canSeeEvent.call(this, event);
  });
  expect(await leaksTo("stranger", /GET \/v1\/events/)).toMatch(/defect = Cracked.*serial = B-3/s);
});

test("the comparison finds an offer's price if a customer counts as a member", async () => {
  for (const world of worlds) {
    const { service } = world.node.server;
    const viewerOf = service.viewerOf.bind(service);
    // Ivo is a verified business that takes no part in the story.
    plant(service, "viewerOf", (it) => viewerOf(it.kind === "member" ? world.caller("Ivo") : it));
  }
  expect(await leaksTo("customer", /GET \/v1\/offers/)).toContain("unitPrice = 901");
});

test("the comparison finds a private design if the shop lists it", async () => {
  const { prepare } = DatabaseSync.prototype;
  plant(DatabaseSync.prototype, "prepare", function (this: DatabaseSync, sql: string) {
    return prepare.call(this, sql.replace("is_listed = 1", "true"));
  });
  const leaks = await leaksTo("stranger", /search\/designs/, await buildWorlds(onTestFinished));
  expect(leaks).toContain("price = 71");
});
