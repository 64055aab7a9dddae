import { afterEach, test } from "vitest";
import { Cluster } from "./cluster.ts";
import { killAtRandom } from "./kills.ts";

afterEach(() => Cluster.stopAll());

test("N-3, P-7 200 kills at random times under load lose no acknowledged payment", () =>
  killAtRandom(2, 200));
