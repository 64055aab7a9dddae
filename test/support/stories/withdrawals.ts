/** The issuer's part in a withdrawal, for stories. */
import { join } from "node:path";
import { ConfigSection, op } from "@touchmark/client";
import { ZERO_DIGEST } from "@touchmark/core";
import { INTEGRATIONS, planServer, startServer } from "@touchmark/integrations";
import { holds } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { onTestFinished } from "vitest";
import { ISSUER_IBAN } from "../bank-files.ts";
import { claimPorts } from "../ports.ts";
import type { Story } from "./story.ts";
import { storyScope } from "./story.ts";

/** The server answers requests. It signs nothing by itself, which would look like a step of the story's command. */
export async function startBankServer(story: Story): Promise<void> {
  const directory = join(story.home, "issuer");
  const [inbox, outbox] = [join(directory, "in"), join(directory, "out")];
  const bank = {
    currency: "EUR",
    iban: ISSUER_IBAN,
    holder: "Issuer",
    inbox,
    outbox,
    "secret-file": join(directory, "secret"),
    "poll-interval": "1h",
  };
  const config = ConfigSection.parse(
    "bank.yaml",
    JSON.stringify({ port: (await claimPorts()) + 1, history: "none", bank }),
    "",
  );
  const plan = planServer(INTEGRATIONS, config, { nodeUrl: story.url, dataDirectory: directory });
  await story.run(
    "participant session create issuer-server --allow currency --read --expires 30d --insecure-plain-keys --as bank",
  );
  const [{ options }, log] = [
    await story.as("issuer-server"),
    { info: () => undefined, warn: () => undefined },
  ];
  // Outside the story's scope, the server's waits do not move the clock.
  const server = await storyScope.exit(() => startServer(plan, options, log));
  onTestFinished(() => server.stop());
  await story.run(`participant set-server ${plan.settings.publicUrl} --as bank`);
}

export async function lockWithdrawal(story: Story, hold: string): Promise<void> {
  const bank = await story.as("bank");
  const { id } = await resolve(bank, holds, hold);
  await bank.submit("lock", id, () => op("currency.lock", { hold: id, lock: ZERO_DIGEST }));
}
