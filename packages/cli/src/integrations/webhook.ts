/** Manages the webhooks of the integration server. The commands work whether or not it is running. */
import type { Webhook, WebhookStore } from "@touchmark/integrations";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { collect } from "../terminal/flags.ts";
import { type IntegrationFlags, withDatabase, withIntegrationFlags } from "./settings.ts";

interface WebhookFlags extends IntegrationFlags {
  readonly event?: readonly string[];
  readonly about?: readonly string[];
  readonly from?: string;
}

const EXAMPLE_ID = "wh_1f0c4be27a9d3e55";
const COLUMNS = ["id", "url", "owner", "status", "cursor", "delivered", "error"];

function addAdd(parent: Command, sessionOf: SessionOf): void {
  const command = defineCommand(parent, "add <url>", {
    summary: "Send ledger events to a URL, and print the signing secret once",
    details:
      "The URL must be a public HTTPS address, unless its origin is in webhooks.allowed-origins in the configuration file. `touchmark integrations serve` sends the events.",
    examples: ["integrations webhook add https://erp.example/touchmark --event 'order.*' --as mia"],
  })
    .option("--event <name>", "An event, or a prefix such as order.*, repeatable (default: all)", collect)
    .option("--about <id>", "Only events that contain this id, repeatable", collect)
    .option("--from <cursor>", "Start after this cursor; 0.0 is genesis (default: new events only)");
  onRead(withIntegrationFlags(command), sessionOf, (cli, target: string, flags: WebhookFlags) =>
    withDatabase(cli.session, flags, async (db, { library, config }) => {
      const { policy } = library.readWebhookSettings(config.section("webhooks"));
      const { href: url } = await policy.check(target);
      const cursor = await library.startCursor(cli.client, flags.from);
      const filter = { events: flags.event ?? [], about: flags.about ?? [] };
      const { id, secret } = new library.WebhookStore(db).add({ ...filter, url, cursor, owner: undefined });
      cli.done({
        message: "Added the webhook. Store its secret now, because it cannot be shown again.",
        fields: { id, secret },
        next: ["integrations serve", "integrations webhook list"],
      });
    }),
  );
}

export function addWebhookCommands(integrations: Command, sessionOf: SessionOf): void {
  const parent = integrations.command("webhook").description("Send ledger events to other systems");
  type Change = (cli: Invocation, store: WebhookStore, webhook: Webhook, flags: WebhookFlags) => unknown;
  const define = (verb: string, summary: string, change: Change) => {
    const examples = [`integrations webhook ${verb} ${EXAMPLE_ID} --as mia`] as const;
    const command = withIntegrationFlags(defineCommand(parent, `${verb} <id>`, { summary, examples }));
    return onRead(command, sessionOf, (cli, id: string, flags: WebhookFlags) =>
      withDatabase(cli.session, flags, async (db, { library }) => {
        const store = new library.WebhookStore(db);
        await change(cli, store, store.getOrThrow(id), flags);
      }),
    );
  };
  addAdd(parent, sessionOf);
  const list = defineCommand(parent, "list", {
    summary: "List the webhooks with their delivery status",
    examples: ["integrations webhook list --as mia"],
  });
  onRead(withIntegrationFlags(withCsv(list)), sessionOf, ({ session, out }, flags: IntegrationFlags) =>
    withDatabase(session, flags, (db, { library }) => {
      const rows = new library.WebhookStore(db).list().map((it) => ({ ...it }));
      out.list(COLUMNS, rows, "No webhooks. Add one with `touchmark integrations webhook add`.");
    }),
  );
  define("show", "Show a webhook's filter and delivery status", ({ out }, _, webhook) =>
    out.record({ ...webhook }),
  );
  define("resume", "Retry a webhook now, also if it has failed", async (cli, store, webhook, { from }) => {
    const { startCursor } = await import("@touchmark/integrations");
    const { id, cursor } = store.resume(webhook, from && (await startCursor(cli.client, from)));
    cli.done({ message: `Delivery continues after ${cursor}.`, fields: { id, cursor } });
  }).option("--from <cursor>", "Continue after this cursor, to repeat or skip events");
  define("rotate-secret", "Replace a webhook's signing secret", (cli, store, webhook) =>
    cli.done({
      message: "Replaced the secret. Messages are also signed with the old one for 24 hours.",
      fields: { secret: store.rotateSecret(webhook, Date.now()) },
    }),
  );
  define("remove", "Remove a webhook", (cli, store, webhook) => {
    store.remove(webhook);
    cli.done({ message: "Removed the webhook.", fields: { id: webhook.id } });
  });
}
