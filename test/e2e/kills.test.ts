import { afterEach, test } from "vitest";
import { Cluster } from "../support/cluster.ts";
import { killAtRandom } from "./kills.ts";

afterEach(() => Cluster.stopAll());

test("N-3, P-7 8 kills at random times under load lose no acknowledged payment", () => killAtRandom(1, 8));
