/** Manages the webhooks of the integration server. The commands work whether or not it is running. */
import type { Webhook, WebhookStore } from "@touchmark/integrations";
import { commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { collect, type Flag } from "../terminal/flags.ts";
import { databaseCommand } from "./settings.ts";

interface WebhookFlags {
  readonly event?: readonly string[];
  readonly about?: readonly string[];
  readonly from?: string;
}

const EXAMPLE_ID = "wh_1f0c4be27a9d3e55";
const COLUMNS = ["id", "url", "owner", "status", "cursor", "delivered", "error"];

const createCommand = databaseCommand("integrations webhook add <url>", {
  summary: "Send ledger events to a URL, and print the signing secret once",
  details:
    "The URL must be a public HTTPS address, unless its origin is in webhooks.allowed-origins in the configuration file. `touchmark integrations serve` sends the events.",
  examples: ["integrations webhook add https://erp.example/touchmark --event 'order.*' --as mia"],
  flags: [
    ["--event <name>", "An event, or a prefix such as order.*, repeatable (default: all)", collect],
    ["--about <id>", "Only events that contain this id, repeatable", collect],
    ["--from <cursor>", "Start after this cursor; 0.0 is genesis (default: new events only)"],
  ],
}).onOpen(async ({ cli, db, library, config }, target: string, flags: WebhookFlags) => {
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
});

type Change = (cli: Invocation, store: WebhookStore, webhook: Webhook, flags: WebhookFlags) => unknown;

/** A command for one webhook. */
function webhookCommand(verb: string, summary: string, change: Change, ...more: readonly Flag[]) {
  return databaseCommand(`integrations webhook ${verb} <id>`, {
    summary,
    examples: [`integrations webhook ${verb} ${EXAMPLE_ID} --as mia`],
    flags: more,
  }).onOpen(async ({ cli, db, library }, id: string, flags: WebhookFlags) => {
    const store = new library.WebhookStore(db);
    await change(cli, store, store.getOrThrow(id), flags);
  });
}

const showCommand = webhookCommand(
  "show",
  "Show a webhook's filter and delivery status",
  ({ out }, _, webhook) => out.record({ ...webhook }),
);

const resumeCommand = webhookCommand(
  "resume",
  "Retry a webhook now, also if it has failed",
  async (cli, store, webhook, { from }) => {
    const { startCursor } = await import("@touchmark/integrations");
    const { id, cursor } = store.resume(webhook, from && (await startCursor(cli.client, from)));
    cli.done({ message: `Delivery continues after ${cursor}.`, fields: { id, cursor } });
  },
  ["--from <cursor>", "Continue after this cursor, to repeat or skip events"],
);

const rotateCommand = webhookCommand(
  "rotate-secret",
  "Replace a webhook's signing secret",
  (cli, store, webhook) =>
    cli.done({
      message: "Replaced the secret. Messages are also signed with the old one for 24 hours.",
      fields: { secret: store.rotateSecret(webhook, Date.now()) },
    }),
);

const removeCommand = webhookCommand("remove", "Remove a webhook", (cli, store, webhook) => {
  store.remove(webhook);
  cli.done({ message: "Removed the webhook.", fields: { id: webhook.id } });
});

const listCommand = databaseCommand("integrations webhook list", {
  summary: "List the webhooks with their delivery status",
  examples: ["integrations webhook list --as mia"],
  csv: true,
}).onOpen(async ({ cli, db, keys, library }) => {
  const store = new library.WebhookStore(db);
  await store.removeRevoked(keys);
  const rows = store.list().map((it) => ({ ...it }));
  cli.out.list(COLUMNS, rows, "No webhooks. Add one with `touchmark integrations webhook add`.");
});

export const addWebhookCommands = commands(
  createCommand,
  listCommand,
  showCommand,
  resumeCommand,
  rotateCommand,
  removeCommand,
);
