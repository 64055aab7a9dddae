import * as purchasing from "@touchmark/tasks/purchasing";
import { expect } from "vitest";
import { taskStories } from "./support/story.ts";

taskStories("purchasing", {
  async "purchase orders are confirmed, changed, received from outside and ended"(story) {
    await story.run("part create R-100 --as mia");
    await story.example(purchasing.createPurchase);
    expect(await story.run("inbox --as sue")).toContain("Confirm or decline a purchase order");
    await story.example(purchasing.confirmPurchase);
    await story.example(purchasing.changePurchase);
    await story.example(purchasing.acceptPurchaseChange);
    await story.run('purchase change PO-1001 --line "line 1=6000 at 0.005" --as sue');
    expect(await story.run("purchase show PO-1001 --as mia")).toMatch(
      /0\.0042 EUR +25\.20 EUR.*proposes.*30\.00 EUR/s,
    );
    await story.example(purchasing.rejectPurchaseChange);
    await story.example(purchasing.closePurchase);

    await story.run(
      'purchase create PO-1002 --outside-supplier Acme --line "R-100=800 at 0.01" --currency USD --as mia',
    );
    await story.example(purchasing.receivePurchase);
    await story.run("purchase receive PO-1002 --as mia");
    expect(await story.run("purchase list --as mia")).toMatch(/PO-1002 +COMPLETED/);

    await story.run('purchase create PO-1003 --from sue --line "R-100=10 at 7.77" --hide-prices --as mia');
    expect(await story.run("purchase show PO-1003 --as sue")).toMatch(/77\.70 EUR.*hidden from validators/s);
    await story.example(purchasing.cancelPurchase);
  },
});
