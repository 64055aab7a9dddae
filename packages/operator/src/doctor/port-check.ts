import { connect, createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { isAddress } from "@touchmark/node/config/config";
import type { Settings } from "@touchmark/node/config/settings";
import { isLoopback } from "@touchmark/node/p2p/addresses";
import { countOf, critical, type Finding, type Fix, fix, ok, skipped, unknown, warning } from "./finding.ts";
import { NEEDS_NODE, type RunningNode, type Subject, withSettings } from "./subject.ts";
import { labelOfKey, otherValidators, ownValidator } from "./validators.ts";

const CONNECT_TIMEOUT_MS = 2_000;
const SERVICES = ["p2p", "api", "metrics"] as const;

/** Listens on a random port, because taking the real one would stop a node that is starting. */
function isOwnAddress(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false));
    server.listen(0, host, () => server.close(() => resolve(true)));
  });
}

function isListening(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true)).on("error", () => resolve(false));
  }).finally(() => socket.destroy());
}

async function localProblems(settings: Settings, { shell, paths }: Subject): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const name of SERVICES) {
    const host = settings[`${name}.host`];
    const port = settings[`${name}.port`];
    if (!(await isOwnAddress(host))) {
      const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.map((it) => it.address));
      const advice = `Set it to one of ${addresses.join(", ")}. A public address behind NAT belongs in p2p.announce.`;
      const message = `The node cannot start. ${name}.host is ${host}, which is not an address of this host.`;
      findings.push(critical("ADDRESS_NOT_LOCAL", message, fix(advice, shell.edit(paths.config))));
    } else if (await isListening(host, port)) {
      const advice = `Stop the process that this lists, or change ${name}.port.`;
      const message = `Another process listens on ${name}.port ${port}.`;
      findings.push(
        critical("PORT_IN_USE", message, fix(advice, shell.asRoot(`ss -ltnp 'sport = :${port}'`))),
      );
    }
  }
  return findings;
}

function reachabilityFix(settings: Settings, { shell }: Subject, addresses: readonly string[]): Fix {
  const host = settings["p2p.host"];
  const port = settings["p2p.port"];
  const announced = settings["p2p.announce"];
  if (announced !== "") {
    const advice = `Forward ${announced} to port ${port} and open it in the firewall, or correct p2p.announce. To announce the listening address instead, run this.`;
    return shell.andRestart(advice, shell.set("p2p.announce", ""));
  }
  if (isLoopback(host) && !addresses.every((it) => it.includes(`/${host}/`))) {
    return shell.andRestart(
      `The node listens only on ${host}. Listen on all addresses.`,
      shell.set("p2p.host", "0.0.0.0"),
    );
  }
  const advice = `Allow TCP port ${port} from these peers in every firewall. Behind NAT, forward the port and set p2p.announce. This lists the host's own rules:`;
  return fix(advice, shell.asRoot("nft list ruleset"));
}

/** N-532: reports whether the peers that tried could open a new connection to this node. */
function dialBackFindings(
  { report, overview }: RunningNode,
  settings: Settings,
  subject: Subject,
): readonly Finding[] {
  const isValidator = ownValidator(overview) !== undefined;
  const answers = report.dialBacks.flatMap(({ key, result }) =>
    result === undefined ? [] : [{ key, ...result }],
  );

  const dialled = answers.filter((it) => it.addresses.length > 0);
  if (dialled.length === 0) {
    const isAlone = isValidator && otherValidators(overview).length === 0;
    if (isAlone || (!isValidator && answers.length > 0)) {
      return [skipped("No peer needs to connect to this node.")];
    }
    const message = "Not checked, because no connected peer has tried this node's address.";
    return [
      unknown("DIAL_BACK_UNANSWERED", message, fix("Run the doctor again when a validator is connected.")),
    ];
  }

  const failed = dialled.filter((it) => !it.isReached);
  if (failed.length === 0) {
    return [ok(`${countOf(dialled.length, "peer")} opened a new connection to this node.`)];
  }

  const addresses = [...new Set(failed.flatMap((it) => it.addresses))].filter(isAddress);
  const peers = failed.map((it) => labelOfKey(overview, it.key)).join(", ");
  const message = `${failed.length} of ${countOf(dialled.length, "peer")} cannot connect to this node at ${addresses.join(" or ")}: ${peers}.`;
  // One peer may lie, or have a firewall of its own.
  const isUnreachable = failed.length > 1 && failed.length === dialled.length;
  const finding = isValidator && isUnreachable ? critical : warning;
  return [finding("PORT_UNREACHABLE", message, reachabilityFix(settings, subject, addresses))];
}

export const checkPorts = withSettings(async (settings, subject) => {
  if (subject.node !== undefined) return dialBackFindings(subject.node, settings, subject);
  return [...(subject.isStopped ? await localProblems(settings, subject) : []), NEEDS_NODE];
});
