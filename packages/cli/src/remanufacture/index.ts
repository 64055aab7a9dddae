import { idToText } from "@touchmark/core";
import { coreDeposits } from "@touchmark/state";
import { participantName, unitSerial } from "@touchmark/tasks";
import { resolveCoreDeposit } from "@touchmark/tasks/remanufacture";
import { command } from "../session/command.ts";
import { formatTime, recordJson } from "../terminal/output.ts";
import { documentCommand } from "../service/cases.ts";

export const addCommands = command("service core show <deposit>", {
  summary: "Show a core deposit, by its id or its unit's serial number",
  examples: ["service core show WHEEL-HUB-1 --as cy"],
}).onRead(async (cli, text: string) => {
  const { client, out } = cli;
  const { id, record } = await resolveCoreDeposit(client, text);
  if (cli.session.isJson) return out.record(recordJson(coreDeposits, { id, record }));
  const { status, buyer, seller, core, dispute, until } = record;
  out.record({
    status,
    deposit: await client.money(record.amount, record.currency),
    buyer: await participantName(client, buyer),
    seller: await participantName(client, seller),
    sold: await unitSerial(client, record.sold),
    core: core && (await unitSerial(client, core)),
    arbiter: dispute?.arbiter && (await participantName(client, dispute.arbiter)),
    dispute: dispute && (await documentCommand(cli, seller, dispute.digest)),
    [status === "HELD" ? "return by" : status === "DISPUTED" ? "deadline" : "automatic refund"]:
      until && formatTime(`${until}`),
    id: idToText("core", id),
  });
  out.verification(true);
});
