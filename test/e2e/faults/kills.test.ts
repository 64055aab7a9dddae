import { afterEach, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { killAtRandom } from "./support/kills.ts";

afterEach(() => TestNetwork.stopAll());

test("P-7 a power loss and a kill of all nodes lose no acknowledged payment and cause no double signature", () =>
  killAtRandom({ validators: 3, kills: 1, clients: 2 }));
