/** The records and files that the forms refer to. */
import { newKey, signerOf } from "@touchmark/client/keys";
import { idToText, must } from "@touchmark/core";
import { kits, machines, orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { requestValidator } from "@touchmark/tasks/internal/governance";
import {
  keyRequestToJson,
  requestAppointment,
  requestRecovery,
  requestRegistration,
} from "@touchmark/tasks/internal/identity";
import { scratchFile, type TestDevnet } from "../../../../test/support/devnet.ts";
import type { Records, Samples } from "./answers.ts";

const PURCHASE =
  '"Faceted planter" --maker mia --name Cy --street "Lindenallee 7" --town Potsdam --country DE';

async function requestFiles({ actors }: TestDevnet): Promise<Samples> {
  const [client, signer] = [await actors.as("dave"), signerOf(newKey())];
  const fileOf = (request: Parameters<typeof keyRequestToJson>[0]) =>
    new File([JSON.stringify(keyRequestToJson(request))], "request.json");
  const profile = {
    name: "Nia",
    country: "DE",
    registrar: actors.account("registrar"),
    signer: async () => signer,
  };
  return {
    "participant.approve: Application": fileOf(await requestRegistration(client, profile)),
    "Recovery request": fileOf(await requestRecovery(client, { participant: await client.me(), signer })),
    "Server request": fileOf(await requestAppointment(client, signer, actors.account("mia"))),
    "Validator request": fileOf(await requestValidator(client, { signer })),
  };
}

export async function prepareRecords(devnet: TestDevnet) {
  const create = async (key: string, line: string) =>
    must((await devnet.json(line))[key], `the ${key} of ${line}`);
  const terms = "--price 1 --policy open --material PLA=18g..22g --tolerance mass=18g..22g";
  const vers = await create(
    "version",
    `design create ${scratchFile("gear.dwg", "gear")} --title Gear ${terms} --as ada`,
  );
  const ordr = await create(
    "order",
    "order create Gear --maker mia --quantity 4 --price 5 --terms inspected --inspector ivo --as cy",
  );
  await devnet.run("service plan Gear --max-rate hours=1/1h --as ada");
  await devnet.run(`order accept ${ordr} --as mia`);
  await devnet.run("production job start Gear --stock --quantity 2 --machine mia-printer --as mia");
  await devnet.run("production job finish Gear --prefix STOCK --as mia");
  await devnet.run("unit transfer STOCK-2 --to sue --as mia");
  await devnet.run("unit accept STOCK-2 --as sue");
  // The order has units to inspect, a running job, and a unit that needs another job.
  const job = await create("job", `production job start ${ordr} --quantity 3 --machine mia-printer --as mia`);
  await devnet.run(`production job finish ${job} --quantity 2 --as mia`);
  await devnet.run("trade offer create Gear --price 5 --lead-time 7d --machine mia-printer --as mia");
  const purchase = async (last: string) => {
    const order = await create("order", `order buy ${PURCHASE} --as cy`);
    for (const step of ["order accept", "order mark-made", "unit seal attach --order", "order ship"])
      await devnet.run(`${step} ${order} --as mia`);
    await devnet.run(`${last} ${order} --as cy`);
    return order;
  };
  const mia = await devnet.actors.as("mia");
  const records: Records = {
    vers,
    ordr,
    job,
    acct: "max",
    mach: "mia-printer",
    unit: await devnet.labelOf("GEAR-1"),
    seal: "LONG-CABINET-HINGE-2",
    kit: idToText("kit", must((await mia.api.list(kits)).items[0], "a kit").id),
    lot: "PLA",
    pord: await create("purchase", "purchase create PO-1 --from Acme --line Gear=5 --as mia"),
    rfq: await create("rfq", "trade rfq create Gear --max-price 5 --as cy"),
    file: await create("file", `file create ${scratchFile("notes.txt", "notes")} --as mia`),
  };
  await devnet.run("part create WASHER --as mia");
  await devnet.run("production lot import WASHER 5 --as mia");
  await devnet.run("shipment despatch DN-71 --to Acme --part WASHER=5 --as mia");
  await devnet.run("key create counter --insecure-plain-keys");
  await devnet.run("service authorise STOCK-1 --to certifier --as mia");
  const ids: Readonly<Record<string, string>> = {
    ...records,
    machine: idToText("mach", (await resolve(mia, machines, "mia-printer")).id),
    unit: await create("unit", "service meter bind STOCK-1 --device counter --as certifier"),
    received: await purchase("order receive"),
    disputed: await purchase("dispute create --reason Cracked"),
  };
  const { out: reading } = await devnet.attempt(`service meter sign ${ids["unit"]} hours=0 --device counter`);
  const [planter] = (await resolve(mia, orders, `${ids["disputed"]}`)).record.units;
  return {
    records,
    ids,
    planter: idToText("unit", must(planter, "the disputed unit")),
    samples: {
      ...(await requestFiles(devnet)),
      Readings: new File([reading], "readings.jsonl"),
      Maker: "mia",
      "unit.seal: Slot": "body",
      "dispute: Slot": "body",
    },
  };
}
