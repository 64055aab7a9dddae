/** N-515: the steps that install a service. The plan depends on the host's state, so a second run resumes the first. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { usageError } from "../terminal/errors.ts";
import { GROUP, homeOf, NODE, type Service } from "./units.ts";

/** N-574: The key with which the node connects to a signer on another host. */
const CONNECTION_KEY = "connection_key.json";
/** `config` is last, because it marks a complete home. */
const HOME_ENTRIES = ["data", "recovery", CONNECTION_KEY, "config"] as const;
/** The source's `config` has this name from the moment at which the copy becomes the node. */
const MOVED = "config.moved";
const BACKUPS = "/var/backups/touchmark";

export interface SystemHost {
  /** The directory that stands for `/`. */
  readonly root: string;
  /** Throws if the program fails. */
  run(program: string, ...args: readonly string[]): void;
  has(database: "passwd" | "group", name: string): boolean;
}

export interface Step {
  readonly description: string;
  apply(): void;
}

export interface Installation {
  readonly service: Service;
  /** The home from which the node moves, if it is not in the service's directory yet. */
  readonly source: string | undefined;
  readonly unit: string;
  /** Undefined keeps the stored one, if any. */
  readonly passphrase: string | undefined;
}

/**
 * Returns the directory whose files must move into the service's home, or undefined if nothing is left to move.
 * Throws if there is nothing to install, or if both directories hold a node.
 */
export function sourceOf({ root }: SystemHost, service: Service, home: string): string | undefined {
  const target = join(root, homeOf(service));
  const isInstalled = existsSync(join(target, service.marker));
  if (service === NODE && home !== target) {
    if (existsSync(join(home, MOVED))) return home;
    if (existsSync(join(home, "config"))) {
      if (!HOME_ENTRIES.some((it) => existsSync(join(target, it)))) return home;
      throw usageError(
        `both ${home} and ${target} hold a node`,
        `To keep the service's node, pass --home ${target}. To replace it, stop the service and move that directory away.`,
      );
    }
  }
  if (isInstalled) return undefined;
  throw service === NODE
    ? usageError(`there is no node in ${home}`, "Pass the home from `touchmark node setup join` with --home.")
    : usageError(`${target} does not exist`, "Create the signer's home there first.");
}

function programStep(host: SystemHost, program: string, ...args: readonly string[]): Step {
  return { description: [program, ...args].join(" "), apply: () => host.run(program, ...args) };
}

/** The directories can be on different disks. At no point do both hold a home that can start (S-3). */
function moveHome(host: SystemHost, source: string, target: string): void {
  const incoming = join(target, "incoming");
  if (!existsSync(join(source, MOVED))) {
    rmSync(incoming, { recursive: true, force: true });
    mkdirSync(incoming, { recursive: true, mode: 0o700 });
    host.run("cp", "-a", ...HOME_ENTRIES.map((it) => join(source, it)).filter(existsSync), incoming);
    host.run("sync", "-f", incoming);
    renameSync(join(source, "config"), join(source, MOVED));
  }

  host.run("sync", "-f", source);
  for (const name of HOME_ENTRIES) {
    if (existsSync(join(incoming, name))) renameSync(join(incoming, name), join(target, name));
  }
  if (!existsSync(join(target, "config"))) {
    throw usageError(
      `the copy of the node in ${target} is missing`,
      `Rename ${MOVED} in ${source} to config.`,
    );
  }

  host.run("sync", "-f", target);
  const leftovers = ["data", "recovery", CONNECTION_KEY, MOVED].map((name) => join(source, name));
  for (const path of [incoming, ...leftovers]) rmSync(path, { recursive: true, force: true });
}

export function planInstallation(host: SystemHost, installation: Installation): readonly Step[] {
  const { service, source, unit, passphrase } = installation;
  const { name } = service;
  const at = (path: string) => join(host.root, path);
  const home = at(homeOf(service));
  const unitFile = at(`/etc/systemd/system/${name}.service`);
  const isChanged = !existsSync(unitFile) || readFileSync(unitFile, "utf8") !== unit;

  const run = (program: string, ...args: readonly string[]) => programStep(host, program, ...args);
  const login = ["--home-dir", homeOf(service), "--no-create-home", "--shell", "/usr/sbin/nologin"];
  const directories = service === NODE ? [home, at(BACKUPS)] : [home];

  const steps = [
    !host.has("group", GROUP) && run("groupadd", "--system", GROUP),
    !host.has("passwd", name) && run("useradd", "--system", "--gid", GROUP, ...login, name),
    run("install", "-d", "-m", "700", "-o", name, "-g", GROUP, ...directories),
    passphrase !== undefined && {
      description: `store the passphrase in ${at(service.credential)}, which only root can read`,
      apply: () => writeDurably(at(service.credential), `${passphrase}\n`),
    },
    source !== undefined && {
      description: `move the node from ${source} to ${home}`,
      apply: () => moveHome(host, source, home),
    },
    run("chown", "-R", "-h", `${name}:${GROUP}`, home),
    isChanged && {
      description: `write ${unitFile}`,
      apply: () => writeFileSync(unitFile, unit, { mode: 0o644, flush: true }),
    },
    run("systemctl", "daemon-reload"),
    run("systemctl", "enable", name),
    run("systemctl", isChanged ? "restart" : "start", name),
  ];
  return steps.filter((it) => it !== false);
}
