import { appendFileSync, copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listHistory } from "@touchmark/api";
import { exportPassport, PassportProof, readPassport } from "@touchmark/client/light";
import { must, toId } from "@touchmark/core";
import { jobs, lots as lotRecords, parseToken, shipments } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { resolveVersion } from "@touchmark/tasks/internal";
import * as production from "@touchmark/tasks/internal/production";
import { describeEvent, recordTitle } from "@touchmark/tasks/internal/views";
import { expect } from "vitest";
import { taskStories } from "../../../../test/support/stories/story.ts";

const FLANGE_RESULTS = join(import.meta.dirname, "../../../../examples/integrations/qif/flange.qif");
const PLAIN = { "--as": "--insecure-plain-keys --as" };

taskStories("production", {
  async "a machine is registered, assessed, transferred and retired"(story) {
    const { machine } = await story.example(production.createMachine, PLAIN);
    expect(await story.read(production.listMachineConditions, { "mia-printer": `${machine}` })).toContain(
      "no conditions",
    );
    await story.example(production.rotateMachineKey, PLAIN);
    await story.example(production.suspendMachine);
    await story.example(production.resumeMachine);
    for (const end of [production.cancelMachineTransfer, production.rejectMachine]) {
      await story.example(production.transferMachine);
      await story.example(end);
    }
    await story.example(production.transferMachine);
    expect(await story.example(production.acceptMachine, PLAIN)).toEqual({ machine, key: "sls-7-3" });
    await story.example(production.retireMachine);
    expect(await story.json(`production machine show ${machine} --as max`)).toMatchObject({
      record: { status: "RETIRED" },
    });

    await story.example(production.updateMachine);
    expect(await story.run("production machine show mia-printer --as mia")).toContain("material:PETG");
    await story.example(production.calibrateMachine);
    await story.example(production.certifyMachine);
  },

  async "a lot is split, merged and sold, and the buyer pays once"(story) {
    await story.example(production.createLot);
    await story.example(production.cancelLot);
    await story.example(production.createLot);
    await story.example(production.splitLot);
    await story.example(production.mergeLots);
    await story.example(production.writeOffLot);
    const changes = await story.watchBalances("sue", "max");
    await story.interrupted("shipment despatch DN-1 --to max --lot ABS=6kg --price 10.80 --as sue");
    expect(await story.run("shipment show DN-1 --as max")).toMatch(/price.*10\.80/);
    await story.interrupted("shipment receive DN-1 --rejected ABS=1kg --as max");
    expect(await changes()).toEqual({ sue: 900, max: -900 });
    await story.run("production lot create ASA 1kg --as sue");
    await story.run("production lot create TPU 1kg --as sue");
    expect(
      await story.failure("shipment despatch DN-2 --to max --lot ASA --lot TPU --price 5 --as sue"),
    ).toContain("only one part or material");

    const { lot = "" } = await story.json("production lot create PLA 1kg --as sue");
    await story.example(production.blockLot, { lot1k3v9x2mq: lot });
    expect(await story.json(`production lot show ${lot} --as sue`)).toMatchObject({
      record: { status: "BLOCKED" },
    });
    expect(await story.run("inbox --as sue")).toContain("Stop using blocked material");
    await story.example(production.unblockLot, { lot1k3v9x2mq: lot });
  },

  async "a reversed batch returns its input, and frees its number and serial numbers"(story) {
    for (const part of ["BAR-4", "PEG-4"]) await story.run(`part create ${part} --as mia`);
    const { lot } = await story.json("production lot import BAR-4 50 --number HEAT-4 --as mia");
    const create = `production batch create PEG-4 4 --number LOT-2040 --serials PG-1..PG-4 --lot ${lot}=20 --as mia`;
    await story.run(create);
    expect(await story.example(production.reverseBatch)).toMatchObject({
      returnedLots: [expect.any(String)],
    });
    expect(await story.failure("production batch reverse LOT-2040 --reason Again --as mia")).toContain(
      "already been reversed",
    );
    await story.run(create);
    await story.read(production.showLot);
    await story.run(
      `production batch reverse LOT-2040 --serial PG-2 --return ${lot}=3 --reason Miscounted --as mia`,
    );
    expect(await story.run(`production trace ${lot} --as mia`)).toMatch(
      /10\D+in stock\D+23\D+split or merged\D+17\D+consumed/,
    );
  },

  async "a write-off is reversed, and a count and a consumption cover all lots of a batch"(story) {
    for (const part of ["BAR-71", "PEG-71"]) await story.run(`part create ${part} --as mia`);
    const { lot } = await story.json("production lot import BAR-71 50 --number HEAT-71 --as mia");
    await story.run("production lot write-off HEAT-71 20 --reason Rust --as mia");
    await story.example(production.restoreLot);
    expect(await story.example(production.countLot)).toMatchObject({ newLots: [expect.any(String)] });
    for (const scope of ["HEAT-71", `${lot} --single-lot`])
      expect(await story.json(`production lot count ${scope} 55 --reason Recount --as mia`)).toMatchObject({
        newLots: [],
      });
    const { lots: held } = await story.json("production lot quarantine HEAT-71 --reason Rust --as mia");
    expect(held).toHaveLength(2);
    expect(await story.json("production lot release HEAT-71 --as mia")).toMatchObject({ lots: held });
    await story.run("production batch create PEG-71 4 --number LOT-2071 --lot HEAT-71=45 --as mia");
    expect(await story.run(`production trace ${lot} --as mia`)).toMatch(
      /= 20\D+split or merged\D+30\D+consumed/,
    );
    const { lot: raw } = await story.json("production lot create RESIN-71 25kg --as sue");
    const count = `production lot count ${raw} 30kg --reason Recount --as sue`;
    expect(await story.json(count)).toMatchObject({ newLots: [expect.any(String)] });
    expect(await story.json(count)).toMatchObject({ newLots: [] });
    expect(await story.run(count)).not.toContain("newLots");
    expect(await story.run(`production lot quarantine ${raw} --quantity 2kg --as sue`)).toMatch(/Put 2\s?kg/);
  },

  async "a batch number selects the lots to which a correction applies"(story) {
    const mia = (command: string) => story.run(`production ${command} --as mia`);
    for (const part of ["BAR-72", "PEG-72"]) await story.run(`part create ${part} --as mia`);
    await mia("batch create BAR-72 20 --number HEAT-72 --serials B01..B20");
    await mia("lot split HEAT-72 10");
    await story.interrupted("production lot write-off HEAT-72 2 --serial B10..B11 --as mia");
    expect(await mia("lot restore HEAT-72 --serial B10..B11 --reason Found")).toContain("new lots");
    await mia("lot import BAR-72 20 --number HEAT-73");
    await mia("lot split HEAT-73 10");
    await mia("batch create PEG-72 4 --number LOT-2072 --lot HEAT-73=15");
    await mia("lot split LOT-2072 1");
    const amend =
      "production batch amend LOT-2072 --add HEAT-72=15 --return HEAT-73=15 --reason Bin --as mia";
    expect((await story.json(amend))["returnedLots"]).toHaveLength(2);
    expect(await mia("lot write-off HEAT-72 4")).toContain("leaves 1pcs");

    await mia("lot import BAR-72 20 --number HEAT-74");
    await mia("lot inspect HEAT-74 --verdict fail --quantity 5");
    await mia("lot quarantine HEAT-74");
    expect(await mia("lot release HEAT-74")).toContain("Released 15pcs");
    await mia("lot write-off HEAT-74 6");
    expect(await mia("stock --batch HEAT-74")).toMatch(/14pcs +OPEN/);

    const { lot } = await story.json("production lot import BAR-72 4 --number HEAT-75 --as mia");
    await mia("batch create PEG-72 1 --number LOT-2075 --lot HEAT-75=3");
    await mia("lot split HEAT-75 1");
    expect(await mia("lot inspect HEAT-75 --verdict fail")).toContain(
      `The goods came from HEAT-75 (${lot?.slice(0, 12)})`,
    );
    expect(await mia(`lot inspect ${lot} --verdict fail`)).toContain("It is empty");
  },

  async "a history shows an outside delivery and its return, but not their splits"(story) {
    await story.run("part create CAP-9 --as mia");
    const { lot } = await story.json("production lot import CAP-9 9 --number HEAT-9 --as mia");
    await story.run(`shipment despatch DN-9 --to Ems --lot ${lot}=4 --as mia`);
    await story.run("shipment receive DN-9 --reason Unwanted --as mia");
    const mia = await story.as("mia");
    const titlesOf = async (id: string) => {
      const { items } = await mia.api.call(listHistory, { id });
      return (await Promise.all(items.map((it) => describeEvent(mia, it.event, id)))).flatMap(
        (it) => it?.title ?? [],
      );
    };
    const [, delivered = ""] = (
      await production.traceGoods(mia, `${lot}`, { direction: "forward" })
    ).nodes.keys();
    expect(await titlesOf(`${lot}`)).toEqual(["Delivered outside the network", "Batch recorded"]);
    expect(await titlesOf(delivered)).toEqual(["Returned from outside", "Delivered outside the network"]);
    expect(await recordTitle(mia, delivered)).toBe("Outside delivery of 4pcs of batch HEAT-9");
  },

  async "a contractor records a deviation that the part's owner has approved"(story) {
    for (const part of ["BAR-36", "PEG-36"]) await story.run(`part create ${part} --as mia`);
    await story.run("part bill set PEG-36 BAR-36=1 --as mia");
    await story.run("part share BAR-36 PEG-36 --with max --may-make --as mia");
    await story.example(production.approveDeviation);
    await story.run("production lot import mia/BAR-36 50 --number HEAT-36 --as max");
    await story.run(
      "production batch create mia/PEG-36 4 --number LOT-3600 --lot HEAT-36=5 --deviation Offcut --as max",
    );
    expect(await story.read(production.showDeviation)).toContain("Offcut");
  },

  async "a batch takes the lots that are named, and its bill decides what is left out"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["BAR", "NUT", "PEG", "PIN"]) await run(`part create ${part}`);
    await run("part bill set PEG BAR=2..4 NUT=1");
    for (const it of ["BAR 50 --number B-1", "BAR 50 --number B-2", "NUT 50 --number N-1"])
      await run(`production lot import ${it}`);
    const create = "production batch create PEG 5 --number";
    await run(`${create} P-1 --lot B-2`);
    await run(`${create} P-2 --lot B-2=11 --lot N-1=5`);
    for (const line of [
      `${create} P-3 --lot B-2=11 --lot N-1`,
      `${create} P-3 --lot B-2 --deviation Offcut`,
      "production batch create PIN 5 --number P-3 --lot B-2",
    ])
      expect(await story.failure(`${line} --as mia`)).toContain("Name every lot");
    const stock = await run("production stock");
    for (const row of [/B-1 +50pcs/, /B-2 +24pcs/, /N-1 +40pcs/]) expect(stock).toMatch(row);
  },

  async "an amendment consumes the true lot, and returns the wrong one"(story) {
    for (const part of ["BAR-5", "PEG-5"]) await story.run(`part create ${part} --as mia`);
    await story.run("production lot import BAR-5 50 --number HEAT-5 --as mia");
    const { lot } = await story.json("production lot import BAR-5 50 --number HEAT-6 --as mia");
    await story.run("production batch create PEG-5 4 --number LOT-2050 --lot HEAT-5=20 --as mia");
    expect(await story.example(production.amendBatch)).toMatchObject({ returnedLots: [expect.any(String)] });
    expect(await story.run(`production trace ${lot} --as mia`)).toMatch(/30\D+in stock\D+20\D+consumed/);
    expect(await story.run("production trace HEAT-6 --as mia")).toContain(
      "20pcs consumed by lot PEG-5 LOT-2050",
    );
    expect(await story.run("production trace LOT-2050 --backward --as mia")).toContain(
      "20pcs consumed from lot BAR-5 HEAT-6",
    );
    for (const filter of ["--of mia", "--role maker"])
      expect(await story.run(`production job list ${filter} --as mia`)).not.toContain("PEG-5");

    const { job } = await story.json(
      "production job start PEG-5 --stock --quantity 1 --machine mia-printer --as mia",
    );
    await story.run(`production job finish ${job} --as mia`);
    await story.example(production.amendJob, { job1k3v9x2mq: `${job}` });
  },

  async "batches are declared, made on a machine, imported, inspected and recalled by their number"(story) {
    await story.run("part create SPACER-8 --as mia");
    await story.example(production.createBatch);
    expect(await story.example(production.inspectBatch)).toMatchObject({ verdict: "PASS" });
    await story.example(production.quarantineLot);
    await story.example(production.importLot);
    expect(await story.read(production.showStock)).toMatch(/SPACER-8 +LOT-2031 +500pcs +QUARANTINED/);
    const stock = (filter: string) => story.json(`production stock ${filter} --as mia`);
    expect(await stock("--status QUARANTINED")).toMatchObject({
      item: "SPACER-8",
      batchNumber: "LOT-2031",
      left: "500pcs",
      leftAmount: "500",
      unit: "pcs",
    });
    await story.example(production.releaseLot);
    await story.run("production lot write-off LOT-2031 2 --serial SP-0007..SP-0008 --as mia");
    await story.run("shipment despatch SALE-1 --lot LOT-2031 --to max --as mia");

    await story.run("part create RACK --as mia");
    await story.run("part bill set RACK SPACER-8=4 --as mia");
    await story.run("production batch create RACK 100 --number R-1 --as mia");
    await story.run("production job start RACK --stock --quantity 300 --as mia");
    await story.run("production batch create RACK 300 --number R-2 --job RACK --as mia");
    expect(await stock("--batch acme-77")).toMatchObject({ left: "400pcs" });
    await story.run("service recall create --lot ACME-77 --reason Brittle --as mia");
    expect(await story.run("production stock --part RACK --as mia")).toMatch(/recalled.*recalled/is);
    expect(await story.run("service recall show Brittle --as mia")).toMatch(/RACK +R-1 +100pcs/);

    await story.run("production batch create SPACER-8 50 --number BAD-1 --serials X01..X50 --as mia");
    await story.run("production lot convert BAD-1 --serial X01 --as mia");
    await story.run("production batch inspect BAD-1 --sample 5 --defective 5 --as mia");
    for (const view of ["list", "show BAD-1"])
      expect(await story.run(`production lot ${view} --as mia`)).toContain("Failed inspection");
    await story.run("production lot release BAD-1 --as mia");
    await story.run("production batch create SPACER-8 50 --number GOOD-1 --as mia");
    await story.run("production batch create RACK 1 --number R-3 --as mia");
    await story.run("shipment despatch DN-1 --to max --part SPACER-8=6 --as mia");
    expect(await stock("--batch BAD-1 --status OPEN")).toMatchObject({ left: "49pcs" });
    expect(await story.run("unit show X01 --as mia")).toContain("The batch failed its inspection");
  },

  async "a failed lot is partly scrapped and partly reworked, and its receiver sees the decision"(story) {
    await story.run("part create BRG --as mia");
    await story.run("production lot import BRG 50 --number BRG-77 --as mia");
    await story.example(production.inspectLot);
    expect(await story.run("inbox --as mia")).toContain("scrap a failed lot");
    await story.interrupted(
      "production lot decide BRG-77 --decision scrap --quantity 5 --reason Cracked --as mia",
    );
    await story.example(production.decideLot);
    expect(await story.run("inbox --as mia")).toContain("Inspect a reworked lot");
    await story.run("production lot inspect BRG-77 --verdict pass --as mia");
    await story.run("production lot release BRG-77 --as mia");
    expect(await story.run("production stock --part BRG --as mia")).toMatch(/45pcs.*Failure resolved/s);
    await story.run("shipment despatch SALE-2 --lot BRG-77 --to max --as mia");
    expect(await story.run("shipment show SALE-2 --as max")).toContain("reworked");
    await story.run("shipment receive SALE-2 --acknowledge-warnings --as max");
  },

  async "a buyer sees which goods its failure reaches, and a vote withdraws a mistaken one"(story) {
    const max = (line: string) => story.run(`production ${line} --as max`);
    await story.run("part create ROD --as mia");
    await story.run("production batch create ROD 50 --number H1 --as mia");
    await story.run("shipment despatch DN-1 --lot H1=10 --to max --as mia");
    await story.run("shipment receive DN-1 --as max");
    expect(await max("lot show H1")).toMatch(/10pcs.*DN-1/s);

    await story.run("part create PIN --as max");
    await max("batch create PIN 1 --number P3 --lot H1=5");
    const rest = await max("lot inspect H1 --verdict fail --quantity 5");
    expect(rest).toContain("already made from H1");
    expect(rest).toContain("recall the affected goods");
    expect(await max("lot show P3")).toContain("Failed inspection");

    await story.run("shipment despatch DN-2 --lot H1=10 --to max --as mia");
    await story.run("shipment receive DN-2 --as max");
    await max("batch create PIN 1 --number P4 --lot H1=5");
    const sample = await max("lot inspect H1 --verdict fail --quantity 2");
    expect(sample).not.toContain("already made from");
    expect(sample).toMatch(/products.*get no warning.*vote of the validators/s);
    expect(await max("lot show P4")).not.toContain("Failed inspection");

    const failure = must(/rcll1\w+/.exec(await max("lot inspect P4 --verdict fail"))?.[0], "a failure");
    expect(await max("lot inspect P4 --verdict pass")).toContain(`${failure} is still unresolved`);
    const refusal = await story.failure(`service recall cancel ${failure} --as max`);
    const proposal = must(/governance proposal create cancel-recall \w+/.exec(refusal)?.[0], "a command");
    await story.run(`${proposal} --wait --as operator-0`);
    expect(await max("lot show P4")).not.toContain("Failed inspection");

    await story.run("production batch create ROD 50 --number H2 --as mia");
    await story.run("shipment despatch DN-3 --lot H2=10 --to max --as mia");
    await story.run("shipment receive DN-3 --as max");
    await max("batch create PIN 1 --number P5 --lot H2=10");
    expect(await max("lot inspect H2 --verdict fail")).toMatch(/recall the affected goods.*It is empty/s);
    expect(await max("lot show P5")).toContain("Failed inspection");
  },

  async "a certifier agrees to the use of a lot that it failed"(story) {
    const { lot = "" } = await story.json("production lot create PEEK 1kg --as sue");
    await story.run(`certification certificate create lot ${lot} --verdict fail --as certifier`);
    await story.run(`production lot decide ${lot} --decision use-as-is --reason Prototypes --as sue`);
    await story.example(production.resolveLotFailure, { lot1k3v9x2mq: lot });
    expect(await story.run(`production lot show ${lot} --as sue`)).toContain("Failure resolved");
  },

  async "jobs make and inspect the units of an order, and a stock job pays its royalty once"(story) {
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 1.00 --policy open --step print --tolerance width=40mm+-0.1mm --as ada',
    );
    await story.run(
      'order create "Wheel hub" --quantity 2 --maker mia --price 100.00 --inspector ivo --as cy',
    );
    await story.run('order accept "Wheel hub" --as mia');
    await story.example(production.createJob);
    await story.example(production.cancelJob);
    await story.example(production.startJob);
    await story.example(production.recordStep);
    expect(await story.example(production.finishJob)).toMatchObject({
      units: [{ serial: "WHEEL-HUB-1" }],
      isClosed: false,
    });
    await story.example(production.closeJob);
    expect(await story.example(production.inspectUnits)).toMatchObject({ verdict: "PASS" });
    await story.interrupted(
      "unit inspect WHEEL-HUB-1 --measure width=40.03mm --defect Cracked --confidential --as ivo",
    );
    expect(await story.run("unit show WHEEL-HUB-1 --as mia")).toMatch(
      /FAIL, as the inspector states.*width 40.03mm, defect: Cracked/s,
    );
    expect(await story.run("unit thread WHEEL-HUB-1 --json --as mia")).not.toMatch(/Cracked|\b40030\b/);

    const changes = await story.watchBalances("mia");
    await story.interrupted('production job start "Wheel hub" --stock --quantity 3 --as mia');
    await story.interrupted('production job finish "Wheel hub" --as mia');
    expect(await changes()).toEqual({ mia: -300 });
  },

  async "a running job whose lot is recalled continues only once its maker acknowledges that"(story) {
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 0 --policy open --material PLA=8g..12g --as ada',
    );
    const { lots } = await story.json('production job start "Wheel hub" --stock --as mia');
    await story.run(`service recall create --lot ${lots} --reason Damp --as sue`);
    const finish = 'production job finish "Wheel hub" --as mia';
    expect(await story.failure(finish)).toContain("production job acknowledge-recall");
    const mia = await story.as("mia");
    const { id, record } = await resolve(mia, jobs, "Wheel hub");
    await expect(production.requireUsableMaterial(mia, id, record)).rejects.toThrow("Damp");
    await story.example(production.acknowledgeJobRecalls);
    await production.requireUsableMaterial(mia, id, record);
    await story.run(finish);
  },

  async "PC-5 a piece's label opens its passport, before and after it becomes a unit"(story) {
    await story.run("part create PIN --as mia");
    const create = "production batch create PIN 2 --as mia --number";
    await story.run(`${create} RUN-100 --serials PIN-100..PIN-101`);
    expect(await story.failure(`${create} RUN-101 --serials PIN-099..PIN-100`)).toContain(
      "already used the serial number PIN-100",
    );
    writeFileSync("serials.txt", "Q7\r\nPIN-101\r\n\r\n");
    expect(await story.failure(`${create} RUN-101 --serials-file serials.txt`)).toContain(
      "already used the serial number PIN-101",
    );
    await story.interrupted(`${create} RUN-200 --serials Q7 --serials PIN-002`);
    const mia = await story.as("mia");
    const { id } = await resolve(mia, lotRecords, "RUN-200");
    const { token, url } = must((await production.piecesOfLot(mia, id))[1], "a piece");
    expect(await story.run(`unit show ${url}`)).toMatch(/NO SEAL.*PIN-002.*RUN-200.*Declared by the maker/s);

    const piece = must(parseToken(token), "a token");
    await expect(mia.api.piece({ ...piece, position: 0 })).rejects.toMatchObject({ code: "PIECE_NOT_FOUND" });
    const file = new PassportProof(
      mia.light.trusted,
      await exportPassport(mia.api, mia.light.trusted, { piece }),
    );
    expect((await readPassport(file, file.subject)).product?.unit.serial).toBe("PIN-002");

    const leadingFacts = async () =>
      /^serial .*?^inspection .*?$/ms
        .exec(await story.run("unit show PIN-002 --as mia"))?.[0]
        .replaceAll(/ +/g, " ");
    const factsOfPiece = await leadingFacts();
    expect(factsOfPiece).toMatch(/RUN-200.*In stock/s);
    expect(await story.failure("unit flag PIN-002 stolen --as mia")).toMatch(
      /lot convert.* --serial PIN-002/,
    );
    const asPiece = await story.read(production.showSerial);
    await story.example(production.convertPieces);
    expect(await leadingFacts()).toBe(factsOfPiece);
    for (const format of ["", " --csv", " --json"])
      expect((await story.run(`unit list --as mia${format}`)).match(/\b(?:Q7|PIN-\d{3})\b/g)).toHaveLength(4);
    const withoutIds = (text: string) => text.replaceAll(/(?:lot|unit)1\w+/g, "");
    expect(withoutIds(await story.read(production.showSerial))).toBe(withoutIds(asPiece));
    expect((await story.read(production.listSerials)).match(/^(?:Q7|PIN-\d+)/gm)).toHaveLength(4);
    await story.run(`unit flag ${token} stolen --as mia`);
    expect(await story.failure(`unit verify ${url}`)).toMatch(/stolen/i);

    await story.run("shipment despatch SALE-3 --lot RUN-100=1 --to max --as mia");
    const max = await story.as("max");
    const { record } = await resolve(max, shipments, "SALE-3");
    const sent = toId("lot", must(record.items[0], "an item").goods.id);
    await expect(production.piecesOfLot(max, sent)).rejects.toMatchObject({ code: "ACCESS_DENIED" });
    await story.run("shipment receive SALE-3 --as max");
    expect(await production.piecesOfLot(max, sent)).toMatchObject([{ serial: "PIN-100" }]);
  },

  async "PC-10 a company's own numbers find its goods and its direct customers, and nothing of others"(
    story,
  ) {
    const [max, mia] = [
      (line: string) => story.run(`${line} --as max`),
      (line: string) => story.run(`${line} --as mia`),
    ];
    const where = (serial: string, as: string) => story.run(`production serial show ${serial} --as ${as}`);
    await max("part create B6204");
    await max("part share B6204 --with mia");
    await max("production batch create B6204 30 --number K-1 --serials KSN-001..KSN-030");
    for (const note of ["KN-1", "KN-2"]) {
      await max(`shipment despatch ${note} --to mia --lot K-1=10`);
      await mia(`shipment receive ${note}`);
    }
    const known = await where("ksn-011", "max");
    expect(known).toMatch(/DELIVERED.*mia.*KN-2.*received/is);
    for (const asked of ["KSN-021 --as mia", "KSN-011 --as sue", "KSN-11 --as max"])
      expect(await story.failure(`production serial show ${asked}`)).toContain("NOT_FOUND");

    await mia("part create BEARING");
    await mia("part map BEARING --to max/B6204");
    const client = await story.as("mia");
    const found = await client.api.search(lotRecords, { party: await client.me(), q: "bearing" });
    expect(found.items).toHaveLength(2);
    expect(await mia("production trace BEARING")).toContain("K-1");
    await mia("shipment despatch KN-3 --to sue --part BEARING=1");
    expect(await where("KSN-001", "mia")).toMatch(/IN_TRANSIT.*sue.*KN-3/s);
    await mia("shipment despatch KN-4 --to Weser --serial KSN-010..KSN-011");
    expect(await mia("production trace KSN-011")).toMatch(/Delivered to Weser.*delivery note KN-4, \d{4}-/);
    expect(await mia("production trace KN-4")).toContain("Weser");
    expect(await where("KSN-011", "max")).toBe(known);

    await mia("part create GEARBOX");
    await mia("production batch create GEARBOX 1 --number G-1 --serials KSN-002 --lot K-1=1");
    expect(await story.failure("production trace KSN-002 --as mia")).toMatch(/2 items.*made by max/s);
    expect(await where("B6204/KSN-002", "mia")).toContain("USED");

    await mia("part revise BEARING B");
    expect(await mia("production stock --part BEARING")).toContain("K-1");
    const { id: part } = await resolveVersion(client, "BEARING");
    const first = await production.listSerials(client, { part, limit: 9 });
    const rest = await production.listSerials(client, { part, cursor: first.next });
    expect(new Set([...first.items, ...rest.items].map((it) => it.serial)).size).toBe(17);
    expect(rest.items).toHaveLength(8);

    expect(await mia("production lot quarantine K-1 --quantity 8")).toMatch(/8pcs.*2 lots/);
    await mia("production lot release K-1");
    await story.interrupted("production lot inspect K-1 --verdict fail --quantity 9 --as mia");
    await story.interrupted("production lot decide K-1 --decision scrap --reason Rust --as mia");
    expect(await where("KSN-003", "mia")).toContain("WRITTEN_OFF");
    await mia("shipment despatch KN-5 --to sue --lot K-1=7");

    await max("production lot split K-1 4");
    await max("production lot split K-1 1 --serial KSN-022");
    const listed = await max("unit list --role owner --limit 6");
    const continued = await max(`unit list --role owner ${/--after \S+/.exec(listed)?.[0]}`);
    expect(`${listed}${continued}`.match(/KSN-0\d\d/g)).toHaveLength(10);
    expect(await max("production lot convert K-1 --serial KSN-021 --serial KSN-030")).toContain("2 pieces");
    await story.interrupted("shipment despatch SALE-4 --lot K-1 --to sue --serial KSN-024 --as max");
    expect(await where("KSN-024", "max")).toContain("IN_TRANSIT");
  },

  async "a QIF file is recorded once for each unit that it names"(story) {
    copyFileSync(FLANGE_RESULTS, "results.qif");
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 0 --policy open --qif results.qif --as ada',
    );
    await story.run(
      'order create "Wheel hub" --quantity 2 --maker mia --price 100.00 --inspector ivo --as cy',
    );
    for (const step of ["order accept", "production job start", "production job finish --quantity 1"])
      await story.run(`${step} "Wheel hub" --as mia`);
    const line = "production job inspect --qif results.qif --maker mia --prefix WHEEL-HUB --as ivo";
    expect(await story.failure(line)).toMatch(/Run `touchmark production job inspect .*--partial/);

    await story.run('production job finish "Wheel hub" --as mia');
    expect(await story.example(production.inspectJob)).toMatchObject({
      file: expect.stringMatching(/^file1/),
      inspections: [{ verdict: "PASS" }, { verdict: "FAIL" }],
    });
    expect(await story.run(line)).toContain("These results are already recorded.");

    appendFileSync("results.qif", "<!-- measured again -->");
    const { file } = await story.interrupted(`${line} --partial --confidential`);
    expect(await story.run(`file show ${file} --as cy`)).toMatch(/key release +By the owner/);
    expect(await story.run("unit show WHEEL-HUB-1 --as cy")).toMatch(
      /PASS, as the inspector states.*no defect/s,
    );
    for (const command of ["unit list", "unit thread WHEEL-HUB-1"])
      expect(await story.run(`${command} --as cy`)).toContain("PASS, as the inspector states");
  },
});
