import { afterEach, test } from "vitest";
import { Cluster } from "../support/cluster.ts";
import { killAtRandom } from "./kills.ts";

afterEach(() => Cluster.stopAll());

const KILLS = Number(process.env["KILLS"] ?? 200);
const TIMEOUT_PER_KILL_MS = 120_000;

test(
  `N-3, N-31, P-7 ${KILLS} kills under load lose no acknowledged payment and cause no double signature`,
  {
    timeout: TIMEOUT_PER_KILL_MS * KILLS,
  },
  () => killAtRandom(2, KILLS),
);
