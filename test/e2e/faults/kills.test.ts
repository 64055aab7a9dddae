import { afterEach, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { killAtRandom } from "./support/kills.ts";

afterEach(() => TestNetwork.stopAll());

test("P-7 2 kills and a kill of all nodes lose no acknowledged payment and cause no double signature", () =>
  killAtRandom({ kills: 2, clients: 2 }));
