import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Licence, licences, machines, orders } from "@touchmark/state";
import { participantName, quotedTitle, resolve, resolveOwnVersion, resolveVersion } from "@touchmark/tasks";
import { grantLicence, mayRevoke, revokeLicence, takeLicence } from "@touchmark/tasks/designs";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { parseId, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { resolveOwnKit } from "./kit.ts";

const UNITS_MAX = 1_000_000_000;
const VALID_DEFAULT = "90d";

interface TermsFlags {
  readonly qty?: string;
  readonly valid: string;
  readonly order?: string;
}

interface GrantFlags extends TermsFlags {
  readonly to: string;
  readonly kit?: boolean;
  readonly machine?: string;
  readonly scrap?: string;
  readonly tests?: string;
}

export function addLicenceCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "design licence");
  for (const add of [addGrant, addTake, addRevoke]) add(noun, sessionOf);
}

function parseUnits(flag: string, text: string | undefined): number {
  return text === undefined ? 0 : parseInteger(flag, text, 1, UNITS_MAX);
}

function addGrant(noun: Command, sessionOf: SessionOf): void {
  const grant = defineCommand(noun, "grant <design>", {
    summary: "Let a maker download and make your design",
    examples: [
      'design licence grant "Wheel hub" --to mia --qty 10 --as ada',
      'design licence grant "Wheel hub" --kit --to max --as mia',
    ],
  })
    .addOption(requiredOption("--to <participant>", "The maker"))
    .option("--qty <units>", "How many units the maker may make")
    .option("--scrap <units>", "How many failed units do not count and pay no royalty")
    .option("--tests <units>", "How many test units the maker may make without royalties")
    .option("--valid <duration>", "How long the licence lasts", VALID_DEFAULT)
    .option("--machine <machine>", "Limit the licence to one machine")
    .option("--order <id>", "Limit the licence to the order with this full id")
    .option("--kit", "License the files of your kit for this design instead");
  onWrite(grant, sessionOf, async (cli, name: string, flags: GrantFlags) => {
    const { client } = cli;
    const terms = {
      quota: parseUnits("--qty", flags.qty),
      scrap: parseUnits("--scrap", flags.scrap),
      tests: parseUnits("--tests", flags.tests),
      validFor: parsePeriod("--valid", flags.valid),
      // In members mode the designer may not read the order, so it cannot be looked up by name.
      order: flags.order === undefined ? undefined : parseId("ordr", flags.order),
    };
    const grantee = await cli.participant(flags.to);
    const machine =
      flags.machine === undefined ? undefined : await resolveMachineOf(cli, grantee, flags.machine);
    const kit = flags.kit === true || name.startsWith("kit1") ? await resolveOwnKit(cli, name) : undefined;
    const version = kit?.record.version ?? (await resolveOwnVersion(client, name)).id;
    const subject =
      kit === undefined
        ? ({ kind: "version", id: version } as const)
        : ({ kind: "kit", id: kit.id } as const);
    const { licence } = await grantLicence(client, { ...terms, subject, grantee, machine });
    const target = kit === undefined ? shortId("vers", version) : shortId("kit", kit.id);
    cli.done({
      message: `Granted ${flags.to} a licence for ${kit === undefined ? "" : "your kit for "}${await quotedTitle(client, version)}.`,
      fields: { licence: idToText("licn", licence) },
      next: [`file download ${target} --as ${shellQuote(flags.to)}`],
    });
  });
}

async function resolveMachineOf(
  { client }: Invocation,
  owner: Id<"acct">,
  name: string,
): Promise<Id<"mach">> {
  const where = (it: { readonly owner: Id<"acct"> }) => Buffer.compare(it.owner, owner) === 0;
  return (await resolve(client, machines, name, { where, that: "of this maker" })).id;
}

function addTake(noun: Command, sessionOf: SessionOf): void {
  const take = defineCommand(noun, "take <design>", {
    summary: "Take a licence for a design whose policy is licensed",
    details:
      "The licence is free. Royalties are due for each unit made. `order accept` takes a licence by itself.",
    examples: ['design licence take "Wheel hub" --qty 10 --as mia'],
  })
    .addOption(requiredOption("--qty <units>", "How many units you may make"))
    .option("--valid <duration>", "How long the licence lasts", VALID_DEFAULT)
    .option("--order <order>", "Limit the licence to one order that you accepted");
  onWrite(take, sessionOf, async (cli, name: string, flags: TermsFlags) => {
    const { client } = cli;
    const terms = { quota: parseUnits("--qty", flags.qty), validFor: parsePeriod("--valid", flags.valid) };
    const { id: version } = await resolveVersion(client, name);
    const order = flags.order === undefined ? undefined : (await resolve(client, orders, flags.order)).id;
    const { licence } = await takeLicence(client, { ...terms, version, order });
    cli.done({
      message: `Took a licence for ${terms.quota} × ${await quotedTitle(client, version)}.`,
      fields: { licence: idToText("licn", licence) },
      next: [`file download ${shortId("vers", version)}`],
    });
  });
}

function addRevoke(noun: Command, sessionOf: SessionOf): void {
  const revoke = defineCommand(noun, "revoke <licence>", {
    summary: "End a licence for your design or kit, or one that you hold",
    details: "Units that are already reserved for an order or a job can still be made.",
    examples: ['design licence revoke "Wheel hub" --holder mia --as ada'],
  }).option("--holder <participant>", "The licence's holder, if the design has several licences");
  onWrite(revoke, sessionOf, async (cli, name: string, flags: { readonly holder?: string }) => {
    const { client } = cli;
    const holder = flags.holder === undefined ? undefined : await cli.participant(flags.holder);
    const where = async (it: Licence) =>
      it.status === "ACTIVE" &&
      (holder === undefined || Buffer.compare(it.grantee, holder) === 0) &&
      (await mayRevoke(client, it));
    const { id: licence, record } = await resolve(client, licences, name, {
      where,
      that: "that you can revoke",
    });
    await revokeLicence(client, { licence });
    cli.done({
      message: `Revoked ${await participantName(client, record.grantee)}'s licence for ${await quotedTitle(client, record.version)}.`,
      fields: { licence: idToText("licn", licence) },
      next: ["design licence list"],
    });
  });
}
