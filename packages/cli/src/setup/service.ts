import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { sendAdminRequest } from "@touchmark/client/native";
import { newestProgram } from "@touchmark/core/internal/launcher";
import { command } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { planInstallation, type SystemHost, sourceOf } from "./service-plan.ts";
import { homeOf, NODE, nodeUnit, type Service, SIGNER, signerUnit } from "./units.ts";

/** The link to the current release. A unit that uses it follows an upgrade. */
const CURRENT_RELEASE = "/opt/touchmark";
/** The unit's ProtectHome and PrivateTmp hide these directories. */
const HIDDEN = /^\/(?:home|root|run\/user|tmp|var\/tmp)\//;

const THIS_HOST: SystemHost = {
  root: "/",
  run(program, ...args) {
    const { status, stderr, error } = spawnSync(program, args, { encoding: "utf8" });
    if (status === 0) return;
    const message = `${[program, ...args].join(" ")} failed: ${error?.message ?? stderr.trim()}`;
    throw new CliError("SERVICE_INSTALL", EXIT.network, message, "Fix the problem, and repeat the command.");
  },
  has: (database, name) => spawnSync("getent", [database, name]).status === 0,
};

interface InstallFlags {
  readonly signer?: boolean;
  readonly dryRun?: boolean;
}

/** Only the script in an archive's `bin/` can switch between ledger versions. */
function programOf({ nodeBinary, env }: Session["io"]): readonly string[] {
  const isCurrent =
    existsSync(CURRENT_RELEASE) && realpathSync(nodeBinary).startsWith(`${realpathSync(CURRENT_RELEASE)}/`);
  const script = isCurrent
    ? join(CURRENT_RELEASE, "bin", "touchmark-node")
    : newestProgram("touchmark-node", env);
  return script === undefined ? [process.execPath, nodeBinary] : [script];
}

function requireSystemd({ root }: Session, service: Service, program: readonly string[]): void {
  const verb = service === NODE ? "touchmark node start" : "touchmark node signer";
  const foreground = `To run it in the foreground instead: ${verb} --home ${root}`;
  if (!existsSync("/run/systemd/system")) throw usageError("this host does not run systemd", foreground);
  if (process.getuid?.() !== 0) {
    throw usageError(
      "installing a service needs root",
      `Repeat it with sudo, and --home ${root}.\n${foreground}`,
    );
  }
  const hidden = program.find((it) => HIDDEN.test(it));
  if (hidden !== undefined) {
    throw usageError(
      `a service cannot read ${hidden}`,
      `Install Touchmark in ${CURRENT_RELEASE}.\n${foreground}`,
    );
  }
}

/**
 * Returns the passphrase of the validator key, or else the content of --passphrase-file. A key's passphrase is
 * verified first, because the service would otherwise fail only after the move.
 */
async function obtainPassphrase(
  session: Session,
  service: Service,
  home: string,
): Promise<string | undefined> {
  const { keys, io, options } = session;
  const passphrase = await keys.custodianPassphrase(join(home, service.keyFile), "the validator key");
  if (passphrase !== undefined || options.passphraseFile === undefined) return passphrase;
  return (await readText(io, options.passphraseFile)).replace(/\r?\n$/, "");
}

async function install(session: Session, extra: readonly string[], flags: InstallFlags): Promise<void> {
  const { io, out, isDryRun } = session;
  if (session.channel !== undefined) {
    throw usageError("this command installs only the main chain's node", "Omit --channel.");
  }

  const service = flags.signer === true ? SIGNER : NODE;
  const program = programOf(io);
  if (!isDryRun) requireSystemd(session, service, program);
  const source = sourceOf(THIS_HOST, service, session.root);
  if (source !== undefined && (await sendAdminRequest(source, { kind: "addresses" })) !== undefined) {
    throw usageError(`the node in ${source} is running`, "Stop it, and repeat the command.");
  }

  const isStored = existsSync(service.credential);
  const isFirst = source !== undefined && existsSync(join(source, service.marker));
  const needsPassphrase = isFirst || !isStored || session.options.passphraseFile !== undefined;
  const passphrase = needsPassphrase
    ? await obtainPassphrase(session, service, isFirst ? source : homeOf(service))
    : undefined;

  const options = { program, flags: extra, hasPassphrase: isStored || passphrase !== undefined };
  const unit = service === NODE ? nodeUnit(options) : signerUnit(options);
  const steps = planInstallation(THIS_HOST, { service, source, unit, passphrase });
  for (const step of steps) {
    out.note(step.description);
    if (!isDryRun) step.apply();
  }

  if (session.isJson) out.record({ steps: steps.map((it) => it.description), unit });
  if (isDryRun) return out.note("", ...unit.split("\n"), "Dry run: nothing was changed.");
  out.note("", `Started ${service.name}. Read its log with: journalctl -u ${service.name} -f`);
  if (service === NODE) out.note("Check it with: sudo touchmark node doctor");
}

export const addServiceCommand = command("node service install [flags...]", {
  summary: "Install the node in --home as a systemd service, and start it",
  details: `Run it as root. It creates the user ${NODE.name}, moves the node to ${homeOf(NODE)}, and stores the validator key's passphrase. It can be repeated.`,
  keepsRoot: true,
  argument: "Further flags for the node or the signer, after --",
  examples: ["node service install --home ~/.touchmark", "node service install --signer --dry-run"],
  flags: [
    ["--signer", `Install the remote signer whose home is ${homeOf(SIGNER)}`],
    ["--dry-run", "Show the steps and the unit, and change nothing"],
  ],
}).onSession(install);
