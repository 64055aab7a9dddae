import { join } from "node:path";
import { systemTimer } from "@touchmark/client";
import { type Command, Option } from "commander";
import { usageError } from "../common/errors.ts";
import { parseInteger, withExample } from "../common/flags.ts";
import type { Session, SessionOf } from "../common/session.ts";
import { Demo } from "../devnet/demo/demo.ts";
import { runManufacturingDemo } from "../devnet/demo/manufacturing.ts";
import { runPaymentsDemo } from "../devnet/demo/payments.ts";
import { ACCESS_MODES, type Access, openDevnet } from "../devnet/devnet-home.ts";
import { NodeProcesses } from "../devnet/node-processes.ts";
import { withOperatorApis } from "../devnet/operator-apis.ts";

const VALIDATORS_MAX = 31;
const PORT_BASE_MAX = 65_000;
const STATUS_INTERVAL_MS = 1_000;

interface DevnetOptions {
  readonly validators?: string;
  readonly portBase?: string;
  readonly access?: Access;
  readonly demo?: boolean | string;
  readonly exit?: boolean;
}

/** N-95: runs a local network. */
export function addDevnetCommand(program: Command, sessionOf: SessionOf): void {
  const devnet = program
    .command("devnet")
    .description("Run a local test network until interrupted")
    .option("--validators <count>", "Number of validators (default: 4)")
    .option("--port-base <port>", "First port of the range that the nodes use (default: 7700)")
    .addOption(
      new Option("--access <mode>", "With members, private records need sign-in (default: public)").choices(
        ACCESS_MODES,
      ),
    )
    .option("--demo [name]", "Run all demos, or only the one named (payments)")
    .option("--exit", "Stop after startup and any demo")
    .action(async (options: DevnetOptions, command: Command) => {
      const session = sessionOf(command);
      const home = command.optsWithGlobals<{ home?: string }>().home ?? session.io.env["TOUCHMARK_HOME"];
      await runDevnet(session, home === undefined ? join(session.home, "devnet") : session.home, options);
    });
  withExample(devnet, "devnet --demo", "devnet --home ./net --validators 7 --port-base 9700");
}

async function runDevnet(
  session: Session,
  directory: string,
  { validators, portBase, access, demo, exit }: DevnetOptions,
) {
  const { io, out } = session;
  if (typeof demo === "string" && demo !== "payments")
    throw usageError(`unknown demo ${demo}`, "Use --demo or --demo payments.");
  const parseOptional = (flag: string, text: string | undefined, min: number, max: number) =>
    text === undefined ? undefined : parseInteger(flag, text, min, max);
  const devnet = await openDevnet(io, {
    directory,
    access,
    validators: parseOptional("--validators", validators, 1, VALIDATORS_MAX),
    portBase: parseOptional("--port-base", portBase, 1_024, PORT_BASE_MAX),
  });
  out.note(`Starting a local network of ${devnet.validators} validators.`);
  out.note(`  Chain id:   ${devnet.chainId}`, `  Directory:  ${directory}`);
  const nodes = new NodeProcesses(io, devnet);
  const signal = AbortSignal.any([io.interrupted, nodes.failed]);
  try {
    await nodes.waitUntilHealthy(signal);
    out.note(...nodes.apis.map(({ url }, index) => `  Node ${index} API: ${url}`));
    out.note("", "To use its keys and verify responses against its genesis:");
    out.note(
      `  export TOUCHMARK_HOME=${directory} TOUCHMARK_NODE=${nodes.apis.map((it) => it.url).join(",")}`,
    );
    if (devnet.access === "members")
      out.note("  Private records need sign-in: pass --as NAME when you read.");
    if (demo !== undefined && !signal.aborted)
      await withOperatorApis(devnet, nodes.apis, async (apis) => {
        const runner = new Demo(devnet, apis, out, signal);
        await runPaymentsDemo(runner);
        if (demo === true && !signal.aborted) await runManufacturingDemo(runner);
      });
    if (exit !== true) await watch(session, nodes, signal);
    nodes.failed.throwIfAborted();
  } catch (error) {
    // Report the original error, not a secondary one from shutdown.
    await nodes.stop().catch(() => undefined);
    throw error;
  }
  await nodes.stop();
  out.note("", "The network has stopped.");
}

/** Shows a status line until interrupted. */
async function watch({ io, out, isJson }: Session, nodes: NodeProcesses, signal: AbortSignal): Promise<void> {
  out.note("", "The network is running. Press Ctrl-C to stop it, and run the same command to resume it.");
  let previous = "";
  while (!signal.aborted) {
    const all = await nodes.statuses();
    const heights = all.map((it) => it?.finalHeight ?? "-");
    const peers = all.map((it) => it?.peers ?? "-");
    const line = `Final heights: ${heights.join(" ")} · Peers: ${peers.join(" ")}`;
    if (isJson && line !== previous) out.record({ finalHeights: heights, peers });
    // On a terminal, overwrite the line in place.
    if (!isJson && io.isTerminal) io.out(`\r\u001b[K${line}`);
    previous = line;
    await systemTimer.sleep(STATUS_INTERVAL_MS, signal);
  }
  if (!isJson && io.isTerminal) io.out("\n");
}
