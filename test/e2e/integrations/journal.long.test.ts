import { onTestFinished, test } from "vitest";
import { privateDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";
import { expectEachWriteOnce, startReplicas } from "./support/replicas.ts";

test("1,000 repeated writes take effect once each, while two replicas are killed 20 times", async () => {
  const postgres = new PostgresServer((await claimPorts()) + 1);
  onTestFinished(() => postgres.remove());
  const devnet = await privateDevnet();
  onTestFinished(() => devnet.stop());
  // The default storage budget would spread these transactions over most of an hour.
  await devnet.run("governance proposal create set-limits mia --daily-mib 2048 --wait --as operator-0");
  const { primary, secondary } = await startReplicas(devnet, postgres.createDatabase());
  await expectEachWriteOnce(devnet, [primary, secondary], { writes: 1_000, kills: 20 });
});
