/** Services on a host of the kind `server`. */
import type { Member } from "./consortium.ts";
import { guideBlock, guideCommand } from "./guides.ts";
import type { Host } from "./host.ts";
import type { Shell } from "./shell.ts";

export const NODE_HOME = "/var/lib/touchmark";

/** Step 4 of docs/guide/validator.md. */
export async function installNode(host: Host, { shell }: Member): Promise<void> {
  await host.root.start("journal", "journalctl --follow --lines all");
  await shell.run(guideCommand("docs/guide/validator.md", "node service install"));
}

/** Starts chrony, which only measures the clock, because all hosts share it. */
async function startChrony({ root }: Host, settings: string): Promise<void> {
  await root.run(
    "dpkg-deb --fsys-tarfile /srv/chrony_*.deb | tar --extract --directory / ./usr/bin ./usr/sbin",
  );
  await root.write("/etc/chrony/chrony.conf", settings);
  await root.start("chrony", "chronyd -d -x -u root");
}

/** Synchronises a validator's host as the guide says. The other host must have the name of the guide's first source. */
export async function synchroniseClock(host: Host, source: Host): Promise<void> {
  await startChrony(source, "local stratum 1\nallow");
  await startChrony(host, guideBlock("docs/guide/validator.md", "ntp1.example.org"));
  await host.root.run("chronyc waitsync 600 0 0 1");
}

/** Waits until the chain advances and the host's validator votes. */
export async function untilVoting({ root }: Host): Promise<void> {
  await root.until("curl --silent --show-error --fail-with-body http://127.0.0.1:7703/consensus");
}

/** Adds one section of settings to the node's config.toml, which may have that section already. */
export async function addNodeSettings(shell: Shell, section: string, home = NODE_HOME): Promise<void> {
  const file = `${home}/config/config.toml`;
  const [heading = ""] = section.split("\n");
  const lines = (await shell.run(`cat ${file}`)).split("\n");
  const at = lines.indexOf(heading);
  const edited = at < 0 ? [...lines, section] : lines.with(at, section);
  await shell.run(`cat > ${file}`, `${edited.join("\n")}\n`);
}

/** Adds a drop-in, as `systemctl edit` does. */
export async function overrideUnit({ root }: Host, unit: string, name: string, text: string): Promise<void> {
  await root.write(`/etc/systemd/system/${unit}.service.d/${name}.conf`, text);
  await root.run("systemctl daemon-reload");
}

/** The rating of `systemd-analyze security`, from 0 to 10. */
export async function exposureOf({ root }: Host, unit: string): Promise<number> {
  const verdict = await root.run(`systemd-analyze security ${unit} | tail -n 1`);
  return Number(/\.service: ([\d.]+)/.exec(verdict)?.[1]);
}
