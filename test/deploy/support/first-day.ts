/** The first day of the network `mint`: steps 6 to 8 of docs/guide/validator.md, and the files that a buyer keeps. */
import {
  attestReserves,
  type Founder,
  GENESIS_FILE,
  type Member,
  nodeUrl,
  termsFlagIn,
} from "./consortium.ts";
import { guideBlock, guideCommand } from "./guides.ts";
import { nodeHostOf } from "./operators.ts";
import type { TradePlan } from "./trade.ts";

const GUIDE = "docs/guide/validator.md";
const PASSPORT_GUIDE = "docs/guide/integrations/product-passport.md";
export const FIRST_UNIT = "WHEEL-HUB-1";
/** For each of the two traders. */
export const MINTED_EUROS = 10_000;
export const MODEL =
  "solid hub\nfacet normal 0 0 1\nouter loop\nvertex 0 0 0\nvertex 9 0 0\nvertex 0 9 9\nendloop\nendfacet\nendsolid hub";

export interface Participants {
  readonly acme: Founder;
  readonly bolt: Founder;
  readonly cast: Founder;
  readonly dome: Founder;
  readonly mia: Member;
  readonly cy: Member;
}

export interface FirstDay {
  readonly ids: TradePlan["ids"];
  /** An accepted order, on which the maker has not started. */
  readonly openOrder: string;
}

/** Runs a command as a script must, and accepts all that it would ask a person. Returns its output. */
export async function confirm({ shell }: Member, command: string): Promise<string> {
  const help = await shell.run(`${command} --help`);
  const confirmed = help.includes("--yes") ? `${command} --yes` : command;
  const { status, stdout, stderr } = await shell.attempt(confirmed);
  if (status === 0) return stdout;

  const termsFlag = termsFlagIn(stderr);
  if (termsFlag === undefined) throw new Error(`${confirmed}\n${stderr}`);
  return await shell.run(`${confirmed} ${termsFlag}`);
}

/** Runs the guide's block that contains the text. */
async function follow(member: Member, text: string): Promise<void> {
  for (const command of guideBlock(GUIDE, text).trim().split("\n")) await confirm(member, command);
}

async function admitTraders({ acme, bolt, cast, dome, mia, cy }: Participants): Promise<void> {
  const urls = [acme, bolt, dome].map((it) => nodeUrl(nodeHostOf(it)));
  const flags = (name: string) => urls.map((it) => `${name} ${it}`).join(" ");
  const addNetwork = guideCommand(GUIDE, "config network add mint")
    .replace("--node $NODE", flags("--node"))
    .replace("$WITNESSES", flags("--witness"));
  for (const { name, shell } of [mia, cy]) {
    await acme.shell.send(GENESIS_FILE, shell, "genesis.json");
    await shell.run(addNetwork);
    await shell.run(guideCommand(GUIDE, "participant request"));
    await shell.send(`${name}.json`, cast.shell, `${name}.json`);
  }

  await follow(cast, "participant approve mia.json");
  for (const { name } of [mia, cy]) {
    await acme.shell.run(`touchmark pay currency mint ${name} ${MINTED_EUROS} EUR --yes`);
  }
}

async function completeSealedOrder({ bolt, mia, cy }: Participants): Promise<void> {
  await follow(bolt, "unit chip create");
  await bolt.shell.send("chip.json", mia.shell, "chip.json");
  await mia.shell.write("hub.stl", MODEL);
  await follow(mia, "design create hub.stl");

  await follow(cy, "order create");
  await follow(mia, "order accept");
  await mia.shell.send("chip.json", cy.shell, "chip.json");
  await cy.shell.run("chmod 600 chip.json");
  await follow(cy, "order receive");
}

/** Leaves `unit.proof`, `hub.jwt` and `did.json` in the buyer's home directory. */
async function saveEvidence({ mia, cy }: Participants): Promise<void> {
  const { id } = await cy.shell.json<{ id: string }>(`touchmark unit show ${FIRST_UNIT} --json`);
  await cy.shell.run(`touchmark chain proof get ${id} > unit.proof`);

  const commands = guideBlock(PASSPORT_GUIDE, "--format untp");
  await mia.shell.run(commands.replace("LONG-CABINET-HINGE-1", FIRST_UNIT).replace("hinge.jwt", "hub.jwt"));
  for (const file of ["hub.jwt", "did.json"]) await mia.shell.send(file, cy.shell, file);
}

/** The dashboard has panels for channels. This one opens on the main chain, and its own nodes never start. */
async function openChannel({ mia, cy }: Participants): Promise<void> {
  await cy.shell.run("touchmark channel join supply");
  await cy.shell.send("supply-request-cy.json", mia.shell, "supply-request-cy.json");
  await confirm(
    mia,
    "touchmark channel create supply --arbiter bolt --currency EUR --member supply-request-cy.json",
  );
  await mia.shell.send("supply-invitation.json", cy.shell, "supply-invitation.json");
  await confirm(cy, "touchmark channel join supply --invitation supply-invitation.json");
}

async function accountOf({ name, shell }: Member): Promise<string> {
  return (await shell.json<{ id: string }>(`touchmark participant show ${name} --json`)).id;
}

export async function liveFirstDay(participants: Participants): Promise<FirstDay> {
  const { bolt, cast, dome, mia, cy } = participants;
  await attestReserves(bolt);
  for (const arbiter of [bolt, dome]) await follow(arbiter, "message set-up");
  await admitTraders(participants);

  await completeSealedOrder(participants);
  await saveEvidence(participants);
  await openChannel(participants);

  const creation = guideCommand(GUIDE, "order create").replace(" --terms sealed", "");
  const { order }: { order: string } = JSON.parse(await confirm(cy, `${creation} --json`));
  await confirm(mia, `touchmark order accept ${order}`);

  const { version } = await cy.shell.json<{ version: string }>(
    `touchmark order show ${order} --json | jq .record.terms`,
  );
  return { openOrder: order, ids: { version, maker: await accountOf(mia), payee: await accountOf(cast) } };
}
