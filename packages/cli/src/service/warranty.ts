import { idToText, toJson } from "@touchmark/core";
import { warrantyClaims } from "@touchmark/state";
import { participantName, unitSerial } from "@touchmark/tasks";
import { resolveWarrantyClaim } from "@touchmark/tasks/service";
import type { Command } from "commander";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";
import { formatTime } from "../terminal/output.ts";
import { documentCommand } from "./unit-cases.ts";

export function addWarrantyCommands(program: Command, sessionOf: SessionOf): void {
  const show = defineCommand(group(program, "service warranty"), "show <claim>", {
    summary: "Show a warranty claim, by its id or its unit's serial number",
    details: "`unit show` lists a unit's warranties.",
    examples: ["service warranty show WHEEL-HUB-1 --as cy"],
  });
  onRead(show, sessionOf, async (cli, text: string) => {
    const { client, out } = cli;
    const { id, record } = await resolveWarrantyClaim(client, text);
    if (cli.session.isJson)
      return out.record({ id: idToText("wclm", id), record: toJson(warrantyClaims.value, record) });
    const { status, claimant, warrantor, arbiters, fee, answer, until } = record;
    out.record({
      status,
      unit: await unitSerial(client, record.unit),
      claimant: await participantName(client, claimant),
      warrantor: await participantName(client, warrantor),
      defect: await documentCommand(cli, claimant, record.digest),
      remedy: answer?.remedy,
      refund: answer?.refund && (await client.money(answer.refund.amount, answer.refund.currency)),
      explanation: answer && (await documentCommand(cli, warrantor, answer.digest)),
      arbiters:
        (await Promise.all(arbiters.map((it) => participantName(client, it)))).join(", ") || undefined,
      "arbiter's fee": fee && (await client.money(fee.amount, fee.currency)),
      deadline: until && formatTime(`${until}`),
      id: idToText("wclm", id),
    });
    out.verification(true);
  });
}
