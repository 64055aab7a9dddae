import { test } from "vitest";
import { type Case, expectInboxes } from "../inbox-scene.ts";

test.each<Case>([
  ["shop-order", "order.accept", ["Mia shop.accept two"]],
  ["shop-order", "job.declare", ["Mia shop.make two"]],
  ["shop-order", "order.ship", ["Mia shop.ship two"]],
  ["shop-order", "status=OVERDUE", ["Cy shop.receive two"]],
  ["shop-order", "nothing", ["Cy shop.receive two"]],
])("each inbox has exactly its own tasks in %s before %s", expectInboxes);
