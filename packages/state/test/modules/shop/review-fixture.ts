import type { Id } from "@touchmark/core";
import type { Op } from "../../../src/ledger/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";

export class ReviewFixture extends OrderFixture {
  /** An order from Cy to Mia that Cy has confirmed. */
  settled(): Id<"ordr"> {
    const order = this.shipped({ quantity: 1 });
    this.take(order, 1);
    if (this.order(order).status !== "SETTLED") this.mustSend("Cy", { kind: "order.confirm", order });
    return order;
  }

  textFile(by: string, size = 100): Id<"file"> {
    const fields = { size, mediaType: "application/json", digest: digestOf(by), encryption: undefined };
    return idIn(this.mustSend(by, { kind: "file.register", ...fields }), "file.registered", "file", "file");
  }

  reviewOp(order: Id<"ordr">, stars = 5, text?: Id<"file">): Op {
    return { kind: "review.create", order, stars, text };
  }

  reviewed(): Id<"ordr"> {
    const order = this.settled();
    this.mustSend("Cy", this.reviewOp(order));
    return order;
  }
}
