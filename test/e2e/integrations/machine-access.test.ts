/** What a machine's key can read on a node in members mode. */
import { join } from "node:path";
import { idFromText, idToText, isRejection } from "@touchmark/core";
import {
  designVersions,
  files,
  jobs,
  licences,
  lots,
  machines,
  orders,
  storeKey,
  units,
} from "@touchmark/state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../../../packages/cli/test/support/test-io.ts";
import { Factory } from "./support/gateway.ts";

let factory: Factory;
let ids: Readonly<Record<"own" | "sibling" | "rival" | "order" | "file", string>>;

beforeAll(async () => {
  factory = await Factory.start();
  await factory.publish("Hub", "--policy licensed --material PLA=40g..60g");
  await factory.publish("Pin");
  await factory.run("production machine create second --model P1 --process fdm --material PLA --as mia");
  ids = {
    own: await factory.openJob("Hub"),
    sibling: await factory.openJob("Pin", "--machine second --as mia"),
    rival: await factory.openJob("Pin", "--as max"),
    order: (await factory.json("order create Pin --maker mia --quantity 1 --price 10 --as cy --yes")).order,
    file: (await factory.json(`file create ${factory.write("secret.txt", "prices")} --as mia`)).file,
  };
});

afterAll(() => factory.stop());

test("a machine cannot read its owner's money, orders or files, or the jobs of other machines", async () => {
  const { sibling, rival, order, file } = ids;
  for (const command of ["pay balance mia", `order show ${order}`, `file show ${file}`]) {
    await factory.run(`${command} --as mia`);
    expect((await factory.devnet.attempt(`${command} --as mia-printer`)).code, command).toBe(EXIT.denied);
  }
  const api = await factory.apiOf("mia-printer");
  const prove = (job: string) => {
    const id = idFromText("job", job);
    return api.proofs(isRejection(id) ? [] : [storeKey(jobs, id)]);
  };
  expect(await prove(ids.own)).toHaveLength(1);
  for (const job of [sibling, rival])
    await expect(prove(job)).rejects.toMatchObject({ code: "ACCESS_DENIED" });
  for (const entity of [orders, lots, units])
    await expect(api.list<unknown, unknown>(entity)).rejects.toMatchObject({ code: "ACCESS_DENIED" });
  // Anyone can list the unencrypted files of listed designs.
  const listed = (await api.list(files)).items.map((it) => it.record);
  expect(listed.filter((it) => it.plainDigest !== undefined || it.attachedTo === undefined)).toEqual([]);
  expect((await api.list(jobs)).items.map((it) => idToText("job", it.id))).toEqual([ids.own]);
  expect((await api.list(machines)).items.map((it) => it.record.serial)).toEqual(["mia-printer"]);
  expect((await api.list(licences)).items).toHaveLength(1);
});

test("a machine cannot list the designs that its owner is privately linked to", async () => {
  const [owner, machine] = [await factory.apiOf("mia"), await factory.apiOf("mia-printer")];
  // A client signs in only when a route requires it, and the list of versions is public.
  await owner.list(machines);
  const [own] = (await machine.list(machines)).items;
  const of = own === undefined ? "" : idToText("acct", own.record.owner);
  expect((await owner.list(designVersions, { of })).items).not.toEqual([]);
  expect((await machine.list(designVersions, { of })).items).toEqual([]);
});

test("a machine fetches its licensed file, and starts and finishes its job, with its own key only", async () => {
  const version = (await factory.events("job.opened"))[0]?.version;
  await factory.run(`file download ${version} --out ${join(factory.directory, "hub.step")} --as mia-printer`);
  await factory.run(`production job start ${ids.own} --as mia-printer`);
  expect(await factory.run(`production job finish ${ids.own} --as mia-printer`)).toContain("HUB-1");
});

test("a machine's token ends when its key is replaced", async () => {
  const api = await factory.apiOf("second");
  expect((await api.list(jobs)).items).toHaveLength(1);
  await factory.run(`production job cancel ${ids.sibling} --as mia`);
  await factory.run("production machine rotate second --as mia");
  await expect(api.list(jobs)).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });
});

test("the owner sees the fault that its machine reported", async () => {
  await factory.run(
    'chain op machine reportCondition --level fault --code E7 --text "Nozzle clogged" --observed-at +1s --as mia-printer',
  );
  expect(await factory.run("production machine conditions mia-printer --as mia")).toMatch(
    /fault +E7 .*Nozzle clogged/,
  );
});
