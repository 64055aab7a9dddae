/** The stories of the recalls domain. finance.integration.test.ts explains how to write one. */
import * as recalls from "@touchmark/tasks/recalls";
import { expect } from "vitest";
import { taskStories } from "./support/story.ts";

taskStories("recalls", {
  async "a supplier recalls a lot, pays one refund, repairs one unit and cancels the recall"(story) {
    const { lot } = await story.json("production lot create PVDF 1kg --as sue");
    for (const line of [
      'design create clamp.stl --title "Hose clamp" --price 0 --policy open --material PVDF=8g..12g --as ada',
      "production lot transfer PVDF --to mia --as sue",
      "production lot accept PVDF --as mia",
      'production job start "Hose clamp" --stock --qty 3 --machine mia-printer --as mia',
      'production job finish "Hose clamp" --as mia',
      "unit transfer HOSE-CLAMP-1 --to cy --as mia",
      "unit accept HOSE-CLAMP-1 --as cy",
    ])
      await story.run(line);
    // In members mode, a supplier names a lot that it has sold by its id.
    await story.example(recalls.createRecall, { PVDF: `${lot}` });

    await story.run("unit transfer HOSE-CLAMP-3 --to ben --as mia");
    const refusal = await story.attempt("unit accept HOSE-CLAMP-3 --yes --as ben");
    expect(refusal.err).toMatch(/May crack in frost.*unit accept unit1\w+ --acknowledge-recall/s);
    await story.interrupted("unit accept HOSE-CLAMP-3 --acknowledge-recall --as ben");

    const changes = await story.watchBalances("sue", "cy");
    await story.example(recalls.fundRecall);
    await story.example(recalls.acceptRemedy);
    expect(await changes()).toEqual({ sue: -9_000, cy: 450 });
    await story.example(recalls.offerRemedy, { "HOSE-CLAMP-2": await story.labelOf("HOSE-CLAMP-2") });
    await story.run("service recall accept HOSE-CLAMP-2 --remedy repair --as mia");

    story.advance("181d");
    expect(await changes()).toEqual({ sue: 8_550, cy: 0 });
    await story.example(recalls.cancelRecall);
    expect(await story.run('service recall show "May crack in frost" --as sue')).toMatch(/status +WITHDRAWN/);
  },

  async "a recall crosses four companies to every holder's inbox, and its issuer sees only its own customer"(
    story,
  ) {
    const { lot } = await story.json("production lot create PVDF 1kg --as sue");
    for (const line of [
      'design create clamp.stl --title "Hose clamp" --price 0 --policy open --material PVDF=8g..12g --as ada',
      "production lot transfer PVDF --to max --as sue",
      "production lot accept PVDF --as max",
      "production lot transfer PVDF --quantity 100g --to mia --as max",
      "production lot accept PVDF --as mia",
      "shop card set --town Munich --country DE --material PVDF=0.1:black --as mia",
      'shop buy "Hose clamp" --material PVDF --name Cy --street Torstr --town Berlin --country DE --as cy',
      ...["accept", "made", "ship"].map((it) => `shop ${it} "Hose clamp" --as mia`),
      'shop receive "Hose clamp" --as cy',
      `service recall create --lot ${lot} --reason Brittle --as sue`,
      "production lot transfer PVDF --quantity 100g --to otto --as max",
      "production lot accept PVDF --as otto",
    ])
      await story.run(line);
    for (const holder of ["max", "mia", "cy", "otto"])
      expect((await story.run(`inbox --as ${holder}`)).match(/you hold: Brittle/g), holder).toHaveLength(1);
    for (const line of [
      "production lot list --as max",
      "production lot show PVDF --as mia",
      'order show "Hose clamp" --as cy',
    ])
      expect(await story.run(line), line).toContain("Recalled: Brittle");

    for (const line of ["service recall lots Brittle", `production trace ${lot}`]) {
      const report = await story.run(`${line} --as sue`);
      expect(report).toMatch(/\bmax\b/);
      expect(report).not.toMatch(/\b(?:mia|otto|cy|800g|HOSE)\b/);
    }
    expect(await story.run("service recall show Brittle --as sue")).toMatch(/spreading +finished.*units +0/s);
    expect(await story.run("production trace PVDF --as mia")).toMatch(
      /90g in stock.*Recalled: Brittle.*HOSE-CLAMP-1.* cy/s,
    );

    const start = 'production job start "Hose clamp" --stock --machine mia-printer --as mia';
    expect(await story.failure(start)).toContain("the job needs at least");
    expect(await story.failure(`${start} --lot PVDF`)).toContain("is recalled (Brittle)");
    await story.run(`${start} --lot PVDF --acknowledge-recall`);

    // The lot fails after the split and the job. Only Mia can read the record that leads to it.
    await story.run(`certification certificate create lot ${lot} --verdict fail --as certifier`);
    for (const line of ["production lot show PVDF --as mia", 'order show "Hose clamp" --as mia'])
      expect(await story.run(line), line).toContain("Failed certification");
    expect(await story.run('order show "Hose clamp" --as cy')).not.toContain("Failed certification");
  },

  async "a failed or revoked certificate shows with its design until it is put right"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    const issue = (verdict: string) =>
      story.json(`certification certificate create design "Wheel hub" --verdict ${verdict} --as certifier`);
    const issued = [await issue("fail"), await issue("pass")];
    expect(await story.run("search Wheel")).toContain("Failed certification: DEV-1");
    for (const { certificate } of issued)
      await story.run(`certification certificate revoke ${certificate} --reason Mistake --as certifier`);
    expect(await story.json('design show "Wheel hub"')).toMatchObject({
      warnings: "Certificate revoked: DEV-1",
    });
    await issue("pass");
    expect(await story.json('design show "Wheel hub"')).not.toHaveProperty("warnings");
  },
});
