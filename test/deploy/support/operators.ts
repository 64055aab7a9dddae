/** The procedures of the operators' guides, for a validator on Kubernetes and for one under systemd. */
import { inject } from "vitest";
import { GENESIS_FILE, type Member, nodeUrl } from "./consortium.ts";
import { guideBlock, guideCommand } from "./guides.ts";
import type { Host } from "./host.ts";
import { assignAddress, grantAccess, storeCertificate, untilProbe, untilRolledOut } from "./kubernetes.ts";
import { delayLink } from "./link-delay.ts";
import { CPU_REQUEST } from "./overrides.ts";
import { ARCHIVE_DIRECTORY, type Site } from "./site.ts";
import { addNodeSettings, installNode, untilVoting } from "./systemd.ts";

const CONTAINERS = "docs/guide/containers.md";
const VALIDATOR_SET = "docs/guide/validator-set.md";
const BACKUPS = "docs/guide/backup-and-recovery.md";

export function nodeHostOf({ name }: Pick<Member, "name">): string {
  return `node.${name}.example`;
}

/** A command of docs/guide/containers.md, for the member's release. */
function forRelease({ name }: Member, text: string): string {
  return guideCommand(CONTAINERS, text).replaceAll("acme", name);
}

/** Fills in the placeholders of a guide's `validator replace`, which is sent through the node of `peer`. */
function replacement(command: string, { name }: Member, peer: Member): string {
  const withoutNode = command.replace("OPERATOR", name).replace(/ --node \S+/, "");
  return `${withoutNode} --node ${nodeUrl(nodeHostOf(peer))}`;
}

export async function untilPodVotes({ name, shell }: Member): Promise<void> {
  await untilRolledOut(shell, name);
  await untilProbe(shell, name, "/consensus");
}

/** Installs the chart, and publishes the node through a load balancer. */
export async function installPod(site: Site, member: Member): Promise<void> {
  const { name, shell } = member;
  const nodeHost = nodeHostOf(member);
  await grantAccess(shell);
  await storeCertificate(site, shell, `${name}-tls`, [nodeHost]);

  await shell.run(guideBlock(CONTAINERS, "generic acme-passphrase").replaceAll("acme", name));
  await shell.run(`${forRelease(member, "helm install acme")} --set resources.requests.cpu=${CPU_REQUEST} \
    --set p2p.service.type=LoadBalancer,api.service.type=LoadBalancer \
    --set api.tlsSecret=${name}-tls --set api.hosts={${nodeHost}}`);
  await assignAddress(shell, [name, `${name}-p2p`], site.addAddress([nodeHost]));
  await shell.run(`touchmark config network add mint --node ${nodeUrl(nodeHost)} --trust ${GENESIS_FILE}`);
}

/** Step 4 of the guide for Kubernetes, after which only the pod has the validator key. */
export async function removeFirstHome(member: Member): Promise<void> {
  await member.shell.run(`
    mv ~/.touchmark/config ~/.touchmark/data $(mktemp --directory offline-XXX)
    ${forRelease(member, "delete secret acme-home")}`);
}

/** Installs the service of a home that `setup join` has created. */
export async function installService(host: Host, member: Member): Promise<void> {
  await delayLink(host);
  await addNodeSettings(member.shell, '[metrics]\nhost = "0.0.0.0"', ".touchmark");
  await installNode(host, member);
}

/** Installs the release under test on a host that runs no service. */
export async function installRelease({ root }: Host): Promise<void> {
  const shell = root.in(ARCHIVE_DIRECTORY).with({ VERSION: inject("release").version });
  await shell.run(guideBlock("docs/guide/install.md", "touchmark --version"));
}

/** Installs the archive in `directory`, which has the version of the release under test. */
export async function upgradeService({ root }: Host, directory = ARCHIVE_DIRECTORY): Promise<void> {
  const shell = root.in(directory).with({ VERSION: inject("release").version });
  await shell.run(guideBlock("docs/guide/install.md", "systemctl stop touchmark"));
}

/** "Replace another build", with the release under test. */
export async function replaceBuild({ root }: Host): Promise<void> {
  const shell = root.in(ARCHIVE_DIRECTORY).with({ VERSION: inject("release").version });
  await shell.run(guideBlock("docs/guide/upgrading.md", "rm -r /opt/touchmark-$VERSION"));
}

export async function untilSafeToStop({ root }: Host): Promise<void> {
  await root.until("curl --silent --show-error --fail-with-body http://127.0.0.1:7703/safe-to-stop");
}

export async function upgradePod(member: Member): Promise<void> {
  const { name, shell } = member;
  await untilProbe(shell, name, "/safe-to-stop");
  await shell
    .with({ VERSION: inject("release").version })
    .run(forRelease(member, "--reuse-values --set-string image.tag"));
  await untilPodVotes(member);
}

/** Returns the backup's path. */
export async function backUp({ shell }: Member): Promise<string> {
  await shell.run(guideCommand(BACKUPS, "sudo touchmark node backup"));
  return await shell.run("sudo find /var/backups/touchmark -name '*.tar.age'");
}

/** "Restore a validator". The node votes about five minutes later. */
export async function restoreService(member: Member, backup: string, peer: Member): Promise<void> {
  const { shell } = member;
  await shell.run(guideBlock(BACKUPS, "touchmark node restore").replace("FILE", backup));
  await shell.run(replacement(guideCommand(BACKUPS, "validator replace node/config"), member, peer));
  await shell.run(guideCommand(BACKUPS, "service install --home node"));
  await shell.until(guideCommand(BACKUPS, "api-key issue operator"));
}

/** "Add a validator". */
export async function admitValidator(
  site: Site,
  host: Host,
  newcomer: Member,
  voters: readonly Member[],
): Promise<void> {
  const { name, shell } = newcomer;
  await shell.run(guideCommand(VALIDATOR_SET, "setup request $CHAIN"));

  let report = "";
  for (const voter of voters) {
    await shell.send(`${name}.request.json`, voter.shell, `${name}.request.json`);
    report = await voter.shell.run(`${guideCommand(VALIDATOR_SET, "setup invite")} --yes`);
  }
  await voters.at(-1)?.shell.send(`${name}.invitation.json`, shell, `${name}.invitation.json`);

  const fingerprint = /^fingerprint +(.+)/m.exec(report)?.[1];
  await site.authority.issue([nodeHostOf(newcomer)], shell);
  await shell.run(
    `${guideCommand(VALIDATOR_SET, "setup join echo.invitation.json")} --fingerprint "${fingerprint}"`,
  );
  await installService(host, newcomer);
}

/** "Move to a new key or host". The operator `moved` is a user of the new host, which has the name `nodeHost`. */
export async function startOnNewHost(
  site: Site,
  member: Member,
  target: { readonly host: Host; readonly moved: Member; readonly nodeHost: string },
): Promise<void> {
  const { host, moved, nodeHost } = target;
  const files = await member.shell.run("tar --create .touchmark/keys .touchmark/operator | base64");
  await moved.shell.run("base64 --decode | tar --extract; chmod 700 .touchmark", files);

  await site.authority.issue([nodeHost], moved.shell);
  await moved.shell.run(`${guideCommand(VALIDATOR_SET, "--new-key")} \
    --tls-cert fullchain.pem --tls-key privkey.pem --tls-name ${nodeHost}`);
  await moved.shell.run(`sed -i 's/${nodeHostOf(member)}/${nodeHost}/' .touchmark/config/config.toml`);

  const replace = guideCommand(VALIDATOR_SET, "SECOND-HOME").replace("SECOND-HOME", "~/.touchmark");
  await moved.shell.run(replacement(replace, member, member));
  await installService(host, moved);
}

/** "Replace the key of a pod". The pod keeps its volume. */
export async function replacePodKey(member: Member, peer: Member): Promise<void> {
  const { name, shell } = member;
  await untilProbe(shell, name, "/safe-to-stop");
  await shell.run(forRelease(member, "maintenance=true"));
  await shell.until(`kubectl exec ${name}-0 -- grep --text infinity /proc/1/cmdline`);

  const commands = guideBlock(CONTAINERS, "recover key").replaceAll("acme", name);
  await shell.run(commands.replace("https://another-node:7702", nodeUrl(nodeHostOf(peer))));
  await shell.run(forRelease(member, "maintenance=false"));
}

/** "Recover from a lost volume". */
export async function recoverPod(member: Member, peer: Member): Promise<void> {
  const commands = guideBlock(CONTAINERS, "--new-key").replaceAll("acme", member.name);
  await member.shell.run(commands.replace("https://another-node:7702", nodeUrl(nodeHostOf(peer))));
  await untilPodVotes(member);
  await removeFirstHome(member);
}

export async function restartService(host: Host): Promise<void> {
  await untilSafeToStop(host);
  await host.root.run("systemctl restart touchmark");
  await untilVoting(host);
}
