import { join } from "node:path";
import type { Command } from "commander";
import { usage } from "../cli-error.ts";
import { openDevnet } from "../devnet/devnet-home.ts";
import { tellMaking } from "../devnet/making/making-story.ts";
import { NodeProcesses } from "../devnet/node-processes.ts";
import { tellPayments } from "../devnet/payments-story.ts";
import { withExample } from "../help.ts";
import type { SessionOf } from "../program.ts";
import { type Session, wholeNumber } from "../session.ts";

const VALIDATORS_MAX = 31;
const PORT_BASE_MAX = 65_000;
const LOOKS_APART_MS = 1_000;

interface DevnetOptions {
  readonly validators?: string;
  readonly portBase?: string;
  readonly demo?: boolean | string;
  readonly exit?: boolean;
}

/** N-95: a network on this machine in one command. */
export function addDevnetCommand(program: Command, sessionOf: SessionOf): void {
  const devnet = program
    .command("devnet")
    .description(
      "a network on this machine: made in --home (or devnet in the usual home), run until interrupted",
    )
    .option("--validators <count>", "how many nodes (4)")
    .option("--port-base <port>", "the first node's ports follow it, the next one's are ten higher (7700)")
    .option(
      "--demo [story]",
      "play payments through all nodes, then how a thing is designed, made, sealed and paid (payments: only the first)",
    )
    .option("--exit", "stop after that")
    .action(async (options: DevnetOptions, command: Command) => {
      const session = sessionOf(command);
      const said = command.optsWithGlobals<{ home?: string }>().home ?? session.io.env["TOUCHMARK_HOME"];
      await runDevnet(session, said === undefined ? join(session.home, "devnet") : session.home, options);
    });
  withExample(devnet, "devnet --demo", "devnet --home ./net --validators 7 --port-base 9700");
}

async function runDevnet(
  session: Session,
  directory: string,
  { validators, portBase, demo, exit }: DevnetOptions,
) {
  const { io, out } = session;
  if (typeof demo === "string" && demo !== "payments")
    throw usage(`there is no story ${demo}`, "say --demo, or --demo payments");
  const number = (what: string, text: string | undefined, least: number, most: number) =>
    text === undefined ? undefined : wholeNumber(what, text, least, most);
  const devnet = await openDevnet(io, {
    directory,
    validators: number("--validators", validators, 1, VALIDATORS_MAX),
    portBase: number("--port-base", portBase, 1_024, PORT_BASE_MAX),
  });
  out.note(`${devnet.chainId}: ${devnet.validators} nodes in ${directory}; keys of its people are there too`);
  const nodes = new NodeProcesses(io, devnet);
  const signal = AbortSignal.any([io.interrupted, nodes.failed]);
  try {
    await nodes.whenHealthy(signal);
    for (const { url } of nodes.apis) out.note(`  ${url}`);
    const stage = { devnet, apis: nodes.apis, out, signal };
    if (demo !== undefined && !signal.aborted) await tellPayments(stage);
    if (demo === true && !signal.aborted) await tellMaking(stage);
    if (exit !== true) await watch(session, nodes, signal);
    nodes.failed.throwIfAborted();
  } catch (error) {
    // What went wrong first is told, and not how the rest of it ended.
    await nodes.stop().catch(() => undefined);
    throw error;
  }
  await nodes.stop();
  out.note("stopped");
}

/** One line that says how the network is, until it is interrupted. */
async function watch({ io, out, isJson }: Session, nodes: NodeProcesses, signal: AbortSignal): Promise<void> {
  out.note("Ctrl-C stops it; the same command starts it again where it stood");
  let before = "";
  while (!signal.aborted) {
    const all = await nodes.statuses();
    const heights = all.map((it) => it?.finalHeight ?? "-");
    const peers = all.map((it) => it?.peers ?? "-");
    const line = `final heights ${heights.join(" ")} · peers ${peers.join(" ")}`;
    if (isJson && line !== before) out.record({ finalHeights: heights, peers });
    // On a terminal the line stands still, and what is in front of it is cleared away.
    if (!isJson && io.isTerminal) io.out(`\r\u001b[K${line}`);
    before = line;
    await new Promise<void>((resolve) => {
      const end = () => {
        clearTimeout(timer);
        signal.removeEventListener("abort", end);
        resolve();
      };
      const timer = setTimeout(end, LOOKS_APART_MS);
      signal.addEventListener("abort", end);
    });
  }
  if (!isJson && io.isTerminal) io.out("\n");
}
